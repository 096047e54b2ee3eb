using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Portal.Items;

/// <summary>Goal: what the gateway remembers for lists is never shown in the place of what is true. Method: pages that were seen, then changes and losses behind them.</summary>
[Collection(nameof(PortalTests))]
public sealed class DigestCacheTests(GatewayHost host)
{
    private static readonly string[] Lists = ["/", "/contacts", "/contacts/same", "/agenda", "/tasks", "/photos"];

    [Fact]
    public async Task Next_page_has_whatever_a_phone_added_changed_and_deleted()
    {
        using var owner = await Owner.NewAsync(host);
        await owner.PutCardAsync("a", "FN:Ann");
        await owner.PutCardAsync("b", "FN:Bo");
        await owner.PutEventAsync("a", "DTSTART:20210301T100000Z", "RRULE:FREQ=WEEKLY", "SUMMARY:Choir");
        await owner.ReadAsync("/agenda?from=2021-04-01");

        await owner.PutCardAsync("a", "FN:Anna", $"NOTE:{new string('x', 9_000)}");
        await owner.Phone.SendAsync("DELETE", $"{owner.Phone.Contacts}b.vcf");
        await owner.PutCardAsync("c", "FN:Cleo");
        await owner.PutEventAsync("a", "DTSTART:20210301T100000Z", "RRULE:FREQ=WEEKLY", "SUMMARY:Mass");

        Assert.Contains("Search A A Anna C C Cleo Selected:", await owner.ReadAsync("/contacts"), StringComparison.Ordinal);
        Assert.Contains("12:00 Mass", await owner.ReadAsync("/agenda?from=2021-04-01"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Address_book_that_was_made_anew_under_its_name_has_nothing_of_the_old_one()
    {
        using var owner = await Owner.NewAsync(host);
        var choir = $"/dav/addressbooks/{owner.Phone.Segment}/choir/";
        await owner.Phone.SendAsync("MKCOL", choir);
        await owner.PutAsync($"{choir}a.vcf", Owner.Card("a", "FN:Ann"));
        Assert.Contains("Ann", await owner.ReadAsync("/contacts"), StringComparison.Ordinal);

        await owner.Phone.SendAsync("DELETE", choir);
        await owner.Phone.SendAsync("MKCOL", choir);
        await owner.PutAsync($"{choir}b.vcf", Owner.Card("b", "FN:Bo"));

        Assert.Contains("Search B B Bo Selected:", await owner.ReadAsync("/contacts"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Held_subscriber_sees_neither_what_was_remembered_nor_an_empty_list_and_keeps_what_was_typed()
    {
        using var owner = await Owner.NewAsync(host);
        await owner.PutCardAsync("a", "FN:Ann");
        await owner.ReadAsync("/");
        var form = await owner.Browser.GetAsync("/contacts/contacts/a.vcf/edit");

        await host.LoseAsync(blob => blob == $"heads/{owner.Phone.Subscriber}");

        foreach (var page in await Task.WhenAll(Lists.Select(owner.Browser.GetAsync)))
            Assert.Equal((503, true), (page.Status, page.Text.StartsWith("Temporarily unavailable. Your data is safe", StringComparison.Ordinal)));
        Assert.Contains(("note", "Milk"), (await owner.Browser.PressAsync(form, "Save", ("note", "Milk"))).Form("Try again").Fields);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Pages_that_have_shown_more_than_the_regions_have_hold_the_subscriber(bool wasEmpty)
    {
        using var owner = await Owner.NewAsync(host);
        if (!wasEmpty)
            await owner.PutCardAsync("a", "FN:Ann");
        var before = host.Cluster.Stores.Select(store => store.TakeSnapshot()).ToList();
        await owner.PutCardAsync("b", "FN:Bo");
        await owner.ReadAsync("/contacts");

        await host.UnloadAsync(owner.Phone.Subscriber);
        await host.RollBackAsync(owner.Phone.Subscriber, before);

        Assert.Equal(503, (await owner.Browser.GetAsync("/contacts")).Status);
        Assert.Equal(503, (await owner.Phone.PropfindAsync(owner.Phone.Contacts, 1, "<getetag/>")).Code);
    }

    [Fact]
    public async Task Item_that_is_damaged_everywhere_is_not_left_out_in_silence()
    {
        using var owner = await Owner.NewAsync(host);
        await owner.PutCardAsync("long", "FN:Ann", $"NOTE:{new string('x', 9_000)}");
        await owner.PutEventAsync("long", "DTSTART:20210301T100000Z", $"DESCRIPTION:{new string('x', 9_000)}");

        await host.LoseAsync(blob => blob.StartsWith($"content/{owner.Phone.Subscriber}/", StringComparison.Ordinal));

        Assert.Contains("long.vcf", await owner.ReadAsync("/contacts"), StringComparison.Ordinal);
        Assert.Contains("1 event cannot be shown", await owner.ReadAsync("/agenda"), StringComparison.Ordinal);
    }
}
