using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Client;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.Grains.Items;
using OrleansPim.Grains.State;
using OrleansPim.Replication.Ledger;
using OrleansPim.TestKit;
using OrleansPim.Tests.Grains.State;
using OrleansPim.Tests.Silo;

namespace OrleansPim.Tests.Cli;

/// <summary>
/// Goal: an operator finds out whom a bad release damaged, and undoes it. Method: a node, pim, and beside them what a silo of another release would write
/// to the same regions.
/// </summary>
[Collection(NodeCollection.Name)]
public sealed class ReleaseCommandTests(RunningNode node)
{
    private const string Bad = "9.9.9+garbage";

    [Fact]
    public async Task A_bad_release_is_found_and_reverted()
    {
        Assert.Equal(0, (await CommandLine.RunAsync(node, "subscriber", "add", "cli-release")).ExitCode);
        Assert.Equal(0, (await CommandLine.RunAsync(node, "subscriber", "add", "cli-spared")).ExitCode);
        await WriteAsync("1.0.0", StateWorld.NewContact("bob", body: "good"));
        await WriteAsync(Bad, StateWorld.NewContact("bob", body: "garbage"));

        var (list, show) = (await CommandLine.RunAsync(node, "release", "list", "--json"), await CommandLine.RunAsync(node, "release", "show", Bad));
        var reverted = await CommandLine.RunAsync(node, "release", "revert", Bad, "--all");
        var again = await CommandLine.RunAsync(node, "release", "revert", Bad, "cli-release", "--json");

        Assert.Equal((0, 0, 0, 0), (list.ExitCode, show.ExitCode, reverted.ExitCode, again.ExitCode));
        using var releases = JsonDocument.Parse(list.Output);
        var bad = Assert.Single(releases.RootElement.GetProperty("releases").EnumerateArray(), one => one.GetProperty("release").GetString() == Bad);
        Assert.Equal((1, 1), (bad.GetProperty("subscribers").GetInt64(), bad.GetProperty("entries").GetInt64()));
        Assert.Contains("cli-release", show.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("cli-spared", show.Output, StringComparison.Ordinal);
        Assert.Contains(
            "cli-release: 1 item restored. To undo it: pim subscriber restore cli-release --to 3 --only-restores",
            reverted.Output,
            StringComparison.Ordinal);
        using var second = JsonDocument.Parse(again.Output);
        Assert.Equal(0, Assert.Single(second.RootElement.GetProperty("reverted").EnumerateArray()).GetProperty("restored").GetInt32());
    }

    /// <summary>Found by use: what came through a gateway of a bad release was credited to the good release of the silo.</summary>
    [Fact]
    public async Task What_a_gateway_of_a_bad_release_wrote_is_found_and_reverted()
    {
        const string Gateway = "9.9.9+gateway";
        Assert.Equal(0, (await CommandLine.RunAsync(node, "subscriber", "add", "cli-sender")).ExitCode);
        var subscriber = node.Node.Services.GetRequiredService<PimClient>().Operator.Subscriber(SubscriberId.Parse("cli-sender"));
        foreach (var (body, release) in new[] { ("good", null), ("garbage", Gateway) })
        {
            var request = new ChangeRequest { RequestId = new RequestId(Guid.NewGuid()), Device = new DeviceId("phone"), Changes = [StateWorld.NewContact("bob", body: body)], Release = release };
            Assert.True((await subscriber.ChangeAsync(request, TestContext.Current.CancellationToken)).IsCommitted);
        }

        var show = await CommandLine.RunAsync(node, "release", "show", Gateway);
        var reverted = await CommandLine.RunAsync(node, "release", "revert", Gateway, "--all");

        Assert.Equal((0, 0), (show.ExitCode, reverted.ExitCode));
        Assert.Contains("cli-sender", show.Output, StringComparison.Ordinal);
        Assert.Contains("cli-sender: 1 item restored.", reverted.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_release_that_nobody_knows_is_refused()
    {
        var (show, revert) = (await CommandLine.RunAsync(node, "release", "show", "9.9.9+garb"), await CommandLine.RunAsync(node, "release", "revert", "9.9.9+garb", "--all"));

        Assert.Equal((3, 3), (show.ExitCode, revert.ExitCode));
        Assert.Contains("`pim release list` for the full version names", show.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_release_that_still_runs_is_not_reverted()
    {
        Assert.Equal(0, (await CommandLine.RunAsync(node, "subscriber", "add", "cli-running")).ExitCode);
        var own = node.Node.Services.GetRequiredService<LedgerSettings>().WriterRelease;

        var refused = await CommandLine.RunAsync(node, "release", "revert", own, "cli-running");

        Assert.Equal(1, refused.ExitCode);
        Assert.Contains("Replace all silos of that version first", refused.Output, StringComparison.Ordinal);
    }

    /// <summary>Found by use: whoever shortened the name as the manual does was told that all items are as they were before the release.</summary>
    [Fact]
    public async Task A_release_that_wrote_nothing_is_not_said_to_be_undone()
    {
        await CommandLine.RunAsync(node, "subscriber", "add", "cli-short");

        var nothing = await CommandLine.RunAsync(node, "release", "revert", "9.9.9+garb", "cli-short");

        Assert.Contains("Nothing to revert for version 9.9.9+garb.", nothing.Output, StringComparison.Ordinal);
        Assert.Contains("`pim release list`", nothing.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("release", "revert", Bad), InlineData("release", "revert", Bad, "--all", "ann"), InlineData("release", "list", "--since", "yesterday")]
    public async Task A_wrong_command_line_reverts_nothing(params string[] arguments) =>
        Assert.Equal(2, (await CommandLine.RunAsync(node, arguments)).ExitCode);

    [Theory]
    [InlineData("release", "revert", Bad, "ann", "--dry-run"), InlineData("release", "revert", Bad, "ann", "-n")]
    [InlineData("subscriber", "resync", "ann", "--plain-etag"), InlineData("verify", "--all")]
    public async Task An_unknown_option_is_not_taken_for_a_subscriber(params string[] arguments)
    {
        var refused = await CommandLine.RunAsync(node, arguments);

        Assert.Equal((2, string.Empty), (refused.ExitCode, refused.Output));
        Assert.Contains($"no option {arguments[^1]}. Nothing was changed.", refused.Error, StringComparison.Ordinal);
    }

    private Task WriteAsync(string release, PutItem change) => GrainScheduler.RunAsync(async () =>
    {
        var settings = node.Node.Services.GetRequiredService<LedgerSettings>() with { WriterRelease = release };
        await using var ledger = await Ledger<SubscriberState>.OpenOrCreateAsync(settings, new LedgerId("cli-release"), CancellationToken.None);
        var request = new ChangeRequest { RequestId = new RequestId(settings.Ids.NextId()), Device = new DeviceId("phone"), Changes = [change] };
        var now = settings.Time.GetUtcNow();
        var content = ChangeDecider.Decide(ledger.Decided, request, now).Content ?? throw new InvalidOperationException("The change was refused.");
        await ledger.AppendAsync(new EntryDraft(now, request.Device.Value, request.RequestId.Value, content), CancellationToken.None);
    });
}
