using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;
using OrleansPim.Cli.Bulk;
using OrleansPim.Client.Administration;
using OrleansPim.Tests.Silo;

namespace OrleansPim.Tests.Cli;

/// <summary>Goal: two owners decide together what hurts many. Method: one journey with <c>pim</c>, on a node of its own.</summary>
[Trait("Category", "Slow")]
public sealed class ApproveCommandTests
{
    [Fact]
    public async Task Quarantine_waits_for_a_second_owner()
    {
        await using var node = new RunningNode();
        await node.InitializeAsync();
        var (ann, bob) = (await NameAsync(node, "ann"), await NameAsync(node, "bob"));

        var asked = await CommandLine.RunAsync(node, "region", "quarantine", "gamma", "--token", ann, "--reason", "disk complains");
        using var waiting = JsonDocument.Parse((await CommandLine.RunAsync(node, "approve", "--json")).Output);
        var order = Assert.Single(waiting.RootElement.EnumerateArray());
        var id = order.GetProperty("id").GetString()!;
        var alone = await CommandLine.RunAsync(node, "approve", id, "--token", ann);
        var nameless = await CommandLine.RunAsync(node, "approve", id);
        var pretended = await PretendAsync(node, ann);
        var third = await CommandLine.RunAsync(node, "operator", "add", "eve", "--role", "owner", "--token", ann);
        var approved = await CommandLine.RunAsync(node, "approve", id, "--token", bob);
        var done = await CommandLine.RunAsync(node, "region", "quarantine", "gamma", "--token", ann);

        Assert.Equal((1, 5, 5, 1, 0, 0), (asked.ExitCode, alone.ExitCode, nameless.ExitCode, third.ExitCode, approved.ExitCode, done.ExitCode));
        Assert.Equal(HttpStatusCode.PreconditionFailed, pretended);
        Assert.Contains($"pim approve {id}", asked.Error, StringComparison.Ordinal);
        Assert.Equal("take the vote of region gamma away", order.GetProperty("what").GetString());
        Assert.Contains("take the vote of region gamma away", approved.Output, StringComparison.Ordinal);
    }

    /// <summary>Whoever approves it has to know whom it is for: an hour is long, and the file may be another one by then.</summary>
    [Fact]
    public async Task Order_to_a_list_is_approved_for_exactly_the_subscribers_on_it()
    {
        await using var node = new RunningNode();
        await node.InitializeAsync();
        foreach (var id in new[] { "dan", "eve", "fay" })
            Assert.Equal(0, (await CommandLine.RunAsync(node, "subscriber", "add", id)).ExitCode);
        var (ann, bob) = (await NameAsync(node, "ann"), await NameAsync(node, "bob"));

        var asked = await CommandLine.RunAsync(node, "subscriber", "accept-loss", "dan", "eve", "--token", ann);
        using var waiting = JsonDocument.Parse((await CommandLine.RunAsync(node, "approve", "--json")).Output);
        var order = Assert.Single(waiting.RootElement.EnumerateArray()).GetProperty("id").GetString()!;
        var approved = await CommandLine.RunAsync(node, "approve", order, "--token", bob);
        var more = await CommandLine.RunAsync(node, "subscriber", "accept-loss", "dan", "eve", "fay", "--token", ann);
        var done = await CommandLine.RunAsync(node, "subscriber", "accept-loss", "eve", "dan", "--token", ann);

        Assert.Equal((1, 0, 1, 0), (asked.ExitCode, approved.ExitCode, more.ExitCode, done.ExitCode));
        Assert.Contains($"Admin action {order} was not approved for exactly these subscribers", more.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Long_list_is_approved_once_by_somebody_who_can_see_all_of_it()
    {
        await using var node = new RunningNode();
        await node.InitializeAsync();
        var (ann, bob) = (await NameAsync(node, "ann"), await NameAsync(node, "bob"));
        var ids = Enumerable.Range(0, ListRun<AcceptedLoss>.BatchSize + 2).Select(number => $"lost-{number:0000}").ToList();
        await File.WriteAllLinesAsync(Path.Combine(node.Folder, "lost.txt"), ids, TestContext.Current.CancellationToken);
        string[] order = ["subscriber", "accept-loss", "--from", "lost.txt", "--token", ann];

        var asked = await CommandLine.RunAsync(node, order);
        var waiting = await CommandLine.RunAsync(node, "approve");
        var id = Assert.Single(await ListAsync(node)).Id;
        var list = await CommandLine.RunAsync(node, "approve", id, "--list");
        var approved = await CommandLine.RunAsync(node, "approve", id, "--token", bob);
        var done = await CommandLine.RunAsync(node, order);

        Assert.Equal((1, 0, 0, 0), (asked.ExitCode, waiting.ExitCode, list.ExitCode, approved.ExitCode));
        Assert.Contains("502 subscribers: lost-0000, lost-0001", waiting.Output, StringComparison.Ordinal);
        Assert.Contains($"pim approve {id} --list", waiting.Error, StringComparison.Ordinal);
        Assert.Equal(ids, list.Output.Split(Environment.NewLine, StringSplitOptions.RemoveEmptyEntries));
        Assert.Contains("NOT DONE: lost-0501: No such subscriber", done.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("needs approval", done.Output, StringComparison.Ordinal);
    }

    /// <summary>A list of which only the harmless part was shown could be approved unseen.</summary>
    [Fact]
    public async Task List_of_which_a_part_was_never_named_cannot_be_approved()
    {
        await using var node = new RunningNode();
        await node.InitializeAsync();
        var (ann, bob) = (await NameAsync(node, "ann"), await NameAsync(node, "bob"));
        using var http = node.NewAdministrationClient(withToken: false);
        var client = new AdministrationClient(http, ann).ForList([ListDigest.Of(["dan"]), ListDigest.Of(["eve", "fay"])]);

        await Assert.ThrowsAsync<AdministrationException>(() => client.AcceptLossAsync(["dan"], isDryRun: false, TestContext.Current.CancellationToken));
        var other = await Assert.ThrowsAsync<AdministrationException>(() => client.AcceptLossAsync(["gus"], isDryRun: false, TestContext.Current.CancellationToken));
        var id = Assert.Single(await ListAsync(node)).Id;
        var early = await CommandLine.RunAsync(node, "approve", id, "--token", bob);
        await Assert.ThrowsAsync<AdministrationException>(() => client.AcceptLossAsync(["fay", "eve"], isDryRun: false, TestContext.Current.CancellationToken));
        var approved = await CommandLine.RunAsync(node, "approve", id, "--token", bob);

        Assert.Equal(AdministrationError.Invalid, other.Error);
        Assert.Equal((1, 0), (early.ExitCode, approved.ExitCode));
        Assert.Contains("subscriber list is incomplete (1 of 3)", early.Error, StringComparison.Ordinal);
    }

    /// <summary>One owner may revert a release for a few alone, and does it with one order for many.</summary>
    [Fact]
    public async Task Revert_for_many_is_approved_for_exactly_them()
    {
        await using var node = new RunningNode();
        await node.InitializeAsync();
        var (ann, bob) = (await NameAsync(node, "ann"), await NameAsync(node, "bob"));
        var many = Enumerable.Range(10, 21).Select(number => $"user-{number}").ToList();
        string[] order = ["release", "revert", "9.9.9", "--token", ann];

        var asked = await CommandLine.RunAsync(node, [.. order, .. many]);
        var id = Assert.Single(await ListAsync(node)).Id;
        Assert.Equal(0, (await CommandLine.RunAsync(node, "approve", id, "--token", bob)).ExitCode);
        var other = await CommandLine.RunAsync(node, [.. order, .. many, "eve"]);
        var sooner = await CommandLine.RunAsync(node, [.. order, "--since", "2026-01-02", .. many]);
        var done = await CommandLine.RunAsync(node, [.. order, .. many]);

        Assert.Contains("user-10 and 20 more: This action needs approval from an owner", asked.Output, StringComparison.Ordinal);
        Assert.Contains($"Admin action {id} was not approved for exactly these subscribers", other.Output, StringComparison.Ordinal);
        Assert.Contains("needs approval from an owner", sooner.Output, StringComparison.Ordinal);
        Assert.Contains("user-30: No such subscriber", done.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Release_of_some_is_no_release_of_everybody()
    {
        await using var node = new RunningNode();
        await node.InitializeAsync();
        var (ann, _) = (await NameAsync(node, "ann"), await NameAsync(node, "bob"));
        using var http = node.NewAdministrationClient(withToken: false);
        var client = new AdministrationClient(http, ann);

        foreach (var ids in new string[][] { ["dan"], ["dan", "eve"], ["Nobody Here"], [] })
            await Assert.ThrowsAsync<AdministrationException>(() => client.RecoverAsync(new RecoveryRequest { Subscribers = ids, Release = true }, TestContext.Current.CancellationToken));

        Assert.Equal(
            [("release the held and accept their losses", "dan", null), ("release the held and accept their losses", null, 2),
                ("release the held and accept their losses", null, null), ("release everybody who is held and accept all losses", null, (int?)null)],
            (await ListAsync(node)).Select(one => (one.What, one.Whom, one.Subscribers)));
    }

    // A route that knows no dry run does what it is asked for, whatever is appended.
    private static async Task<HttpStatusCode> PretendAsync(RunningNode node, string token)
    {
        using var client = node.NewAdministrationClient(withToken: false);
        client.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token);
        using var answer = await client.PostAsync(
            new Uri("/admin/regions/gamma/quarantine?dryRun=true", UriKind.Relative), content: null, TestContext.Current.CancellationToken);
        return answer.StatusCode;
    }

    private static async Task<IReadOnlyList<ApprovalFigures>> ListAsync(RunningNode node)
    {
        using var http = node.NewAdministrationClient(withToken: false);
        return await new AdministrationClient(http, node.Token).Trust.ListApprovalsAsync(TestContext.Current.CancellationToken);
    }

    private static async Task<string> NameAsync(RunningNode node, string name)
    {
        using var added = JsonDocument.Parse((await CommandLine.RunAsync(node, "operator", "add", name, "--role", "owner", "--json")).Output);
        return added.RootElement.GetProperty("token").GetString()!;
    }
}
