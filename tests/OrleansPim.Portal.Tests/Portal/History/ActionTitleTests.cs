using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Portal.Items;

namespace OrleansPim.Tests.Portal.History;

/// <summary>Goal: a history row says what was done, and never hides one change behind another. Method: a phone edits items; their owner reads /history.</summary>
[Collection(nameof(PortalTests))]
public sealed class ActionTitleTests(GatewayHost host)
{
    private const string Monday = "DTSTART:20270104T090000Z|DTEND:20270104T100000Z", Tuesday = "DTSTART:20270105T090000Z|DTEND:20270105T100000Z";
    private const string Piano = "SUMMARY:Piano|DTSTART:20410104T140000Z|RRULE:FREQ=WEEKLY";
    private const string Second = "END:VEVENT|BEGIN:VEVENT|UID:s|SUMMARY:Piano|RECURRENCE-ID:20410111T140000Z";

    [Theory]
    [InlineData("VCARD", "TEL:1", "TEL:2", "Sam has a new number")]
    [InlineData("VCARD", "TEL:1", "TEL:1|item1.TEL:2|item1.X-ABLabel:Boat", "Sam has a new number")]
    [InlineData("VCARD", "TEL:1|TEL:2", "TEL:2", "A number of Sam was removed")]
    [InlineData("VCARD", "TEL;TYPE=HOME:1", "TEL;TYPE=WORK:1", "Sam was changed")]
    [InlineData("VCARD", "TEL:1", "TEL:1|EMAIL:s@example.org", "Sam has a new email address")]
    [InlineData("VCARD", "ADR:;;Old Lane 4;;;;", "ADR:;;New Street 8;;;;", "Sam has a new address")]
    [InlineData("VCARD", "TEL:1|EMAIL:s@example.org", "TEL:2", "Sam was changed")]
    [InlineData("VCARD", "TEL:1|NOTE:Alto", "TEL:1", "Sam was changed")]
    [InlineData("VCARD", "TEL:1|CATEGORIES:Choir", "TEL:1", "The groups of Sam were changed")]
    [InlineData("VEVENT", Monday, $"{Monday}|CLASS:PRIVATE", "Sam is now private")]
    [InlineData("VEVENT", Monday, Tuesday, "Sam was moved from 4 January")]
    [InlineData("VEVENT", Monday, "DTSTART:20270104T110000Z|DTEND:20270104T120000Z", "was moved from 10:00 to 12:00")]
    [InlineData("VEVENT", Monday, $"{Tuesday}|LOCATION:Hall", "Sam was changed")]
    [InlineData("VEVENT", Monday, "DTSTART:20270104T090000Z|DTEND:20270104T110000Z", "The end time of Sam was changed")]
    [InlineData("VEVENT", Monday, $"{Monday}|STATUS:CANCELLED", "Sam was cancelled")]
    [InlineData("VEVENT", Monday, $"{Monday}|LOCATION:Hall", "Sam has a new location")]
    [InlineData("VTODO", "STATUS:NEEDS-ACTION", "STATUS:COMPLETED", "Sam was completed")]
    [InlineData("VTODO", "STATUS:COMPLETED", "STATUS:NEEDS-ACTION", "Sam was marked as not completed")]
    [InlineData("VTODO", "STATUS:NEEDS-ACTION", "DUE;VALUE=DATE:20270104", "A due date was added to Sam")]
    [InlineData("VTODO", "DUE;VALUE=DATE:20270104", "STATUS:NEEDS-ACTION", "The due date of Sam was removed")]
    public async Task Edit_is_named_by_what_it_did(string kind, string before, string after, string title)
    {
        using var owner = await Owner.NewAsync(host);
        foreach (var lines in (string[][])[before.Split('|'), after.Split('|')])
        {
            await (kind == "VCARD" ? owner.PutCardAsync("s", ["FN:Sam", .. lines])
                : kind == "VEVENT" ? owner.PutEventAsync("s", ["SUMMARY:Sam", .. lines])
                : owner.PutTaskAsync("s", ["SUMMARY:Sam", .. lines]));
        }

        Assert.Contains(title, (await owner.Browser.GetAsync("/history")).Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", $"{Second}|DTSTART:20410111T160000Z", "Piano on 11 January 2041 was moved from 15:00 to 17:00 .* 2041, 15:00 .* 2041, 17:00")]
    [InlineData($"{Second}|DTSTART:20410111T150000Z", $"{Second}|DTSTART:20410111T160000Z", "Piano on 11 January 2041 was moved from 16:00 to 17:00")]
    [InlineData($"{Second}|DTSTART:20410111T160000Z", "", "Piano on 11 January 2041 was moved from 17:00 to 15:00")]
    [InlineData("", $"{Second}|DTSTART:20410112T140000Z", "Piano was moved from 11 January 2041 to 12 January 2041")]
    [InlineData("LOCATION:Home", $"LOCATION:Home|{Second}|DTSTART:20410111T140000Z|LOCATION:Hall", "Piano on 11 January 2041 was changed .* Home Hall")]
    [InlineData("", "EXDATE:20410111T140000Z", "Piano on 11 January 2041 was deleted .* 2041, 15:00")]
    [InlineData("", $"EXDATE:20410118T140000Z|{Second}|DTSTART:20410111T160000Z", "Piano was changed .*11 January 2041, 15:00 .*18 January 2041, 15:00")]
    public async Task Edit_of_an_occurrence_names_its_day_and_shows_the_old_value(string before, string after, string pattern)
    {
        using var owner = await Owner.NewAsync(host);
        foreach (var lines in (string[])[before, after])
            await owner.PutEventAsync("s", $"{Piano}|{lines}".Split('|', StringSplitOptions.RemoveEmptyEntries));

        Assert.Matches(pattern, await owner.ReadAsync("/history"));
    }

    [Fact]
    public async Task Edit_of_this_and_following_events_names_the_event_and_shows_the_old_value()
    {
        using var owner = await Owner.NewAsync(host);
        await owner.PutEventAsync("s", $"{Piano}|LOCATION:Home".Split('|'));

        await owner.PressAsync("/agenda/calendar/s.ics/edit?at=20410118T140000", "Save", ("which", "following"), ("place", "Hall"));

        Assert.Matches("Piano was changed from 18 January 2041 onwards .* Home Hall", await owner.ReadAsync("/history"));
    }

    [Fact]
    public async Task Undo_of_a_moved_occurrence_names_the_event()
    {
        using var owner = await Owner.NewAsync(host);
        await owner.PutEventAsync("s", Piano.Split('|'));
        await owner.PutEventAsync("s", $"{Piano}|{Second}|DTSTART:20410111T160000Z".Split('|'));

        Assert.StartsWith("Change to “Piano” undone", (await owner.PressAsync("/history", "Undo this change")).Notice, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Merge_is_not_called_a_deletion()
    {
        using var owner = await Owner.NewAsync(host);
        await owner.PutCardAsync("a", "FN:Erik Sand", "TEL:070-174 06 58");
        await owner.PutCardAsync("b", "FN:Erik Sand", "TEL:070-174 06 58");
        await owner.PressAsync("/contacts/same", "Merge");

        Assert.Contains("Merged two contacts for Erik Sand", (await owner.Browser.GetAsync("/history")).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Going_back_names_what_it_removed_as_well_as_what_it_restored()
    {
        using var owner = await Owner.NewAsync(host);
        await owner.PutCardAsync("a", "FN:Erik Sand");
        var sequence = (await host.Client.Operator.Subscriber(owner.Phone.Subscriber).GetStandingAsync(TestContext.Current.CancellationToken)).Sequence;
        Assert.Equal(204, (await owner.Phone.SendAsync("DELETE", owner.Phone.Contacts + "a.vcf")).Code);
        await owner.PutTaskAsync("t", "SUMMARY:Milk");
        await owner.PressAsync($"/history/before/{sequence + 1}", "Restore");

        Assert.Matches(
            "Earlier state restored: (1 contact restored; 1 task removed|1 task removed; 1 contact restored)",
            (await owner.Browser.GetAsync("/history")).Text);
    }
}
