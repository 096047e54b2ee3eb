using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Cli.Adding;
using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Identity;
using OrleansPim.Tests.Silo;

namespace OrleansPim.Tests.Cli.Adding;

/// <summary>Goal: everybody of a list gets in with what the file says, whatever breaks. Method: a node, pim, and answers that get lost.</summary>
[Trait("Category", "Slow")]
public sealed class ListAdditionTests(RunningNode node) : IClassFixture<RunningNode>
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task List_is_one_order_and_its_passwords_are_for_the_owner_of_the_file()
    {
        const int Count = ListAddition.PartLength + 2;
        var taken = await CommandLine.AddPhoneAsync(node, "all-7");
        await WriteAsync("all.csv", "id;name\n" + string.Concat(Enumerable.Range(0, Count).Select(index => $"all-{index};Nora {index}\n")));

        var added = await AddAsync("all.csv", "--passwords", "all.out");
        var again = await AddAsync("all.csv", "--passwords", "all.out");

        Assert.Equal((6, 2), (added.ExitCode, again.ExitCode));
        Assert.Contains("left unchanged: all-7 (line 9).", added.Output, StringComparison.Ordinal);
        Assert.Equal(Count - 1, (await ExpectWorkingAsync("all.out")).Count);
        Assert.True(OperatingSystem.IsWindows() || File.GetUnixFileMode(PathOf("all.out")) == (UnixFileMode.UserRead | UnixFileMode.UserWrite));
        Assert.Equal(("Nora 8", null), ((await Subscriber("all-8").GetProfileAsync(Stop)).Name, (await Subscriber("all-7").GetProfileAsync(Stop)).Name));
        Assert.Equal(200, (await taken.GetAsync("/api/v1/subscribers/all-7/orders")).Code);
        Assert.Single(await OrdersAsync(), what => what.StartsWith("add the subscribers of the list all.csv (SHA-256 ", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Going_on_after_a_lost_answer_and_half_a_line_repeats_nothing_and_loses_no_password()
    {
        await WriteAsync("half.csv", "half-1\nhalf-2\nhalf-3\nhalf-4\n");
        using (var http = node.NewAdministrationClient())
        using (var secrets = SecretsFile.Open(PathOf("half.out"), pages: null))
        {
            var part = new NewSubscribers(secrets.Key, secrets.Run, [new("half-1"), new("half-2"), new("half-3")]);
            var outcomes = await new AdministrationClient(http, node.Token).AddSubscribersAsync("half", part, Stop);
            secrets.Add([("half-1", outcomes[0].Report!)]);
            Assert.Equal(2, (await AddAsync("half.csv", "--passwords", "half.out")).ExitCode);
        }

        var written = await File.ReadAllTextAsync(PathOf("half.out"), Stop);
        await WriteAsync("half.out", written + "half-2,abc");
        var unreachable = await AddAsync("half.csv", "--passwords", "half.out", "--token", "wrong");
        var added = await AddAsync("half.csv", "--passwords", "half.out");

        Assert.Equal((1, 0), (unreachable.ExitCode, added.ExitCode));
        Assert.Contains("added earlier: 1; already existed: 0; not done: 3;", unreachable.Output, StringComparison.Ordinal);
        Assert.Contains("Added: 3; added earlier: 1; already existed: 0; not done: 0;", added.Output, StringComparison.Ordinal);
        Assert.StartsWith(written, await File.ReadAllTextAsync(PathOf("half.out"), Stop), StringComparison.Ordinal);
        Assert.Equal(["half-1", "half-2", "half-3", "half-4"], await ExpectWorkingAsync("half.out"));
        Assert.False(File.Exists(PathOf("half.out.unfinished")));
    }

    [Fact]
    public async Task Wrong_line_stops_everything_unless_it_is_skipped_and_may_be_mended_afterwards()
    {
        await WriteAsync("wrong.csv", "wrong-1\nwrong 2\n");

        var refused = await AddAsync("wrong.csv", "--passwords", "wrong.out");
        var nobody = await CommandLine.RunAsync(node, "subscriber", "show", "wrong-1");
        var skipped = await AddAsync("wrong.csv", "--passwords", "wrong.out", "--skip-wrong");
        var mended = await CommandLine.PipeAsync(node, "wrong-1\nwrong-2\n", "subscriber", "add", "--from", "-", "--passwords", "wrong.out");

        Assert.Equal((2, 3, 1, 0), (refused.ExitCode, nobody.ExitCode, skipped.ExitCode, mended.ExitCode));
        Assert.Contains("Line 2: \"wrong 2\"", refused.Error, StringComparison.Ordinal);
        Assert.Equal(["wrong-1", "wrong-2"], await ExpectWorkingAsync("wrong.out"));
    }

    [Fact]
    public async Task With_links_nobody_has_a_password_until_the_link_is_used()
    {
        await WriteAsync("links.csv", "links-1\n");

        var added = await AddAsync("links.csv", "--links", "links.out", "--pages-url", "https://pim.example.org/");

        var link = (await File.ReadAllLinesAsync(PathOf("links.out"), Stop))[1].Split(',')[1];
        Assert.Equal((0, "https://pim.example.org/add/"), (added.ExitCode, link[..(link.LastIndexOf('/') + 1)]));
        Assert.True(OneTimeLink.TryParse(link[(link.LastIndexOf('/') + 1)..], out var id, out var secret));
        var access = Subscriber(id.Value).Access;
        Assert.Empty((await access.GetAsync(Stop)).Devices);
        Assert.NotNull((await access.RedeemAsync(secret, new RequestIdSource().Next(), Stop)).Credential);
        Assert.Null((await access.RedeemAsync(secret, new RequestIdSource().Next(), Stop)).Credential);
    }

    [Fact]
    public async Task Links_are_reissued_only_to_those_of_a_list_who_have_no_device_yet()
    {
        await WriteAsync("again.csv", "again-1\nagain-2\n");
        await AddAsync("again.csv", "--links", "again.out", "--pages-url", "https://pim.example.org/");
        Assert.NotNull(await RedeemAsync((await File.ReadAllLinesAsync(PathOf("again.out"), Stop))[1]));
        await Subscriber("again-2").Access.WithdrawAsync(withRecoveryCodes: false, Stop);

        var run = await CommandLine.RunAsync(
            node, "subscriber", "reissue-links", "--from", PathOf("again.csv"), "--links", PathOf("again-2.out"), "--pages-url", "https://pim.example.org/");

        Assert.True(run.ExitCode == 0, run.Error);
        Assert.Contains("New links: 1; in use or deleted: 1; not done: 0;", run.Output, StringComparison.Ordinal);
        Assert.NotNull(await RedeemAsync(Assert.Single((await File.ReadAllLinesAsync(PathOf("again-2.out"), Stop)).Skip(1))));
        Assert.Equal(DeviceKind.Account, Assert.Single((await Subscriber("again-2").Access.GetAsync(Stop)).Devices).Kind);
        Assert.Contains("make a new link for the account, if it has never had a device", await OrdersAsync());

        async Task<string?> RedeemAsync(string line)
        {
            Assert.True(OneTimeLink.TryParse(line.Split(',')[1].Split('/')[^1], out var id, out var secret));
            return (await Subscriber(id.Value).Access.RedeemAsync(secret, new RequestIdSource().Next(), Stop)).Credential?.Password;
        }
    }

    [Fact]
    public async Task Collection_of_garbage_is_one_order_as_well()
    {
        await using var own = new RunningNode();
        await own.InitializeAsync();
        await CommandLine.AddPhoneAsync(own, "ann");
        await CommandLine.AddPhoneAsync(own, "bob");

        Assert.Equal(0, (await CommandLine.RunAsync(own, "gc")).ExitCode);

        Assert.Single(await OrdersAsync(own), what => what.Contains("garbage", StringComparison.Ordinal));
    }

    private string PathOf(string file) => Path.Combine(node.Folder, file);

    private Task WriteAsync(string file, string text) => File.WriteAllTextAsync(PathOf(file), text, Stop);

    private Task<CommandLine> AddAsync(string file, params string[] options) => CommandLine.RunAsync(node, ["subscriber", "add", "--from", file, .. options]);

    private SubscriberClient Subscriber(string id) => node.Node.Services.GetRequiredService<PimClient>().Operator.Subscriber(SubscriberId.Parse(id));

    private async Task<List<string>> OrdersAsync(RunningNode? other = null)
    {
        using var orders = JsonDocument.Parse((await CommandLine.RunAsync(other ?? node, "audit", "list", "--json")).Output);
        return [.. orders.RootElement.EnumerateArray().Select(order => order.GetProperty("what").GetString()!)];
    }

    private async Task<List<string>> ExpectWorkingAsync(string file)
    {
        var rows = (await File.ReadAllLinesAsync(PathOf(file), Stop)).Skip(1).Select(line => line.Split(',')).ToList();
        foreach (var row in rows)
            Assert.NotNull((await Subscriber(row[0]).AuthenticateAsync(row[1], Stop)).Device);
        return rows.ConvertAll(row => row[0]);
    }
}
