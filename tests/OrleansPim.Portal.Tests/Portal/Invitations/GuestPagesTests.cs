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
