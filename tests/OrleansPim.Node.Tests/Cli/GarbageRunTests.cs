using System.Net;
using System.Text.Json;
using OrleansPim.Client.Administration;
using OrleansPim.Tests.Silo;

namespace OrleansPim.Tests.Cli;

/// <summary>Goal: <c>pim gc</c> does no work twice. Method: a whole node, which is restarted in the middle of a run.</summary>
[Trait("Category", "Integration")]
public sealed class GarbageRunTests
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Interrupted_run_is_resumed_after_a_restart_and_the_next_run_examines_only_what_is_due()
    {
        await using var node = new RunningNode { MoreArguments = ["--Pim:Demo:Subscriber="] };
        await node.InitializeAsync();
        foreach (var id in (string[])["ann", "bob", "cy", "dee", "eve"])
            await CommandLine.AddPhoneAsync(node, id);
        using var http = node.NewAdministrationClient();
        using var refused = await http.PostAsync(new Uri("/admin/garbage?limit=0", UriKind.Relative), content: null, Stop);
        var first = await new AdministrationClient(http, node.Token).CollectGarbagePageAsync(null, 2, examinesAll: false, TimeSpan.FromMinutes(10), Stop);
        await node.StopAsync();
        await node.StartAsync();
        await node.AwaitReadyAsync();
        await node.AwaitHealthyAsync();

        Assert.Equal((HttpStatusCode.BadRequest, 2, "bob"), (refused.StatusCode, first.Examined, first.After));
        Assert.Equal((3, 3), await RunAsync(node));

        // One of them may have its monthly turn in these seconds.
        Assert.True(await RunAsync(node) is (5, <= 1));
        Assert.Equal((5, 5), await RunAsync(node, "--all"));
    }

    private static async Task<(int Subscribers, int Examined)> RunAsync(RunningNode node, params string[] options)
    {
        var run = await CommandLine.RunAsync(node, ["gc", "--json", .. options]);
        Assert.True(run.ExitCode == 0, run.Output + run.Error);
        using var report = JsonDocument.Parse(run.Output);
        return (report.RootElement.GetProperty("subscribers").GetInt32(), report.RootElement.GetProperty("examined").GetInt32());
    }
}
