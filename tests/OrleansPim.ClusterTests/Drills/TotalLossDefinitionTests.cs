using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansPim.Drills.Catalog;

namespace OrleansPim.ClusterTests.Drills;

/// <summary>Goal: the fields of a sharded restore are optional, and invalid values are refused. Method: edit the shipped drill.</summary>
public sealed class TotalLossDefinitionTests
{
    [Fact]
    public void Drill_file_without_subscribers_and_shards_is_still_valid() =>
        Assert.True(Parse("""{ "fault": "total", "seconds": 3 }""").Injection is { Subscribers: null, Shards: null });

    [Theory]
    [InlineData("""{ "fault": "total", "seconds": 3, "shards": 2 }""")]
    [InlineData("""{ "fault": "total", "seconds": 3, "subscribers": 4, "shards": 1 }""")]
    [InlineData("""{ "fault": "total", "seconds": 3, "subscribers": 20, "shards": 9 }""")]
    [InlineData("""{ "fault": "total", "seconds": 3, "subscribers": 2, "shards": 3 }""")]
    [InlineData("""{ "fault": "total", "seconds": 3, "subscribers": 0 }""")]
    [InlineData("""{ "fault": "total", "seconds": 3, "subscribers": 4, "pulses": 2 }""")]
    [InlineData("""{ "fault": "heap", "seconds": 3, "subscribers": 4, "shards": 2 }""")]
    public void Invalid_numbers_of_subscribers_or_shards_are_refused(string injection) => Assert.Throws<JsonException>(() => Parse(injection));

    private static DrillDefinition Parse(string injection)
    {
        var drill = JsonNode.Parse(DrillCatalog.Text("total-loss"))!;
        drill["injection"] = JsonNode.Parse(injection);
        return DrillCatalog.Parse(drill.ToJsonString());
    }
}
