using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Silo;

namespace OrleansPim.Tests.Cli;

/// <summary>Goal: 2009 does not happen again. Method: everything is lost, the operator begins anew and gives people their accounts back, and their phones return.</summary>
[Trait("Category", "Integration")]
public sealed class TotalLossTests
{
    [Fact]
    public async Task Phone_keeps_its_copy_when_a_deployment_is_made_anew_after_a_total_loss()
    {
        var (token, book) = await LoseEverythingAsync();
        await using var fresh = new RunningNode();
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

    private static async Task<(string Contacts, string Team)> LoseEverythingAsync()
    {
        await using var lost = new RunningNode();
        await lost.InitializeAsync();
        var phone = await CommandLine.AddPhoneAsync(lost, "ann");
        Assert.Equal(201, (await phone.PutCardAsync("a.vcf", Samples.Card("a"))).Code);
        var team = $"/dav/addressbooks/{phone.Segment}/team/";
        Assert.Equal(201, (await phone.SendAsync("MKCOL", team)).Code);
        return ((await phone.SyncAsync(phone.Contacts, "")).SyncToken, (await phone.SyncAsync(team, "")).SyncToken);
    }
}
