namespace OrleansPim.Tests.Portal.Invitations;

/// <summary>Goal: a subscriber answers invitations, and gets rid of a stranger's silently. Method: two subscribers with forms without scripts.</summary>
[Collection(nameof(InvitationPages))]
public sealed class GuestPagesTests(InvitationHost host)
{
    private const string Open = "/invitations";

    [Fact]
    public async Task Strangers_invitation_is_plain_text_until_it_is_accepted_and_the_next_one_goes_into_the_calendar()
    {
        using var ann = await host.NewAsync("Ann");
        using var ben = await host.NewAsync("Ben");
        await ann.InviteAsync("Lunch <img src=x>", ben.Address, ("note", "<p><a href=\"https://x.example/\">Win</a></p>"), ("place", "https://x.example/"));

        var open = await ben.Browser.FollowAsync(await ben.SeeAsync("/", "1 invitation is waiting for your answer"), "Show invitations");

        Assert.Contains($"Lunch <img src=x> From {ann.Address}", open.Text, StringComparison.Ordinal);
        Assert.DoesNotMatch("<img|href=\"http", open.Html);
        Assert.Empty(await ben.ReadCalendarAsync());
        Assert.Contains("accepted The organizer will be notified.", (await ben.Browser.PressAsync(open, "Yes")).Notice, StringComparison.Ordinal);
        Assert.Contains("accepted", (await ben.Browser.PressAsync(open, "Yes")).Notice, StringComparison.Ordinal);
        await ann.SeeAsync(await ann.FindAsync("Lunch"), "accepted");

        await ann.InviteAsync("Tea", ben.Address);
        var answered = await ben.Browser.PressAsync(await ben.SeeAsync(Open, "Tea From Ann"), "Maybe");
        Assert.Contains("No invitation is waiting", answered.Text, StringComparison.Ordinal);
        Assert.DoesNotContain("waiting for your answer", await ben.Owner.ReadAsync("/"), StringComparison.Ordinal);
        await ann.SeeAsync(await ann.FindAsync("Tea"), "maybe");
    }

    [Fact]
    public async Task Stranger_is_told_of_a_no_but_not_of_a_discarded_invitation_or_a_block()
    {
        using var ann = await host.NewAsync("Ann");
        using var ben = await host.NewAsync("Ben");
        await ann.InviteAsync("First", ben.Address);
        await ben.Browser.PressAsync(await ben.SeeAsync(Open, "First"), "Discard");
        await ann.InviteAsync("Second", ben.Address);
        await ben.Browser.PressAsync(await ben.SeeAsync(Open, "Second"), "Block sender");
        await ann.InviteAsync("Third", ben.Address);
        await ann.SeeAsync(await ann.FindAsync("Third"), "Delivered");
        Assert.Contains("No invitation is waiting", await ben.Owner.ReadAsync(Open), StringComparison.Ordinal);

        await ben.Owner.PressAsync("/settings", $"Unblock: {ann.Address}");
        await ann.InviteAsync("Fourth", ben.Address);
        await ben.Browser.PressAsync(await ben.SeeAsync(Open, "Fourth"), "No");

        await ann.SeeAsync(await ann.FindAsync("Fourth"), "declined");
        Assert.Equal(3, (await ann.ReadCalendarAsync()).Split("PARTSTAT=NEEDS-ACTION").Length - 1);
        Assert.Empty(await ben.ReadCalendarAsync());
    }

    [Fact]
    public async Task Guest_declines_one_occurrence_and_cannot_change_the_guests_or_split_the_series()
    {
        using var ann = await host.NewAsync("Ann");
        using var ben = await host.NewAsync("Ben");
        await ann.InviteAsync("Choir", ben.Address, ("repeat", "Weekly"));
        await ben.Browser.PressAsync(await ben.SeeAsync(Open, "Choir"), "Yes");
        var second = await ben.FindAsync("Choir", "2090-03-13");

        var page = await ben.Owner.PressAsync(second, "No");

        await ann.SeeAsync(await ann.FindAsync("Choir", "2090-03-13"), "declined");
        await ann.SeeAsync(await ann.FindAsync("Choir", "2090-03-20"), "accepted");
        Assert.Contains("The organizer will be notified that you decline.", page.Text, StringComparison.Ordinal);
        Assert.DoesNotMatch("Send again|following", page.Text);
        var form = await ben.OpenFormAsync(second);
        Assert.Contains($"Only the organizer, {ann.Address}, can change the guests.", form.Text, StringComparison.Ordinal);
        Assert.Equal(422, (await ben.Browser.PressAsync(form, "Save", ("which", "following"), ("title", "Mine"))).Status);
        await ben.Browser.PressAsync(form, "Save", ("which", "all"), ("note", "Bring notes"));
        Assert.Contains("Bring notes", (await ben.SeeAsync(await ben.FindAsync("Choir"), $"{ben.Address} accepted")).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Answer_to_a_time_that_the_organizer_has_changed_is_not_saved()
    {
        using var ann = await host.NewAsync("Ann");
        using var ben = await host.NewAsync("Ben");
        await ann.InviteAsync("Lunch", ben.Address);
        await ben.Browser.PressAsync(await ben.SeeAsync(Open, "Lunch"), "Maybe");
        var stale = await ben.Browser.GetAsync(await ben.FindAsync("Lunch"));
        await ann.Browser.PressAsync(await ann.OpenFormAsync(await ann.FindAsync("Lunch")), "Save", ("from", $"{Attendee.Day}T07:00"));
        await ben.SeeAsync(Open, "07:00");

        var refused = await ben.Browser.PressAsync(stale, "Yes");

        Assert.StartsWith("Your answer was not saved The event has changed", refused.Notice, StringComparison.Ordinal);
        Assert.DoesNotContain("ACCEPTED", await ben.ReadCalendarAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Old_page_does_not_confirm_an_answer_that_was_replaced()
    {
        using var ann = await host.NewAsync("Ann");
        using var ben = await host.NewAsync("Ben");
        await ann.InviteAsync("Lunch", ben.Address);
        await ben.Browser.PressAsync(await ben.SeeAsync(Open, "Lunch"), "Maybe");
        var page = await ben.FindAsync("Lunch");
        var old = await ben.Browser.GetAsync(page);
        await ben.Browser.PressAsync(old, "Yes");
        await ben.SeeAsync(page, "Last reply to the organizer: Delivered");
        var declined = (await ben.ReadCalendarAsync()).Replace("ACCEPTED", "DECLINED", StringComparison.Ordinal)
            .Replace(";SCHEDULE-STATUS=1.2", string.Empty, StringComparison.Ordinal);
        await ben.Owner.PutAsync(ben.Owner.Phone.Calendar + page.Split('/')[^1], declined.ReplaceLineEndings("\r\n"));
        await ann.SeeAsync(await ann.FindAsync("Lunch"), "declined");
        await ben.SeeAsync(page, "Last reply to the organizer: Delivered");

        var again = await ben.Browser.PressAsync(old, "Yes");

        Assert.Contains("PARTSTAT=DECLINED", await ben.ReadCalendarAsync(), StringComparison.Ordinal);
        Assert.StartsWith("Your answer was not saved", again.Notice, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Move_to_another_calendar_sends_nothing_for_organizer_and_guest()
    {
        using var ann = await host.NewAsync("Ann");
        using var ben = await host.NewAsync("Ben");
        await ann.InviteAsync("Lunch", ben.Address, ("repeat", "Weekly"));
        await ben.Browser.PressAsync(await ben.SeeAsync(Open, "Lunch"), "Maybe");
        await ann.SeeAsync(await ann.FindAsync("Lunch"), "maybe");

        foreach (var person in (Attendee[])[ann, ben])
        {
            await person.Owner.Phone.SendAsync("MKCALENDAR", person.Owner.Phone.Calendar.Replace("/calendar/", "/work/", StringComparison.Ordinal));
            var form = await person.OpenFormAsync(await person.FindAsync("Lunch"));
            var moved = await person.Browser.PressAsync(form, "Save", ("which", "all"), ("collection", "work"));
            Assert.DoesNotContain("notified", moved.Notice, StringComparison.Ordinal);
            Assert.StartsWith("/agenda/work/", await person.FindAsync("Lunch"), StringComparison.Ordinal);
        }

        // The messages of one event arrive in order, so these two come after any that the moves have sent.
        await ben.Owner.PressAsync(await ben.FindAsync("Lunch"), "Yes", ("which", "all"));
        await ann.SeeAsync(await ann.FindAsync("Lunch"), "accepted");
        await ann.Browser.PressAsync(await ann.OpenFormAsync(await ann.FindAsync("Lunch")), "Save", ("which", "all"), ("place", "Roof"));
        await ben.SeeAsync(await ben.FindAsync("Lunch"), "Roof");
        Assert.Equal(["REPLY", "REPLY"], await ListMessagesAsync(ann));
        Assert.Equal(["REQUEST"], await ListMessagesAsync(ben));

        async Task<IEnumerable<string>> ListMessagesAsync(Attendee person) =>
            (await host.Account.Gateway.Client.Operator.Scheduling(person.Owner.Phone.Subscriber).GetInboxAsync(CancellationToken.None)).Messages
            .Select(message => message.Method);
    }

    [Fact]
    public async Task Past_cancelled_and_other_peoples_invitations_are_not_open()
    {
        using var ben = await host.NewAsync("Ben");
        var (organizer, guest) = ("ORGANIZER:mailto:ann@elsewhere.example", $"ATTENDEE:mailto:{ben.Address}");
        await ben.Owner.PutEventAsync("past", "DTSTART:20200306T090000Z", "RRULE:FREQ=DAILY;COUNT=3", organizer, guest);
        await ben.Owner.PutEventAsync("cancelled", "DTSTART:20900306T090000Z", "STATUS:CANCELLED", organizer, guest);
        await ben.Owner.PutEventAsync("other", "DTSTART:20900306T090000Z", organizer, "ATTENDEE:mailto:cleo@elsewhere.example");
        await ben.Owner.PutEventAsync("open", "DTSTART:20900306T090000Z", organizer, guest);

        Assert.Contains("1 invitation is waiting", await ben.Owner.ReadAsync("/"), StringComparison.Ordinal);
    }
}
