using System.Text.RegularExpressions;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Portal.Items;

/// <summary>Goal: people change one event of a series, the following ones or all, in the right zone. Method: a browser and a phone at a gateway.</summary>
[Collection(nameof(PortalTests))]
public sealed partial class SeriesPagesTests(GatewayHost host)
{
    private const string Third = "/agenda/calendar/a.ics/edit?at=20210316T190000";

    // Tuesdays in March 2021, at the end of which the clocks were put forward.
    internal static readonly string[] Choir =
    [
        $"DTSTART;TZID={Owner.Zone}:20210302T190000", $"DTEND;TZID={Owner.Zone}:20210302T210000",
        "RRULE:FREQ=WEEKLY;BYDAY=TU;COUNT=5", "SUMMARY:Choir", "X-OWN;a=b:kept",
    ];

    [Theory]
    [InlineData("one", "2 19:00, 9 19:00, 17 20:00, 23 19:00, 30 19:00")]
    [InlineData("following", "2 19:00, 9 19:00, 17 20:00, 24 20:00, 31 20:00")]
    [InlineData("all", "3 20:00, 10 20:00, 17 20:00, 24 20:00, 31 20:00")]
    public async Task This_one_or_all_of_a_series_are_moved_once_by_a_double_click_and_back_by_undo(string which, string march)
    {
        using var owner = await Owner.NewAsync(host);
        await owner.PutEventAsync("a", Choir);
        var form = await owner.Browser.GetAsync(Third);
        (string, string?)[] typed = [("which", which), ("from", "2021-03-17T20:00"), ("to", "2021-03-17T22:00")];

        await owner.Browser.PressAsync(form, "Save", typed);
        var page = await owner.Browser.PressAsync(form, "Save", typed);

        Assert.Equal(march, await MarchAsync(owner));
        await owner.Browser.PressAsync(page, "Undo");
        await AssertRestoredAsync(owner, isNewer: true);
    }

    [Theory]
    [InlineData("Delete this event (16 March)", "2 19:00, 9 19:00, 23 19:00, 30 19:00")]
    [InlineData("Delete this and following events", "2 19:00, 9 19:00")]
    [InlineData("Delete all events", "")]
    public async Task This_one_or_all_of_a_series_are_deleted(string button, string march)
    {
        using var owner = await Owner.NewAsync(host);
        await owner.PutEventAsync("a", Choir);

        var page = await owner.Browser.PressAsync(await owner.Browser.FollowAsync(await owner.Browser.GetAsync("/agenda?from=2021-03-15"), "Choir"), button);

        Assert.Equal(march, await MarchAsync(owner));
        await owner.Browser.PressAsync(page, "Undo");
        await AssertRestoredAsync(owner, isNewer: march.Length > 0);
    }

    [Theory]
    [InlineData("following", "Every week, Wednesday, 3 times. First event: Wednesday, 17 March 2021, 20:00.")]
    [InlineData("all", "Every week, Wednesday, 5 times. First event: Wednesday, 3 March 2021, 20:00.")]
    public async Task Series_is_changed_in_one_entry_and_the_answer_names_the_new_rule(string which, string rule)
    {
        using var owner = await Owner.NewAsync(host);
        await owner.PutEventAsync("a", Choir);
        var entries = await owner.CountEntriesAsync();

        var page = await owner.PressAsync(Third, "Save", ("which", which), ("from", "2021-03-17T20:00"), ("to", "2021-03-17T22:00"));

        Assert.Equal(($"“Choir” saved {rule} Undo", entries + 1), (page.Notice, await owner.CountEntriesAsync()));
    }

    [Fact]
    public async Task Rule_by_a_weekday_of_the_month_is_named()
    {
        using var owner = await Owner.NewAsync(host);
        await owner.PutEventAsync("a", Choir[0], "RRULE:FREQ=MONTHLY;BYDAY=1TU,-1FR", "SUMMARY:Choir");

        Assert.Contains("Every month, on the first Tuesday and on the last Friday", await owner.ReadAsync("/agenda/calendar/a.ics"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Series_is_not_split_at_its_first_instance_or_without_an_edit()
    {
        const string First = "/agenda/calendar/a.ics/edit?at=20210302T190000";
        using var owner = await Owner.NewAsync(host);
        await owner.PutEventAsync("a", Choir);

        Assert.DoesNotContain("the following", await owner.ReadAsync(First), StringComparison.Ordinal);
        Assert.Contains("cannot be split", (await owner.PressAsync(First, "Save", ("which", "following"), ("place", "Hall"))).Notice, StringComparison.Ordinal);
        Assert.Equal("No changes to “Choir”", (await owner.PressAsync(Third, "Save", ("which", "following"))).Notice);
        Assert.Equal([Owner.Calendar("VEVENT", "a", Choir)], await owner.ReadAllAsync(owner.Phone.Calendar));
    }

    [Fact]
    public async Task Split_of_a_series_that_a_phone_has_changed_meanwhile_keeps_both_edits()
    {
        using var owner = await Owner.NewAsync(host);
        await owner.PutEventAsync("a", Choir);
        var form = await owner.Browser.GetAsync(Third);
        await owner.PutEventAsync("a", [.. Choir, "LOCATION:Church"]);

        var conflict = await owner.Browser.PressAsync(form, "Save", ("which", "following"), ("from", "2021-03-16T20:00"));
        await owner.Browser.PressAsync(conflict, "Keep my version");

        Assert.Equal("2 19:00, 9 19:00, 16 20:00, 23 20:00, 30 20:00", await MarchAsync(owner));
        Assert.All(await owner.ReadAllAsync(owner.Phone.Calendar), body => Assert.Contains("LOCATION:Church", body, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Following_instances_go_to_another_calendar_and_the_earlier_ones_stay()
    {
        using var owner = await Owner.NewAsync(host);
        var work = $"/dav/calendars/{owner.Phone.Segment}/work/";
        await owner.Phone.SendAsync("MKCALENDAR", work);
        await owner.PutEventAsync("a", Choir);

        await owner.PressAsync(Third, "Save", ("which", "following"), ("collection", "work"));

        Assert.Contains("COUNT=3", Assert.Single(await owner.ReadAllAsync(work)), StringComparison.Ordinal);
        Assert.Contains("COUNT=2", Assert.Single(await owner.ReadAllAsync(owner.Phone.Calendar)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Series_in_UTC_is_shown_in_UTC_and_can_be_given_a_zone()
    {
        using var owner = await Owner.NewAsync(host);
        await owner.PutEventAsync("a", "DTSTART:20210302T150000Z", "DTEND:20210302T160000Z", "RRULE:FREQ=WEEKLY", "EXDATE:20210309T150000Z", "SUMMARY:Choir");
        var form = await owner.Browser.GetAsync("/agenda/calendar/a.ics/edit?at=20210316T150000");

        await owner.Browser.PressAsync(form, "Save", ("which", "all"), ("zone", Owner.Zone));

        Assert.Contains(("zone", "UTC"), form.Form("Save").Fields);
        Assert.Contains($"DTSTART;TZID={Owner.Zone}:20210302T150000", Assert.Single(await owner.ReadAllAsync(owner.Phone.Calendar)), StringComparison.Ordinal);
        Assert.Equal("2 15:00, 16 15:00, 23 15:00, 30 15:00", await MarchAsync(owner));
    }

    [Fact]
    public async Task First_series_asks_for_the_zone_and_the_profile_keeps_it()
    {
        var phone = await host.NewPhoneAsync();
        using var owner = new Owner(host, phone, await host.SignInAsync(phone));

        var asked = await owner.PressAsync("/agenda/new?from=2021-03-16", "Save", ("title", "Choir"), ("repeat", "Weekly"));
        await owner.Browser.PressAsync(asked, "Save", ("zone", Owner.Zone));

        Assert.Contains("Select a time zone", asked.Notice, StringComparison.Ordinal);
        Assert.Equal("16 09:00, 23 09:00, 30 09:00", await MarchAsync(owner));
        Assert.Equal(Owner.Zone, (await host.Client.Operator.Subscriber(phone.Subscriber).GetProfileAsync(TestContext.Current.CancellationToken)).TimeZone);
        Assert.DoesNotContain("Your time zone", await owner.ReadAsync("/agenda/new"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Zone_of_events_that_came_after_signing_in_is_proposed()
    {
        var phone = await host.NewPhoneAsync();
        using var owner = new Owner(host, phone, await host.SignInAsync(phone));
        await owner.PutEventAsync("a", Choir);

        Assert.Contains(("zone", Owner.Zone), (await owner.Browser.GetAsync("/agenda/new")).Form("Save").Fields);
    }

    [Fact]
    public async Task Conflict_about_the_time_of_a_series_shows_both_and_mine_is_the_time_that_was_typed()
    {
        using var owner = await Owner.NewAsync(host);
        await owner.PutEventAsync("a", Choir);
        var form = await owner.Browser.GetAsync(Third);
        await owner.PutEventAsync("a", [Choir[0].Replace("T19", "T18", StringComparison.Ordinal), .. Choir[1..]]);

        var conflict = await owner.Browser.PressAsync(form, "Save", ("which", "all"), ("from", "2021-03-16T20:00"));
        await owner.Browser.PressAsync(conflict, "Keep my version");

        Assert.Contains("Starts Tuesday, 2 March 2021, 20:00 Tuesday, 2 March 2021, 18:00", conflict.Text, StringComparison.Ordinal);
        Assert.Equal("2 20:00, 9 20:00, 16 20:00, 23 20:00, 30 20:00", await MarchAsync(owner));
    }

    [Theory]
    [InlineData("to", "2021-03-16T18:00", "The end is before the start")]
    [InlineData("from", "soon", "Enter a date and a time")]
    [InlineData("title", " ", "Enter a title")]
    [InlineData("zone", "Moon/Base", "Select a time zone")]
    [InlineData("guests", "a@example.org\r\nBo Berg", "“Bo Berg” is not an email address")]
    [InlineData("repeat", "Daily", "only be changed for all")]
    public async Task Wrong_field_is_named_and_all_that_was_typed_stays(string field, string value, string error)
    {
        using var owner = await Owner.NewAsync(host);
        await owner.PutEventAsync("a", Choir);

        var page = await owner.PressAsync(Third, "Save", (field, value), ("place", "Church"));

        Assert.Contains(error, page.Notice, StringComparison.Ordinal);
        Assert.Contains(("place", "Church"), page.Form("Save").Fields);
        Assert.Equal([Owner.Calendar("VEVENT", "a", Choir)], await owner.ReadAllAsync(owner.Phone.Calendar));
    }

    [Fact]
    public async Task Event_goes_to_another_calendar_in_one_change()
    {
        using var owner = await Owner.NewAsync(host);
        var work = $"/dav/calendars/{owner.Phone.Segment}/work/";
        await owner.Phone.SendAsync("MKCALENDAR", work);
        await owner.PutEventAsync("a", Choir);
        var form = await owner.Browser.GetAsync(Third);

        await owner.Browser.PressAsync(form, "Save", ("which", "all"), ("collection", "work"));
        var page = await owner.Browser.PressAsync(form, "Save", ("which", "all"), ("collection", "work"));

        Assert.Equal([Owner.Calendar("VEVENT", "a", Choir)], await owner.ReadAllAsync(work));
        Assert.Empty(await owner.ReadAllAsync(owner.Phone.Calendar));
        await owner.Browser.PressAsync(page, "Undo");
        Assert.Empty(await owner.ReadAllAsync(work));
        Assert.Single(await owner.ReadAllAsync(owner.Phone.Calendar));
    }

    [Theory]
    [InlineData("20210309", "delete", "2 19:00, 10 19:00, 16 19:00")]
    [InlineData("20210323", "delete", "2 19:00")]
    [InlineData("20210316", "delete", "2 19:00, 10 19:00")]
    [InlineData("20210309", "move", "2 19:00, 10 19:00, 16 19:00, 24 20:00, 30 20:00")]
    [InlineData("20210309", "repeat", "2 19:00, 10 19:00, 16 19:00, 24 19:00, 30 19:00")]
    public async Task The_following_events_are_those_that_are_shown_later(string opened, string action, string march)
    {
        using var owner = await Owner.NewAsync(host);
        await owner.PutEventAsync("a", Choir);
        await owner.PressAsync("/agenda/calendar/a.ics/edit?at=20210309T190000", "Save", ("from", "2021-03-24T19:00"), ("to", "2021-03-24T21:00"));
        await owner.PressAsync("/agenda/calendar/a.ics/edit?at=20210323T190000", "Save", ("from", "2021-03-10T19:00"), ("to", "2021-03-10T21:00"));
        var form = $"/agenda/calendar/a.ics/edit?at={opened}T190000";

        var page = await (action switch
        {
            "delete" => owner.PressAsync($"/agenda/calendar/a.ics?at={opened}T190000", "Delete this and following"),
            "move" => owner.PressAsync(form, "Save", ("which", "following"), ("from", "2021-03-24T20:00"), ("to", "2021-03-24T22:00")),
            _ => owner.PressAsync(form, "Save", ("which", "following"), ("repeat", "Daily")),
        });

        Assert.Equal((action == "repeat" ? 422 : 200, march), (page.Status, await MarchAsync(owner)));
        var left = march.Split(',').Length;
        if (action == "delete")
            Assert.Contains(left == 1 ? "Tuesday, once." : $"Tuesday, {left} times.", page.Notice, StringComparison.Ordinal);
    }

    /// <summary>A deleted series is restored byte for byte, and an edited one with a higher sequence than the edit's.</summary>
    private static async Task AssertRestoredAsync(Owner owner, bool isNewer)
    {
        var body = Assert.Single(await owner.ReadAllAsync(owner.Phone.Calendar));
        var stamp = body.Split("\r\n").FirstOrDefault(line => line.StartsWith("DTSTAMP:", StringComparison.Ordinal));
        Assert.Equal(Owner.Calendar("VEVENT", "a", isNewer ? [.. Choir, "SEQUENCE:2", stamp!] : Choir), body);
    }

    private static async Task<string> MarchAsync(Owner owner)
    {
        var weeks = await Task.WhenAll(Enumerable.Range(0, 5).Select(week => owner.ReadAsync($"/agenda?from=2021-03-{1 + (7 * week):00}")));
        return string.Join(", ", Entry().Matches(string.Concat(weeks)).Select(entry => $"{entry.Groups[1]} {entry.Groups[2]}"));
    }

    [GeneratedRegex(@"(\d+) March 2021 (\d\d:\d\d) Choir")]
    private static partial Regex Entry();
}
