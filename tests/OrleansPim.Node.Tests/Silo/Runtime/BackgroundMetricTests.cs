namespace OrleansPim.Tests.Silo.Runtime;

/// <summary>Goal: operators can alert on the first failure of a background task. Method: scrape a real node.</summary>
[Collection(LoneNodeCollection.Name)]
public sealed class BackgroundMetricTests(RunningNode node)
{
    [Theory, InlineData("NodeHistory"), InlineData("CapacityWatch"), InlineData("LossWatch"), InlineData("ProcessBeat"), InlineData("TrafficJob")]
    public Task Failures_of_a_task_are_exported_before_the_first_one(string task) => node.AwaitAsync("/metrics", (_, text) => text.Split('\n').Any(
        line => line.StartsWith("pim_background_failures_total{", StringComparison.Ordinal)
            && line.Contains($"kind=\"unexpected\",task=\"{task}\"}} 0", StringComparison.Ordinal)));
}
