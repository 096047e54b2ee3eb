using OrleansPim.ClusterTests.Programs;

namespace OrleansPim.ClusterTests.Operators;

/// <summary>Goal: each alert fires when it should, and only then. Method: Prometheus' own tool runs the cases.</summary>
[Trait("Category", "Slow")]
public sealed class AlertTests
{
    [Theory, InlineData("alerts.test.yaml"), InlineData("slos.test.yaml"), InlineData("hours.test.yaml")]
    public async Task Alerts_pass_their_cases(string cases)
    {
        // One thread computes for up to a minute, and gets a small share of a busy machine.
        var promtool = new ExternalProgram(ExternalProgram.PathOf("promtool", "prometheus")) { TimeLimit = TimeSpan.FromMinutes(9) };

        var result = await promtool.RunAsync(Checkout.Monitoring, new Dictionary<string, string>(), ["test", "rules", cases]);

        result.Succeeded();
    }
}
