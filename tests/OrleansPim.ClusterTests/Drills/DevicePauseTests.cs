using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansPim.Drills.Catalog;

namespace OrleansPim.ClusterTests.Drills;

public sealed class DevicePauseTests
{
    [Theory, InlineData(1), InlineData(1_000)]
    public void Pause_is_read_from_the_steady_state(int milliseconds) => Assert.Equal(milliseconds, Parse(milliseconds).SteadyState.PauseMilliseconds);

    [Theory, InlineData(0), InlineData(1_001)]
    public void Pause_outside_its_range_is_refused_by_name(int milliseconds) =>
        Assert.Contains("pauseMilliseconds", Assert.Throws<JsonException>(() => Parse(milliseconds)).Message, StringComparison.Ordinal);

    private static DrillDefinition Parse(int milliseconds)
    {
        var drill = JsonNode.Parse(DrillCatalog.Text("disk-full"))!;
        drill["steadyState"]!["pauseMilliseconds"] = milliseconds;
        return DrillCatalog.Parse(drill.ToJsonString());
    }
}
