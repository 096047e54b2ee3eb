namespace OrleansPim.Tests.Gateway.EndToEnd;

/// <summary>Goal: an account of ten times the usual size gets complete answers. Method: the queries of a whole gateway, with its usual limits.</summary>
[Trait("Category", "Slow")]
public sealed class JsonLargeAccountTests(GatewayHost host) : IClassFixture<GatewayHost>
{
    // As Outlook writes a zone that it has no name for, so that only its rules can place a time.
    private const string Zone = "BEGIN:VTIMEZONE\r\nTZID:Customized Time Zone\r\n"
        + "BEGIN:STANDARD\r\nDTSTART:16010101T030000\r\nTZOFFSETFROM:+0200\r\nTZOFFSETTO:+0100\r\nRRULE:FREQ=YEARLY;BYDAY=-1SU;BYMONTH=10\r\nEND:STANDARD\r\n"
        + "BEGIN:DAYLIGHT\r\nDTSTART:16010101T020000\r\nTZOFFSETFROM:+0100\r\nTZOFFSETTO:+0200\r\nRRULE:FREQ=YEARLY;BYDAY=-1SU;BYMONTH=3\r\nEND:DAYLIGHT\r\n"
        + "END:VTIMEZONE\r\n";

    [Fact]
    public async Task A_day_and_a_word_are_found_among_10000_events_with_their_own_time_zone()
    {
        var phone = await host.NewPhoneAsync();
        foreach (var batch in Enumerable.Range(0, 10_000).Select(PutEvent).Chunk(100))
            (await phone.BatchAsync(batch)).Ok();

        var day = await phone.ReadJsonAsync("occurrences?collection=calendar&start=2026-07-01T00:00:00Z&end=2026-07-02T00:00:00Z");
        var found = await phone.ReadJsonAsync("search?kind=calendar&collection=calendar&words=e9999");

        Assert.Empty(day.All("incomplete"));
        Assert.Equal(Enumerable.Range(0, 10_000).Count(IsOnFirstOfJuly), day.All("occurrences").Count);
        Assert.All(day.All("occurrences"), one => Assert.StartsWith("2026-07-01T07:00:00", $"{one["start"]}", StringComparison.Ordinal));
        Assert.Equal("e9999.ics", $"{found.All("items").Single()["name"]}");
    }

    private static DateOnly DayOf(int index) => new DateOnly(2017, 1, 1).AddDays(index % 3_650);

    private static bool IsWeekly(int index) => index % 10 == 0;

    private static bool IsOnFirstOfJuly(int index) =>
        new DateOnly(2026, 7, 1).DayNumber - DayOf(index).DayNumber is var days && (days == 0 || (IsWeekly(index) && days > 0 && days % 7 == 0));

    private static object PutEvent(int index)
    {
        var (day, rule) = (FormattableString.Invariant($"{DayOf(index):yyyyMMdd}"), IsWeekly(index) ? "RRULE:FREQ=WEEKLY\r\n" : string.Empty);
        var body = $"BEGIN:VCALENDAR\r\nVERSION:2.0\r\nPRODID:test\r\n{Zone}BEGIN:VEVENT\r\nUID:e{index}\r\nDTSTAMP:20260101T000000Z\r\nSUMMARY:e{index}\r\n"
            + $"DTSTART;TZID=Customized Time Zone:{day}T090000\r\nDTEND;TZID=Customized Time Zone:{day}T100000\r\n{rule}END:VEVENT\r\nEND:VCALENDAR\r\n";
        return new { op = "put", kind = "calendar", collection = "calendar", name = $"e{index}.ics", body };
    }
}
