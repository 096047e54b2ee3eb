using OrleansPim.Contracts.Identity;
using OrleansPim.Tests.Browser;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Gateway.Sharing;

namespace OrleansPim.Tests.Portal.History;

/// <summary>Goal: a recipient sees and undoes their own changes in a share, and nothing else. Method: two subscribers use phones and the portal.</summary>
[Collection(nameof(PortalTests))]
public sealed class SharedHistoryTests(GatewayHost host, SharedChromium chromium) : IClassFixture<SharedChromium>
{
    private const string Level = "read-write-except-private";

    [Fact]
    public async Task Deletion_by_the_recipients_phone_is_restored_byte_for_byte_and_that_is_undone_too()
    {
        var family = await Family.NewAsync(host, Level);
        await family.PutAsync("a", $"DESCRIPTION:{new string('x', 20_000)}\r\nBEGIN:VALARM\r\nACTION:DISPLAY\r\nTRIGGER:-PT5M\r\nEND:VALARM\r\n");
        var stored = (await family.Owner.GetAsync(family.Own + "a.ics")).Text;
        await family.Other.SendAsync("DELETE", family.Link + "a.ics");
        await family.Other.PutCardAsync("own.vcf", Samples.Card("own"));
        using var other = await host.SignInAsync(family.Other);
        var deleted = await other.GetAsync("/history/deleted");

        var both = new[] { await other.PressAsync(deleted, "Restore"), await other.PressAsync(deleted, "Restore") };

        Assert.All(both, page => Assert.StartsWith("1 event restored", page.Notice, StringComparison.Ordinal));
        Assert.Equal(stored, (await family.Owner.GetAsync(family.Own + "a.ics")).Text);
        Assert.Contains("Meeting a restored", (await other.GetAsync("/history")).Text, StringComparison.Ordinal);
        await other.PressAsync(both[1], "Undo");
        Assert.Equal(string.Empty, await Family.NamesAsync(family.Owner, family.Own));
        Assert.Equal("own.vcf", await Family.NamesAsync(family.Other, family.Other.Contacts));
    }

    [Fact]
    public async Task Undo_of_a_recipients_move_raises_the_sequence()
    {
        var family = await Family.NewAsync(host, Level);
        using var other = await host.SignInAsync(family.Other);
        var moved = await other.PressAsync(await other.GetAsync($"/agenda/shared-{family.Id}/a.ics/edit"), "Save", ("from", "2031-03-05T11:00"));

        await other.PressAsync(moved, "Undo");

        var body = (await family.Owner.GetAsync(family.Own + "a.ics")).Text;
        Assert.Contains("SEQUENCE:2", body, StringComparison.Ordinal);
        Assert.DoesNotContain("20310305", body, StringComparison.Ordinal);
    }

    [Fact]
    public async Task History_and_undo_reach_nothing_else_of_the_owners_account()
    {
        var family = await Family.NewAsync(host, Level);
        var third = await (family with { Other = await host.NewPhoneAsync() }).ShareAsync(Level);
        var ended = await (family with { Collection = CollectionId.Calendar }).ShareAsync(Level);
        await ended.Other.PutEventAsync(ended.Link + "ended.ics", Samples.Event("ended"));
        await family.Other.PutEventAsync(family.Link + "mine.ics", Samples.Event("mine"));
        await third.Other.PutEventAsync(third.Link + "third.ics", Samples.Event("third"));
        await family.PutAsync("owners");
        await family.Owner.PutCardAsync("a.vcf", Samples.Card("a", "Meeting card"));
        await ended.EndAsync();
        using var other = await host.SignInAsync(family.Other);
        var author = $"shared-{family.Id}";

        foreach (var address in (string[])["/history", "/history?q=Meeting", $"/history/changes/1-999-{author}", $"/history/before/1?by={author}"])
        {
            var text = (await other.GetAsync(address)).Text;
            Assert.Contains("Meeting mine", text, StringComparison.Ordinal);
            Assert.DoesNotMatch("Meeting (a|ended|third|owners|card)", text);
        }

        await other.PressAsync(await other.GetAsync($"/history/before/1?by={author}"), "Restore");
        Assert.Equal("a.ics owners.ics third.ics", await Family.NamesAsync(family.Owner, family.Own));
        Assert.Equal("ended.ics", await Family.NamesAsync(family.Owner, ended.Own));
    }

    [Theory, InlineData("read"), InlineData("ended"), InlineData("shared again")]
    public async Task History_and_undo_end_with_the_write_access(string end)
    {
        var family = await Family.NewAsync(host, Level);
        await family.Other.PutEventAsync(family.Link + "b.ics", Samples.Event("b"));
        using var other = await host.SignInAsync(family.Other);
        var stale = await other.GetAsync("/history");

        await (end == "read" ? family.GiveAsync("read") : family.EndAsync());
        if (end == "shared again")
        {
            family = await family.ShareAsync(Level);
            await family.Other.PutEventAsync(family.Link + "c.ics", Samples.Event("c"));
            Assert.Contains("Meeting c was added", (await other.GetAsync("/history")).Text, StringComparison.Ordinal);
        }

        Assert.StartsWith("Nothing was undone This is no longer shared", (await other.PressAsync(stale, "Undo this")).Notice, StringComparison.Ordinal);
        Assert.DoesNotContain("Meeting b", (await other.GetAsync("/history")).Text, StringComparison.Ordinal);
        Assert.Contains("b.ics", await Family.NamesAsync(family.Owner, family.Own), StringComparison.Ordinal);
    }

    [Theory, InlineData(1), InlineData(20_000)]
    public async Task Undo_raises_the_sequence_of_a_moved_event(int length)
    {
        var family = await Family.NewAsync(host, Level);
        var note = $"DESCRIPTION:{new string('x', length)}\r\n";
        await family.PutAsync("a", note);
        await family.Other.PutEventAsync(family.Link + "a.ics", Samples.Event("a", "20260105T110000Z", $"SEQUENCE:1\r\n{note}"));
        using var other = await host.SignInAsync(family.Other);

        await other.PressAsync(await other.GetAsync("/history"), "Undo this");

        Assert.Matches("^(?s)(?=.*DTSTART:20260105T090000Z).*SEQUENCE:2", (await family.Owner.GetAsync(family.Own + "a.ics")).Text);
    }

    [Fact]
    public async Task Undo_keeps_what_the_owner_changed_later()
    {
        var family = await Family.NewAsync(host, Level);
        await family.Other.PutEventAsync(family.Link + "a.ics", Samples.Event("a", more: "LOCATION:Hall\r\n"));
        await family.PutAsync("a", "LOCATION:Hall\r\nDESCRIPTION:Keys\r\n");
        using var other = await host.SignInAsync(family.Other);

        var undone = await other.PressAsync(await other.GetAsync("/history"), "Undo this");
        Assert.Matches("^(?s)(?!.*LOCATION).*DESCRIPTION:Keys", (await family.Owner.GetAsync(family.Own + "a.ics")).Text);

        await other.PressAsync(undone, "Undo");
        Assert.Matches("^(?s)(?=.*LOCATION:Hall).*DESCRIPTION:Keys", (await family.Owner.GetAsync(family.Own + "a.ics")).Text);
    }

    [Theory, InlineData("a.ics", "MOVE"), InlineData("b.ics", "MOVE"), InlineData("a.ics", "DELETE")]
    public async Task Deleted_event_stays_deleted_once_the_owner_has_recreated_it_as_private_and_removed_it(string name, string removal)
    {
        var family = await Family.NewAsync(host, Level);
        await family.Other.SendAsync("DELETE", family.Link + "a.ics");
        using var other = await host.SignInAsync(family.Other);
        var deleted = await other.GetAsync("/history/deleted");
        Assert.Equal(201, (await family.Owner.PutEventAsync(family.Own + name, Samples.Event("a", more: "CLASS:PRIVATE\r\n"))).Code);
        Assert.InRange((await family.Owner.SendAsync(removal, family.Own + name, string.Empty, ("Destination", family.Owner.Calendar + name))).Code, 201, 204);

        var answer = await other.PressAsync(deleted, "Restore");

        Assert.StartsWith("Nothing was undone", answer.Notice, StringComparison.Ordinal);
        Assert.Equal(string.Empty, await Family.NamesAsync(family.Owner, family.Own));
    }

    [Fact]
    public async Task Undo_of_a_recipient_cannot_exceed_the_owners_quota()
    {
        var family = await Family.NewAsync(host, Level);
        await family.PutAsync("a", $"DESCRIPTION:{new string('x', 200_000)}\r\n");
        await family.Other.SendAsync("DELETE", family.Link + "a.ics");
        await family.FillQuotaAsync();
        using var other = await host.SignInAsync(family.Other);
        var deleted = await other.GetAsync("/history/deleted");

        var refused = await other.PressAsync(deleted, "Restore");

        Assert.Equal(string.Empty, await Family.NamesAsync(family.Owner, family.Own));
        Assert.StartsWith("Nothing was undone The owner has no storage left", refused.Notice, StringComparison.Ordinal);
        await family.Owner.SendAsync("DELETE", family.Owner.Contacts + "0.vcf");
        Assert.Equal(201, (await family.Owner.SendAsync("PUT", family.Owner.Photos + "a.jpg", new ByteArrayContent(new byte[2_100_000]))).Code);
        Assert.StartsWith("1 event restored", (await other.PressAsync(deleted, "Restore")).Notice, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Page_links_to_the_changes_in_a_share_that_it_does_not_list()
    {
        var family = await Family.NewAsync(host, Level);
        for (var number = 0; number < 27; number++)
            await family.Other.PutEventAsync(family.Link + "a.ics", Samples.Event("a", more: $"LOCATION:Room {number}.\r\n"));
        using var other = await host.SignInAsync(family.Other);

        var share = await other.FollowAsync(await other.GetAsync("/history"), "Some of your changes");

        Assert.Contains("Room 0.", (await other.FollowAsync(share, "Earlier changes")).Text, StringComparison.Ordinal);
    }

    [Fact, Trait("Category", "Slow")]
    public async Task Recipient_undoes_a_change_in_the_browser()
    {
        var family = await Family.NewAsync(host, Level);
        await family.Other.PutEventAsync(family.Link + "a.ics", Samples.Event("a", "20260105T110000Z"));
        var person = await host.SignInAsync(family.Other, chromium);

        await person.FollowAsync("History");
        await person.ToggleAsync("Meeting a on 5 January 2026 was moved from");
        await person.InspectAsync("shared-history");
        await person.FollowAsync("Undo this change");

        Assert.Contains("DTSTART:20260105T090000Z", (await family.Owner.GetAsync(family.Own + "a.ics")).Text, StringComparison.Ordinal);
    }
}
