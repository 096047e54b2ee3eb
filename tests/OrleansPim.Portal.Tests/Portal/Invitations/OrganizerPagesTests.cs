using OrleansPim.Contracts.Scheduling;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Gateway.Mail;
using OrleansPim.Tests.Gateway.Sharing;
using OrleansPim.Tests.Portal.Items;

namespace OrleansPim.Tests.Portal.Invitations;

/// <summary>Goal: the organizer's forms notify guests exactly when they say so. Method: forms without scripts, and the mails that arrive, in order.</summary>
[Collection(nameof(InvitationPages))]
public sealed class OrganizerPagesTests(InvitationHost host)
{
    private readonly string _guest = host.NewAddress("outsider");

    [Fact]
    public async Task Guests_are_invited_with_the_proved_address_and_the_page_shows_each_delivery()
    {
        using var ann = await host.NewAsync("Ann \"A\", Berg", confirms: true);
        using var ben = await host.NewAsync("Ben");
        await ann.Owner.PutCardAsync("ben", "FN:Ben <b>", $"EMAIL:{ben.Address}");
        Assert.Contains($"<option value=\"{ben.Address}\">Ben &lt;b&gt;</option>", (await ann.Browser.GetAsync("/agenda/new")).Html, StringComparison.Ordinal);

        var saved = await ann.InviteAsync("Lunch", $"{_guest.ToUpperInvariant()}, {ben.Address}, {_guest}, {MailServer.Unknown}");

        Assert.Contains("3 guests will be notified.", saved.Notice, StringComparison.Ordinal);
        Assert.Equal("REQUEST", (await host.ReadMailAsync(_guest)).Method);
        var page = await ann.FindAsync("Lunch");
        await ann.SeeAsync(page, $"{_guest} Sent by email no answer yet");
        await ann.SeeAsync(page, $"{ben.Address} Delivered");
        await ann.SeeAsync(page, $"{MailServer.Unknown} Not delivered: the recipient or a mail server refused it");
        Assert.Contains($"ORGANIZER;CN=\"Ann ^'A^', Berg\":mailto:{ann.Address}\n", await ann.ReadCalendarAsync(), StringComparison.Ordinal);
    }

    [Theory, InlineData("ben.example.org", "“ben.example.org” is not an email address"), InlineData("a@b.org\r\nBcc: c@d.org", "is not an email address")]
    [InlineData(null, "at most 200 guests. This one would have 201.")]
    public async Task Bad_guests_are_refused_and_the_input_stays(string? typed, string error)
    {
        using var ann = await host.NewAsync("Ann");
        typed ??= string.Join(',', Enumerable.Range(0, SchedulingLimits.Recipients + 1).Select(number => $"g{number}@example.org"));

        var refused = await ann.InviteAsync("Lunch", typed);

        Assert.Equal(422, refused.Status);
        Assert.Contains(error, refused.Notice, StringComparison.Ordinal);
        Assert.Contains(("title", "Lunch"), refused.Form("Save").Fields);
        Assert.Contains(("invite", typed.Replace("\r\n", ", ", StringComparison.Ordinal)), refused.Form("Save").Fields);
        Assert.Empty(await ann.ReadCalendarAsync());
    }

    [Fact]
    public async Task Reply_that_arrives_while_forms_are_open_is_no_conflict_but_a_phones_edit_is()
    {
        using var ann = await InviteAsync();
        var (link, page) = ((await host.ReadMailAsync(_guest)).Link, await ann.FindAsync("Lunch"));
        var (form, stale) = (await ann.OpenFormAsync(page), await ann.OpenFormAsync(page));
        await ann.Owner.PressAsync(link, "Yes");

        var saved = await ann.Browser.PressAsync(form, "Save", ("note", "Bring cake"));

        Assert.Equal("“Lunch” saved 1 guest will be notified. Undo", saved.Notice);
        Assert.Contains("Changed: description", (await host.ReadMailAsync(_guest)).Mail.TextBody, StringComparison.Ordinal);
        var shown = await ann.SeeAsync(page, "accepted");
        Assert.Equal(409, (await ann.Browser.PressAsync(stale, "Save", ("note", "Bring tea"))).Status);
        await ann.Owner.PressAsync(link, "Maybe");
        Assert.Contains("The guests will be notified of the cancellation.", shown.Text, StringComparison.Ordinal);
        Assert.Contains("deleted 1 guest will be notified.", (await ann.Browser.PressAsync(shown, "Delete Lunch")).Notice, StringComparison.Ordinal);
        Assert.Equal("CANCEL", (await host.ReadMailAsync(_guest)).Method);
    }

    [Fact]
    public async Task Drag_and_removal_of_a_guest_notify_and_a_move_to_another_calendar_does_not()
    {
        using var ann = await InviteAsync();
        await host.ReadMailAsync(_guest);
        await ann.Owner.Phone.SendAsync("MKCALENDAR", ann.Owner.Phone.Calendar.Replace("/calendar/", "/work/", StringComparison.Ordinal));
        await ann.Browser.PressAsync(await ann.OpenFormAsync(await ann.FindAsync("Lunch")), "Save", ("collection", "work"));
        var page = await ann.FindAsync("Lunch");
        var version = (await ann.OpenFormAsync(page)).Form("Save").Fields.Single(field => field.Name == "version");

        var moved = await ann.Browser.PostAsync($"{page}/move", ("request", $"{Guid.NewGuid():N}"), version, ("from", $"{Attendee.Day}T15:00"));

        Assert.StartsWith("/agenda/work/", page, StringComparison.Ordinal);
        Assert.Contains("1 guest will be notified.", moved.Notice, StringComparison.Ordinal);
        Assert.Contains("20900306T150000", (await host.ReadMailAsync(_guest)).Calendar, StringComparison.Ordinal);
        await ann.Browser.PressAsync(await ann.OpenFormAsync(page), "Save", ("guest-0", null));
        Assert.Equal("CANCEL", (await host.ReadMailAsync(_guest)).Method);
    }

    [Fact]
    public async Task Form_of_a_deleted_event_offers_its_guests_unchecked()
    {
        using var ann = await InviteAsync();
        await host.ReadMailAsync(_guest);
        var page = await ann.FindAsync("Lunch");
        var form = await ann.OpenFormAsync(page);
        await ann.Browser.PressAsync(await ann.Browser.GetAsync(page), "Delete Lunch");
        Assert.Equal("CANCEL", (await host.ReadMailAsync(_guest)).Method);

        var orphan = await ann.Browser.PressAsync(form, "Save", ("title", "Brunch"));

        Assert.Equal(409, orphan.Status);
        Assert.Contains("The former guests are not selected.", orphan.Text, StringComparison.Ordinal);
        Assert.Contains($"name=\"guest-0\" value=\"{_guest}\"", orphan.Html, StringComparison.Ordinal);
        Assert.DoesNotMatch("name=\"guest-0\"[^>]*checked", orphan.Html);
    }

    [Fact]
    public async Task Single_occurrence_and_both_parts_of_a_split_series_reach_the_guest()
    {
        using var ann = await InviteAsync(("repeat", "Weekly"));
        var first = await host.ReadMailAsync(_guest);
        await ann.Owner.PressAsync(first.Link, "Yes");

        await ann.Owner.PressAsync(await ann.FindAsync("Lunch", "2090-03-13"), "Delete this event");
        Assert.Contains("20900313T100000", (await host.ReadMailAsync(_guest)).Calendar, StringComparison.Ordinal);
        await ann.Browser.PressAsync(await ann.OpenFormAsync(await ann.FindAsync("Lunch", "2090-03-27")), "Save", ("which", "following"), ("title", "Brunch"));

        GuestMail[] parts = [await host.ReadMailAsync(_guest), await host.ReadMailAsync(_guest)];
        Assert.Single(parts, part => part.Calendar.Contains("UNTIL=20900326", StringComparison.Ordinal) && part.Link == first.Link);
        Assert.Single(parts, part => part.Calendar.Contains("SUMMARY:Brunch", StringComparison.Ordinal) && part.Link != first.Link);
        await ann.SeeAsync(await ann.FindAsync("Brunch", "2090-03-27"), $"{_guest} Sent by email no answer yet");
    }

    [Fact]
    public async Task Imported_guests_get_nothing_until_the_organizer_asks_and_a_double_click_sends_once()
    {
        using var ann = await host.NewAsync("Ann", confirms: true);
        await ann.ImportAsync("Old", $"ATTENDEE:mailto:{_guest}");
        await ann.ImportAsync("Copied", $"ORGANIZER:mailto:{ann.Address}", $"ATTENDEE:mailto:{_guest}");
        var page = await ann.FindAsync("Old");
        await ann.Browser.PressAsync(await ann.OpenFormAsync(page), "Save", ("title", "Older"));

        foreach (var (button, place) in ((string, string)[])[("Send invitations", "Park"), ("Send again", "Beach")])
        {
            var shown = await ann.Browser.GetAsync(page);
            await ann.Browser.PressAsync(shown, button);
            Assert.Contains("SUMMARY:Older", (await host.ReadMailAsync(_guest)).Calendar, StringComparison.Ordinal);
            Assert.StartsWith("The messages are being sent", (await ann.Browser.PressAsync(shown, button)).Notice, StringComparison.Ordinal);
            await ann.Browser.PressAsync(await ann.OpenFormAsync(page), "Save", ("place", place));
            Assert.Contains($"LOCATION:{place}", (await host.ReadMailAsync(_guest)).Calendar, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task New_guest_of_an_event_without_an_organizer_is_invited_with_the_earlier_guests()
    {
        using var ann = await host.NewAsync("Ann", confirms: true);
        await ann.ImportAsync("Old", $"ATTENDEE:mailto:{_guest}");
        var form = await ann.OpenFormAsync(await ann.FindAsync("Old"));

        var saved = await ann.Browser.PressAsync(form, "Save", ("invite", host.NewAddress("new")));

        Assert.Contains("If you add a guest, all of them get an invitation.", form.Text, StringComparison.Ordinal);
        Assert.Contains("2 guests will be notified.", saved.Notice, StringComparison.Ordinal);
        Assert.Equal("REQUEST", (await host.ReadMailAsync(_guest)).Method);
        Assert.DoesNotContain("FORCE-SEND", await ann.ReadCalendarAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Undo_sends_nothing_and_offers_to_notify_the_guests_once()
    {
        using var ann = await InviteAsync();
        await host.ReadMailAsync(_guest);
        var page = await ann.FindAsync("Lunch");
        var saved = await ann.Browser.PressAsync(await ann.OpenFormAsync(page), "Save", ("title", "Dinner"));
        await host.ReadMailAsync(_guest);

        var undone = await ann.Browser.PressAsync(saved, "Undo");

        Assert.Contains("The guests were not notified.", undone.Notice, StringComparison.Ordinal);
        await ann.Browser.PressAsync(undone, "Notify guests");
        Assert.Contains("SUMMARY:Lunch", (await host.ReadMailAsync(_guest)).Calendar, StringComparison.Ordinal);
        await ann.Owner.PressAsync(undone.Address, "Notify guests");
        var deleted = await ann.Owner.PressAsync(page, "Delete Lunch");
        Assert.Equal("CANCEL", (await host.ReadMailAsync(_guest)).Method);
        await ann.Browser.PressAsync(await ann.Browser.PressAsync(deleted, "Undo"), "Notify guests");
        Assert.Equal("REQUEST", (await host.ReadMailAsync(_guest)).Method);
        await ann.SeeAsync("/history", "Invitations and replies");
    }

    [Fact]
    public async Task Undo_of_several_events_asks_which_of_them_to_notify_about()
    {
        using var ann = await InviteAsync(("repeat", "Weekly"));
        await host.ReadMailAsync(_guest);
        var form = await ann.OpenFormAsync(await ann.FindAsync("Lunch", "2090-03-27"));
        var split = await ann.Browser.PressAsync(form, "Save", ("which", "following"), ("title", "Brunch"));
        await host.ReadMailAsync(_guest);
        await host.ReadMailAsync(_guest);

        var choice = await ann.Browser.PressAsync(await ann.Browser.PressAsync(split, "Undo"), "Notify guests…");

        Assert.Contains("Brunch Cancellation to 1 guest", choice.Text, StringComparison.Ordinal);
        Assert.Contains("Lunch Current version to 1 guest", choice.Text, StringComparison.Ordinal);
        Assert.StartsWith("Nothing was sent", (await ann.Browser.PressAsync(choice, "Send", ("change", null))).Notice, StringComparison.Ordinal);
        await ann.Browser.PressAsync(choice, "Send");
        Assert.Equal(["CANCEL", "REQUEST"], new[] { (await host.ReadMailAsync(_guest)).Method, (await host.ReadMailAsync(_guest)).Method }.Order());
    }

    [Fact]
    public async Task Form_says_why_invitations_are_not_sent()
    {
        using var nobody = await Owner.NewAsync(host.Account.Gateway);
        using var ann = await host.NewAsync("Ann");

        Assert.Contains("until you enter and confirm your email address. Open Settings", await nobody.ReadAsync("/agenda/new"), StringComparison.Ordinal);
        Assert.Contains("Until you confirm your email address, only guests", (await ann.InviteAsync("Lunch", _guest)).Notice, StringComparison.Ordinal);
        var off = await ann.Owner.PressAsync("/settings", "Save invitation settings", ("send", null), ("busy", "on"));
        Assert.Contains("until you turn sending on again", (await ann.InviteAsync("Tea", _guest)).Notice, StringComparison.Ordinal);
        Assert.Equal((true, true), await ReadOptionsAsync());
        await ann.Browser.PressAsync(off, "Undo");
        Assert.Equal((false, false), await ReadOptionsAsync());

        async Task<(bool, bool)> ReadOptionsAsync()
        {
            var info = await host.Account.Gateway.Client.Operator.Scheduling(ann.Owner.Phone.Subscriber).GetInfoAsync(CancellationToken.None);
            return (info.SendsNothing, info.SharesBusyTime);
        }
    }

    [Fact]
    public async Task Shared_calendar_sends_only_in_the_owners_name_until_the_upgrade_is_finalized()
    {
        using var format = new OlderFormat(host.Account.Gateway.Cluster);
        var family = await Family.NewAsync(host.Account.Gateway);
        using var ann = await host.NewAsync("Ann", confirms: true, family.Owner);
        using var ben = await host.NewAsync("Ben", phone: family.Other);
        string[] own = ["DTSTART:20900306T090000Z", "SUMMARY:Own", $"ORGANIZER:mailto:{ben.Address}", $"ATTENDEE:mailto:{_guest}"];
        await ben.Owner.PutAsync($"{family.Link}own.ics", Owner.Calendar("VEVENT", "own", own));

        await ben.InviteAsync("Lunch", _guest, ("collection", $"shared-{family.Id}"));

        Assert.Matches($"SUMMARY:Lunch\n(.*\n)*ORGANIZER.*:mailto:{ann.Address}\n", (await host.ReadMailAsync(_guest)).Calendar);
        await ben.Browser.PressAsync(await ben.SeeAsync(await ben.FindAsync("Lunch"), "Sent by email"), "Send again");
        Assert.Equal("REQUEST", (await host.ReadMailAsync(_guest)).Method);
        Assert.Matches("because you are the organizer but the calendar belongs to Ann", await ben.Owner.ReadAsync(await ben.FindAsync("Own")));
    }

    private async Task<Attendee> InviteAsync(params (string, string?)[] more)
    {
        var ann = await host.NewAsync("Ann", confirms: true);
        await ann.InviteAsync("Lunch", _guest, more);
        return ann;
    }
}
