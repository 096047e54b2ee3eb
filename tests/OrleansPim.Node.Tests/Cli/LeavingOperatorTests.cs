using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Cli.Output;
using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Identity;
using OrleansPim.Tests.Silo;

namespace OrleansPim.Tests.Cli;

/// <summary>Goal: whoever leaves the company keeps no way in. Method: <c>pim</c> against a node of its own.</summary>
[Trait("Category", "Slow")]
public sealed class LeavingOperatorTests : IAsyncLifetime
{
    private readonly RunningNode _node = new();

    public ValueTask InitializeAsync() => _node.InitializeAsync();

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    [Fact]
    public async Task Revocation_names_the_passwords_that_the_person_made_and_that_still_work_and_one_command_ends_them()
    {
        using var added = JsonDocument.Parse((await PimAsync("operator add max --role operator --json")).Output);
        var max = $"--token {added.RootElement.GetProperty("token").GetString()}";
        var ann = await CommandLine.AddPhoneAsync(_node, "ann");
        string[] orders =
        [
            $"device add ann tablet {max}", $"subscriber add bob {max}", "device add bob watch",

            // Refused, made anew by another, and of nobody.
            $"device add ann phone {max}", $"device add ann laptop {max}", "device revoke ann laptop", "device add ann laptop", $"device add nobody tablet {max}",
        ];
        foreach (var order in orders)
            await PimAsync(order);

        var revoked = await PimAsync("operator revoke max");
        Assert.Equal(["ann tablet", "bob phone"], await KnownAsync(""));
        Assert.Equal(["bob phone"], await KnownAsync(" --revoke"));
        Assert.Empty(await KnownAsync(" --revoke --first-too"));

        Assert.Equal(0, revoked.ExitCode);
        Assert.Contains("tablet", revoked.Output, StringComparison.Ordinal);
        Assert.Contains("pim operator devices max --revoke", revoked.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("tablet", (await PimAsync("device list ann")).Output, StringComparison.Ordinal);
        Assert.Equal(207, (await ann.SyncAsync(ann.Contacts, "")).Code);
    }

    [Fact]
    public async Task Devices_that_were_added_through_a_password_of_the_person_are_found_and_revoked_too()
    {
        using var added = JsonDocument.Parse((await PimAsync("operator add max --role operator --json")).Output);
        await CommandLine.AddPhoneAsync(_node, "ann");
        await PimAsync($"device add ann desk --token {added.RootElement.GetProperty("token").GetString()}");
        var access = _node.Node.Services.GetRequiredService<PimClient>().Operator.Subscriber(SubscriberId.Parse("ann")).Access;
        var (stop, desk) = (TestContext.Current.CancellationToken, new LinkRequest(LinkPurpose.Phone, new DeviceId("desk")));
        foreach (var request in new[] { desk with { Name = "Tablet" }, desk with { Replaces = desk.By } })
            await access.RedeemAsync((await access.MakeLinkAsync(request, stop)).Link!.Secret, new RequestIdSource().Next(), stop);

        Assert.Equal(["ann desk", "ann tablet"], await KnownAsync(""));
        Assert.Empty(await KnownAsync(" --revoke"));

        Assert.Equal("phone", Assert.Single((await access.GetAsync(stop)).Devices).Id.Value);
    }

    [Theory, InlineData(true, 3, "max"), InlineData(false, 3, null), InlineData(true, 30, null), InlineData(true, -3, null)]
    public void Device_that_came_of_a_link_at_the_desk_is_known_to_whoever_was_shown_the_link(bool isByStaff, int hoursLater, string? maker)
    {
        var shown = new KnownPasswords.Making("ann", "show a link for a forgotten password", "max", DateTimeOffset.UnixEpoch);

        Assert.Equal(maker, KnownPasswords.FindMaker([shown], new DeviceFigures("tablet", shown.At.AddHours(hoursLater), null) { ByStaff = isByStaff }, isFirst: false));
    }

    [Fact]
    public async Task Token_of_the_node_changes_while_it_runs()
    {
        var former = _node.Token;

        Assert.Equal(0, (await PimAsync("operator new-node-token")).ExitCode);

        Assert.Equal(5, (await PimAsync($"operator list --token {former}")).ExitCode);
        Assert.Contains("change the node's own token", (await PimAsync("audit list")).Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Token_that_another_process_wrote_counts_and_a_file_that_is_empty_or_gone_opens_nothing()
    {
        var (former, file) = (_node.Token, Path.Combine(_node.DataPath, "admin.token"));
        const string Written = "written-by-another-process";

        await File.WriteAllTextAsync(file, $"{Written}\n", TestContext.Current.CancellationToken);
        Assert.Equal(5, (await PimAsync($"operator list --token {former}")).ExitCode);
        await File.WriteAllTextAsync(file, "x", TestContext.Current.CancellationToken);
        Assert.Equal(5, (await PimAsync("operator list --token x")).ExitCode);
        File.Delete(file);

        Assert.Equal(0, (await PimAsync($"operator list --token {Written}")).ExitCode);
    }

    private Task<CommandLine> PimAsync(string line) => CommandLine.RunAsync(_node, line.Split(' '));

    private async Task<List<string>> KnownAsync(string options)
    {
        using var known = JsonDocument.Parse((await PimAsync($"operator devices max --json{options}")).Output);
        return [.. known.RootElement.GetProperty("devices").EnumerateArray().Select(one => $"{one.GetProperty("id")} {one.GetProperty("device")}")];
    }
}
