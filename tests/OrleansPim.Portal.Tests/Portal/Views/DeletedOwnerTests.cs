using System.Text.Json;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Sharing;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Gateway.Sharing;
using static OrleansPim.Tests.Portal.Views.Partners;

namespace OrleansPim.Tests.Portal.Views;

/// <summary>Goal: nobody loses a shared calendar without a word and a chance to keep it. Method: its owner's account is deleted.</summary>
[Collection(nameof(PartnerTests))]
public sealed class DeletedOwnerTests(PartnerHost host)
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Both_are_warned_and_the_recipient_copies_what_he_could_see()
    {
        using var pair = await host.NewAsync();
        var note = $"DESCRIPTION:{new string('x', 20_000)}\r\n";
        await pair.NoraPutsAsync("long", note + Alarm(5));
        await pair.SamPutsAsync("long", note + Alarm(15));
        await pair.NoraPutsAsync("secret", "CLASS:PRIVATE\r\n");
        await pair.NoraPutsAsync("both");
        await pair.Family.Other.PutEventAsync(pair.Family.Other.Calendar + "own.ics", Event("both"));
        var revoked = await (pair.Family with { Other = await host.Gateway.NewPhoneAsync() }).ShareAsync("read");
        await revoked.EndAsync();
        var form = await pair.Nora.Browser.GetAsync("/settings");
        Assert.Contains("You share “family” with Sam.", form.Text, StringComparison.Ordinal);
        Assert.Contains($"/collections/calendar/{pair.Mount}/export", (await pair.Sam.Browser.GetAsync("/settings")).Html, StringComparison.Ordinal);

        await pair.Nora.Browser.PressAsync(form, "Delete my account", ("user-name", pair.Family.Owner.Subscriber.Value));

        var notice = Assert.Single(await NoticesAsync(pair.Family.Other));
        Assert.Equal((NoticeKind.SharedCalendarEnds, "family", "Nora", true), (notice.Kind, notice.Title, notice.Address, notice.When is not null));
        Assert.Contains("Nora", await pair.Sam.Owner.ReadAsync("/?wait=1"), StringComparison.Ordinal);
        Assert.Equal(404, (await pair.Family.Other.GetAsync(pair.Family.Link + "long.ics")).Code);
        var shares = await pair.Sam.Browser.GetAsync("/shares");
        foreach (var text in (string[])["1 item was copied. You already had 1 other.", "0 items were copied"])
            Assert.Contains(text, (await pair.Sam.Browser.PressAsync(shares, "Keep a copy")).Notice, StringComparison.Ordinal);
        Assert.Equal([Event("long", note + Alarm(15))], await pair.Sam.Owner.ReadAllAsync($"{pair.Family.HomeOf(pair.Family.Other)}copy-{pair.Family.Id}/"));
        Assert.Equal(404, (await CopyAsync(revoked)).Code);
        Assert.Empty(await NoticesAsync(revoked.Other));
        var stranger = new SharedRead
        {
            Pass = new SharePass(ShareId.Read(pair.Family.Id)!.Value, revoked.Other.Subscriber, Guid.Empty, 0),
            List = new() { Collection = pair.Family.Collection },
            IsForCopy = true,
        };
        Assert.Null((await pair.Family.Ledger.ReadSharedAsync(stranger, Stop)).Page);
    }

    [Fact]
    public async Task Recipient_whom_an_operators_deletion_does_not_reach_is_told_once_by_a_listing_and_gets_a_copy()
    {
        using var pair = await host.NewAsync();
        await pair.NoraPutsAsync("a");
        host.Invitations.Account.BeforeCall = call =>
            call.InterfaceMethod.Name == nameof(ISubscriberGrain.ShareAsync) ? throw new UnavailableException("The silo is down.") : Task.CompletedTask;
        await pair.Family.Ledger.DeleteAccountAsync(Stop);
        host.Invitations.Account.BeforeCall = null;
        Assert.Empty(await NoticesAsync(pair.Family.Other));

        Assert.False(await pair.Family.IsListedAsync());
        var ended = Assert.Single(await Family.SharesAsync(pair.Family.Other, "ended"));

        Assert.NotNull(Assert.Single(await NoticesAsync(pair.Family.Other)).When);
        Assert.Equal((pair.Family.Id, 200), (ended.GetProperty("id").GetString(), (await CopyAsync(pair.Family)).Code));
        await pair.Family.Ledger.ReturnAccountAsync(Stop);
        Assert.Empty(await Family.SharesAsync(pair.Family.Other, "ended"));
        Assert.True(await pair.Family.IsListedAsync());
    }

    [Fact]
    public async Task Open_address_book_is_copied_in_several_entries()
    {
        using var pair = await host.NewAsync();
        var book = await (pair.Family with { Collection = CollectionId.Contacts }).ShareAsync("read");
        for (var number = 0; number < 6; number++)
            await book.Owner.PutCardAsync($"{number}.vcf", Samples.Card($"{number}", $"A\r\nNOTE:{new string('x', 7_000)}"));

        var copy = JsonSerializer.Deserialize<JsonElement>((await CopyAsync(book)).EnsureSuccess().Body);

        var address = $"{book.HomeOf(book.Other)}{copy.GetProperty("collection").GetString()}/";
        Assert.Equal(await pair.Nora.Owner.ReadAllAsync(book.Own), await pair.Sam.Owner.ReadAllAsync(address));
        Assert.Equal(6, copy.GetProperty("copied").GetInt32());
    }

    [Theory, InlineData("RECURRENCE-ID:20900306T090000Z\r\n"), InlineData("RRULE:FREQ=DAILY\r\nSTATUS:CANCELLED\r\n"), InlineData("RRULE:FREQ=WEEKLY\r\n")]
    public async Task Event_is_copied_if_the_recipient_has_only_a_part_or_another_version_of_it(string own)
    {
        using var pair = await host.NewAsync();
        await pair.NoraPutsAsync("a", "RRULE:FREQ=DAILY\r\n");
        (await pair.Family.Other.PutEventAsync(pair.Family.Other.Calendar + "own.ics", Event("a", own))).EnsureSuccess();

        (await CopyAsync(pair.Family)).EnsureSuccess();

        var copy = $"{pair.Family.HomeOf(pair.Family.Other)}copy-{pair.Family.Id}/";
        Assert.Equal([Event("a", "RRULE:FREQ=DAILY\r\n")], await pair.Sam.Owner.ReadAllAsync(copy));
    }

    [Fact]
    public async Task Recipient_of_a_paused_share_is_told_and_is_promised_no_copy()
    {
        using var pair = await host.NewAsync();
        var before = host.Gateway.Cluster.Stores.Select(store => store.TakeSnapshot()).ToList();
        await pair.NoraPutsAsync("lost");
        var token = (await pair.Family.Other.SyncAsync(pair.Family.Link, "")).SyncToken;
        await host.Gateway.RollBackAsync(before);
        Assert.Equal(503, (await pair.Family.Other.SyncAsync(pair.Family.Link, token)).Code);
        await pair.Family.Ledger.AcceptLossAsync(Stop);

        await pair.Nora.Owner.PressAsync("/settings", "Delete my account", ("user-name", pair.Family.Owner.Subscriber.Value));

        Assert.Equal(404, (await CopyAsync(pair.Family)).Code);
        Assert.Null(Assert.Single(await NoticesAsync(pair.Family.Other)).When);
        Assert.DoesNotContain("Keep a copy", (await pair.Sam.Browser.GetAsync("/shares")).Text, StringComparison.Ordinal);
    }

    private static Task<Answer> CopyAsync(Family family) =>
        family.Other.SendAsync("POST", $"{Family.Api(family.Other)}/shares/received/{family.Id}/copy", (string?)null);

    private async Task<IReadOnlyList<AccountNotice>> NoticesAsync(Phone phone) =>
        await host.Gateway.Client.Operator.Scheduling(phone.Subscriber).GetNoticesAsync(Stop);
}
