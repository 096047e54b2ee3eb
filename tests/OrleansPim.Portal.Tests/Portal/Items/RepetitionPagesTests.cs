using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Portal.Items;

/// <summary>Goal: the form reaches each part of the contract of series edits, and says what it did or why not. Method: a browser and a phone.</summary>
[Collection(nameof(PortalTests))]
public sealed class RepetitionPagesTests(GatewayHost host)
{
    private const string Edit = "/agenda/calendar/a.ics/edit", Zone = $"TZID={Owner.Zone}";

    // A Wednesday, the second of its month.
    private const string Start = $"DTSTART;{Zone}:20210310T120000";

    [Fact]
    public async Task Clearing_a_weekday_of_a_fortnightly_series_keeps_the_other_dates_and_reports_a_removed_exception()
    {
        using var owner = await NewAsync("RRULE:FREQ=WEEKLY;INTERVAL=2;BYDAY=MO,WE", $"EXDATE;{Zone}:20210324T120000,20210405T120000");

        var page = await owner.PressAsync(Edit, "Save", ("on-Wednesday", null));

        await AssertStoredAsync(owner, $"DTSTART;{Zone}:20210322T120000", $"EXDATE;{Zone}:20210405T120000");
        Assert.Contains("1 changed or deleted occurrence is no longer part of the series", page.Notice, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("RRULE:FREQ=WEEKLY;UNTIL=20210311T000000Z", "Weekly", "has no dates")]
    [InlineData("RRULE:RSCALE=HEBREW;FREQ=YEARLY", "Daily", "cannot edit")]
    public async Task Refused_repetition_leaves_a_task_untouched(string rule, string repeat, string reason)
    {
        using var owner = await Owner.NewAsync(host);
        await owner.PutTaskAsync("a", "SUMMARY:Bins", Start, $"DUE;{Zone}:20210310T120000", rule, $"EXDATE;{Zone}:20220310T120000");
        var before = await owner.ReadAllAsync(owner.Phone.Tasks);

        var page = await owner.PressAsync("/tasks/tasks/a.ics", "Save", ("repeat", repeat), ("on-Wednesday", null), ("on-Friday", "on"));

        Assert.Contains(reason, page.Notice, StringComparison.Ordinal);
        Assert.Equal(before, await owner.ReadAllAsync(owner.Phone.Tasks));
    }

    [Theory, InlineData("/agenda/new"), InlineData("/tasks")]
    public async Task New_item_whose_repetition_has_no_dates_is_refused(string address)
    {
        using var owner = await Owner.NewAsync(host);
        var isTask = address == "/tasks";

        // The list's short form leads to the whole form when it has an error.
        var form = isTask ? await owner.PressAsync(address, "Add") : await owner.Browser.GetAsync(address);
        (string, string?)[] times = isTask ? [("due", "2021-03-10")] : [("from", "2021-03-10T12:00"), ("to", "2021-03-10T13:00")];
        var page = await owner.Browser.PressAsync(
            form, "Save", [("title", "Bins"), .. times, ("repeat", "Weekly"), ("on-Friday", "on"), ("until", "2021-03-11")]);

        Assert.Contains("has no dates", page.Notice, StringComparison.Ordinal);
        Assert.Empty(await owner.ReadAllAsync(isTask ? owner.Phone.Tasks : owner.Phone.Calendar));
    }

    [Fact]
    public async Task New_repetition_of_a_task_reports_a_removed_exception()
    {
        using var owner = await Owner.NewAsync(host);
        await owner.PutTaskAsync(
            "a", "SUMMARY:Bins", Start, $"DUE;{Zone}:20210310T120000", "RRULE:FREQ=WEEKLY", "END:VTODO",
            "BEGIN:VTODO", "UID:a", $"RECURRENCE-ID;{Zone}:20210317T120000", $"DUE;{Zone}:20210317T120000", "DESCRIPTION:Glass too");

        var page = await owner.PressAsync("/tasks/tasks/a.ics", "Save", ("repeat", "Monthly"));

        Assert.Contains("1 changed or deleted occurrence is no longer part of the series", page.Notice, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("on-Thursday", $"DTSTART;{Zone}:20210311T120000", $"EXDATE;{Zone}:20210325T120000")]
    [InlineData("on-Monday", $"DTSTART;{Zone}:20210315T120000", $"EXDATE;{Zone}:20210322T120000")]
    public async Task Deleted_instance_follows_to_the_new_weekday(string box, string start, string deleted)
    {
        using var owner = await NewAsync("RRULE:FREQ=WEEKLY", $"EXDATE;{Zone}:20210324T120000");

        await owner.PressAsync(Edit, "Save", ("on-Wednesday", null), (box, "on"));

        await AssertStoredAsync(owner, start, deleted);
    }

    [Fact]
    public async Task New_date_with_one_new_weekday_leaves_the_other_weekday_alone()
    {
        using var owner = await NewAsync("RRULE:FREQ=WEEKLY;INTERVAL=2;BYDAY=WE,FR", $"EXDATE;{Zone}:20210324T120000,20210326T120000");

        await owner.PressAsync(
            $"{Edit}?at=20210312T120000", "Save", ("which", "all"), ("from", "2021-03-13T12:00"), ("on-Friday", null), ("on-Saturday", "on"));

        await AssertStoredAsync(owner, Start, "RRULE:FREQ=WEEKLY;INTERVAL=2;BYDAY=WE,SA", $"EXDATE;{Zone}:20210324T120000,20210327T120000");
    }

    [Theory, InlineData("repeat", "Weekly", "FREQ=WEEKLY;COUNT=3"), InlineData("times", "5", "FREQ=DAILY;COUNT=2")]
    public async Task Number_of_times_counts_both_parts_of_a_split(string field, string value, string rule)
    {
        using var owner = await NewAsync("RRULE:FREQ=DAILY;COUNT=6");

        await owner.PressAsync($"{Edit}?at=20210313T120000", "Save", ("which", "following"), (field, value));

        var rules = (await owner.ReadAllAsync(owner.Phone.Calendar)).Select(body => body.Split("RRULE:")[^1].Split('\r')[0]);
        Assert.Equivalent(new[] { "FREQ=DAILY;COUNT=3", rule }, rules, strict: true);
    }

    [Theory]
    [InlineData("", "FREQ=MONTHLY", "Months with fewer than 31 days are skipped")]
    [InlineData("-1", "FREQ=MONTHLY;BYMONTHDAY=-1", "Undo")]
    [InlineData("-1SU", "FREQ=MONTHLY;BYDAY=-1SU", "Undo")]
    public async Task Monthly_event_on_the_31st_warns_unless_a_day_of_every_month_is_chosen(string day, string rule, string notice)
    {
        using var owner = await Owner.NewAsync(host);

        var page = await owner.PressAsync("/agenda/new?from=2021-01-31", "Save", ("title", "Rent"), ("repeat", "Monthly"), ("monthly", day));

        await AssertStoredAsync(owner, $"DTSTART;{Zone}:20210131T090000", $"RRULE:{rule}");
        Assert.Contains(notice, page.Notice, StringComparison.Ordinal);
        Assert.Equal(day.Length == 0, page.Notice!.Contains("skipped", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Second_Wednesday_becomes_the_second_Thursday_with_its_exceptions()
    {
        using var owner = await NewAsync("RRULE:FREQ=MONTHLY;BYDAY=2WE", $"EXDATE;{Zone}:20210414T120000");

        var page = await owner.PressAsync($"{Edit}?at=20210512T120000", "Save", ("which", "all"), ("from", "2021-05-13T14:00"), ("monthly", "2TH"));

        await AssertStoredAsync(owner, $"DTSTART;{Zone}:20210311T140000", "RRULE:FREQ=MONTHLY;BYDAY=2TH", $"EXDATE;{Zone}:20210408T140000");
        Assert.Contains("Every month, on the second Thursday", page.Notice, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("RRULE:FREQ=MONTHLY;BYDAY=2WE", "all", "from", "2021-04-15T12:00", "on the second Wednesday) does not allow moving all")]
    [InlineData("RRULE:FREQ=WEEKLY\r\nRRULE:FREQ=MONTHLY", "all", "repeat", "Daily", "rules that this form cannot edit")]
    [InlineData("RRULE:FREQ=DAILY\r\nEXRULE:FREQ=WEEKLY;BYDAY=SU", "all", "from", "2021-04-15T12:00", "rules that this form cannot edit")]
    [InlineData("RRULE:FREQ=WEEKLY;COUNT=9", "following", "times", "5", "Enter more than 5")]
    [InlineData("RRULE:FREQ=MONTHLY;BYDAY=2WE;UNTIL=20210415T000000Z", "following", "monthly", "-1", "has no dates")]
    public async Task Edit_that_the_series_does_not_allow_changes_nothing_and_says_why(string rule, string which, string field, string value, string why)
    {
        using var owner = await NewAsync(rule);
        var stored = await owner.ReadAllAsync(owner.Phone.Calendar);

        var page = await owner.PressAsync($"{Edit}?at=20210414T120000", "Save", ("which", which), (field, value));

        Assert.Contains(why, page.Notice, StringComparison.Ordinal);
        Assert.Equal(stored, await owner.ReadAllAsync(owner.Phone.Calendar));
    }

    [Fact]
    public async Task Reminder_follows_a_change_to_all_day_and_back()
    {
        using var owner = await NewAsync("BEGIN:VALARM", "TRIGGER:-P1D", "END:VALARM");

        await owner.PressAsync(Edit, "Save", ("day", "on"), ("from", "2021-03-10"), ("to", "2021-03-10"), ("remind1", "0"));
        await AssertStoredAsync(owner, "TRIGGER:-PT900M", "TRIGGER:PT540M");
        await owner.PressAsync(Edit, "Save", ("day", null), ("from", "2021-03-10T11:00"));

        await AssertStoredAsync(owner, "TRIGGER:-PT1560M", "TRIGGER:-PT120M");
    }

    [Theory, InlineData(0), InlineData(20_000)]
    public async Task Each_undo_and_redo_is_one_entry_that_raises_the_sequence(int noteLength)
    {
        using var owner = await NewAsync("RRULE:FREQ=WEEKLY", $"X-NOTE:{new string('x', noteLength)}");
        var first = await owner.PressAsync($"{Edit}?at=20210317T120000", "Save", ("from", "2021-03-18T12:00"));
        var second = await owner.PressAsync(Edit, "Save", ("from", "2021-03-10T15:00"));
        var entries = await owner.CountEntriesAsync();

        await owner.Browser.PressAsync(second, "Undo");
        await AssertStoredAsync(owner, Start, "SEQUENCE:3");
        await owner.Browser.PressAsync(first, "Undo");
        var undone = await owner.Browser.PressAsync(first, "Undo");
        Assert.DoesNotContain("RECURRENCE-ID", await AssertStoredAsync(owner, Start, "SEQUENCE:4"), StringComparison.Ordinal);
        await owner.Browser.PressAsync(undone, "Undo");

        await AssertStoredAsync(owner, $"DTSTART;{Zone}:20210318T120000", "SEQUENCE:5");
        Assert.Equal(entries + 3, await owner.CountEntriesAsync());
    }

    private async Task<Owner> NewAsync(params string[] lines)
    {
        var owner = await Owner.NewAsync(host);
        await owner.PutEventAsync("a", [Start, "DURATION:PT1H", "SUMMARY:Piano", .. lines]);
        return owner;
    }

    private static async Task<string> AssertStoredAsync(Owner owner, params string[] lines)
    {
        var body = Assert.Single(await owner.ReadAllAsync(owner.Phone.Calendar));
        Assert.All(lines, line => Assert.Contains($"\r\n{line}\r\n", body, StringComparison.Ordinal));
        return body;
    }
}
