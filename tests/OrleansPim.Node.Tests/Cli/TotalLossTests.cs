using System.Text.RegularExpressions;
using OrleansPim.Silo.Runtime;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Silo;

namespace OrleansPim.Tests.Cli;

/// <summary>Goal: 2009 does not happen again. Method: everything is lost, the operator begins anew and gives people their accounts back, and their phones return.</summary>
[Trait("Category", "Integration")]
public sealed partial class TotalLossTests
{
    [Fact]
    public async Task Phone_keeps_its_copy_when_a_deployment_is_made_anew_after_a_total_loss()
    {
        var (token, book) = await LoseEverythingAsync();
        await using var fresh = new RunningNode { MoreArguments = ["--Pim:Gateway:AfterTotalLoss=true"] };
        await fresh.InitializeAsync();
        var phone = await CommandLine.AddPhoneAsync(fresh, "ann");

        // As the RFC has it: a token that is refused as invalid leads to a full listing, and what that lacks is deleted.
        var (sync, lost) = (await phone.SyncAsync(phone.Contacts, token), await phone.SyncAsync($"/dav/addressbooks/{phone.Segment}/team/", book));
        var (full, list) = (await phone.SyncAsync(phone.Contacts, ""), await phone.PropfindAsync(phone.Contacts, 1, "<getetag/>"));
        var impact = await CommandLine.RunAsync(fresh, "impact");
        var accepted = await CommandLine.RunAsync(fresh, "subscriber", "accept-loss", "ann");
        var again = await phone.SyncAsync(phone.Contacts, token);

        Assert.Equal((503, 503, 503, 503), (sync.Code, lost.Code, full.Code, list.Code));
        Assert.Contains("phone", impact.Output, StringComparison.Ordinal);
        Assert.Equal((0, 207), (accepted.ExitCode, again.Code));
        Assert.Empty(again.Hrefs);
        Assert.NotEqual(token, again.SyncToken);
        Assert.Equal(207, (await phone.SyncAsync(phone.Contacts, again.SyncToken)).Code);
    }

    /// <summary>The test does what the refusal says, and nothing else: it removes the files and applies the settings that the message names.</summary>
    [Theory, InlineData("regions", "vault"), InlineData("regions"), InlineData("data"), InlineData("data", "packs")]
    public async Task Following_the_refusal_after_a_total_loss_keeps_the_phones_copies(params string[] lost)
    {
        await using var node = new RunningNode();
        await node.InitializeAsync();
        var (token, book) = await FillAsync(node);
        Assert.Equal(0, (await CommandLine.RunAsync(node, "vault", "run")).ExitCode);
        await node.StopAsync();
        foreach (var name in lost)
            Directory.Delete(Directory.GetDirectories(node.Folder, name, SearchOption.AllDirectories).Single(), recursive: true);

        var advice = (await Assert.ThrowsAsync<StartRefusedException>(node.StartAsync)).Message;
        var removal = Removal().Match(advice).Value;
        foreach (var file in Directory.GetFiles(node.DataPath).Where(file => removal.Contains(Path.GetFileName(file), StringComparison.Ordinal)))
            File.Delete(file);
        string[] vault = advice.Contains("Pim:Vault:Path", StringComparison.Ordinal) ? [$"--Pim:Vault:Path={Path.Combine(node.Folder, "another")}"] : [];
        await using var fresh = new RunningNode { MoreArguments = [.. vault, .. Setting().Matches(advice).Select(setting => $"--{setting.Value}")] };
        Directory.Move(node.DataPath, fresh.DataPath);
        await fresh.StartAsync();
        await fresh.AwaitReadyAsync();
        var phone = await CommandLine.AddPhoneAsync(fresh, "ann");

        var (team, sync) = (await phone.SyncAsync($"/dav/addressbooks/{phone.Segment}/team/", book), await phone.SyncAsync(phone.Contacts, token));
        var (full, list) = (await phone.SyncAsync(phone.Contacts, ""), await phone.PropfindAsync(phone.Contacts, 1, "<getetag/>"));
        Assert.Equal((503, 503, 503, 503), (team.Code, sync.Code, full.Code, list.Code));
        Assert.Contains("ann", (await CommandLine.RunAsync(fresh, "impact")).Output, StringComparison.Ordinal);

        // Once the loss is accepted, the old token is neither refused nor answered with a removal.
        Assert.Equal(0, (await CommandLine.RunAsync(fresh, "subscriber", "accept-loss", "ann")).ExitCode);
        var again = await phone.SyncAsync(phone.Contacts, token);
        Assert.Equal((207, 0), (again.Code, again.Hrefs.Count));
    }

    [Fact]
    public async Task Without_a_declared_loss_only_the_phone_with_the_token_is_refused_and_it_keeps_its_copy()
    {
        var (token, book) = await LoseEverythingAsync();
        await using var fresh = new RunningNode();
        await fresh.InitializeAsync();
        var phone = await CommandLine.AddPhoneAsync(fresh, "ann");

        var (sync, lost) = (await phone.SyncAsync(phone.Contacts, token), await phone.SyncAsync($"/dav/addressbooks/{phone.Segment}/team/", book));

        Assert.Equal((503, 503, 207), (sync.Code, lost.Code, (await phone.SyncAsync(phone.Contacts, "")).Code));
    }

    [Fact]
    public async Task Device_that_is_revoked_during_a_hold_stays_refused_after_a_restart_has_ended_the_hold()
    {
        var (token, _) = await LoseEverythingAsync();
        await using var fresh = new RunningNode { MoreArguments = ["--Pim:Gateway:AfterTotalLoss=true"] };
        await fresh.InitializeAsync();
        var phone = await CommandLine.AddPhoneAsync(fresh, "ann");
        Assert.Equal(503, (await phone.SyncAsync(phone.Contacts, token)).Code);

        var mistyped = await CommandLine.RunAsync(fresh, "device", "revoke", "ann", "phnoe");
        var revoked = await CommandLine.RunAsync(fresh, "device", "revoke", "ann", "phone");
        await fresh.StopAsync();
        await fresh.InitializeAsync();

        Assert.NotEqual(0, mistyped.ExitCode);
        Assert.Contains("has no device phnoe. The subscriber is on hold", mistyped.Error, StringComparison.Ordinal);
        Assert.Equal(0, revoked.ExitCode);
        Assert.Contains("ann is on hold. Device phone will be revoked", revoked.Output, StringComparison.Ordinal);
        Assert.Equal(401, (await phone.At(fresh.Gateway).SyncAsync(phone.Contacts, "")).Code);
    }

    private static async Task<(string Contacts, string Team)> LoseEverythingAsync()
    {
        await using var lost = new RunningNode();
        await lost.InitializeAsync();
        return await FillAsync(lost);
    }

    private static async Task<(string Contacts, string Team)> FillAsync(RunningNode lost)
    {
        var phone = await CommandLine.AddPhoneAsync(lost, "ann");
        Assert.Equal(201, (await phone.PutCardAsync("a.vcf", Samples.Card("a"))).Code);
        var team = $"/dav/addressbooks/{phone.Segment}/team/";
        Assert.Equal(201, (await phone.SendAsync("MKCOL", team)).Code);
        return ((await phone.SyncAsync(phone.Contacts, "")).SyncToken, (await phone.SyncAsync(team, "")).SyncToken);
    }

    [GeneratedRegex("remove .*? from the data folder")]
    private static partial Regex Removal();

    [GeneratedRegex(@"Pim(:\w+)+=\w+")]
    private static partial Regex Setting();
}
