namespace OrleansPim.Tests.Silo.Processes;

/// <summary>Goal: operators find every process where it is. Method: the list of a running node.</summary>
[Collection(NodeCollection.Name)]
public sealed class ProcessBeatTests(RunningNode node)
{
    [Fact]
    public async Task A_node_that_takes_any_free_port_says_which_one_it_took()
    {
        var list = "";
        await node.AwaitAsync("/admin/processes", (_, body) => (list = body).Contains("\"role\":\"all\"", StringComparison.Ordinal));

        Assert.Contains($"\"{node.Gateway.GetLeftPart(UriPartial.Authority)}\"", list, StringComparison.Ordinal);
        Assert.DoesNotContain(":0\"", list, StringComparison.Ordinal);
    }
}
