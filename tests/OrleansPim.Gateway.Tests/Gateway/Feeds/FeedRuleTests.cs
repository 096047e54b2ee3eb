using System.Text;
using Microsoft.Extensions.Options;
using OrleansPim.Contracts.Feeds;
using OrleansPim.Formats;
using OrleansPim.Formats.Feeds;
using OrleansPim.Gateway.Feeds;
using OrleansPim.Outbound.Network;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Gateway.Feeds;

/// <summary>Goal: what an address means, what a file holds, and when it is read again. Method: pure functions; nothing is connected to.</summary>
public sealed class FeedRuleTests
{
    [Theory]
    [InlineData(" webcal://school.example/a.ics ", "https://school.example/a.ics"), InlineData("WEBCALS://school.example/a.ics", "https://school.example/a.ics")]
    [InlineData("http://school.example/a.ics", "https://school.example/a.ics"), InlineData("school.example/a.ics", "https://school.example/a.ics")]
    [InlineData("file:///calendar.ics", null), InlineData("webcal://10.0.0.1/a.ics", null), InlineData("two words", null), InlineData("", null)]
    [InlineData("https://mia@club.example:p@ss w%rd@school.example/a.ics", "https://mia%40club.example:p%40ss%20w%25rd@school.example/a.ics")]
    [InlineData("webcal://SCHOOL\\mia:a%40b:c@school.example", "https://SCHOOL%5Cmia:a%40b%3Ac@school.example/")]
    [InlineData("https://school.example:8443/owa/mia@club.example/a.ics\u200B", "https://school.example:8443/owa/mia@club.example/a.ics")]
    [InlineData("https://mia@school.example:secret@10.0.0.1/a.ics", null), InlineData("https://mia:se/cret@school.example/a.ics", null)]
    public void Typed_address_means_https_on_the_public_internet(string typed, string? meant)
    {
        using var fetcher = new FeedFetcher(new OutboundGuard(Options.Create(new OutboundOptions())), TimeProvider.System);

        Assert.Equal(meant, fetcher.Understand(typed)?.AbsoluteUri);
    }

    [Theory]
    [InlineData("", null, false, 60), InlineData("X-PUBLISHED-TTL:PT1M", null, false, 60), InlineData("REFRESH-INTERVAL;VALUE=DURATION:PT6H", null, false, 360)]
    [InlineData("X-PUBLISHED-TTL:P1W", null, false, 1_440), InlineData("X-PUBLISHED-TTL:P1W", 15, false, 15), InlineData("", 10_080, true, 5)]
    public void Calendar_is_due_after_an_hour_or_what_it_or_the_person_says_and_soon_after_a_failure(string line, int? chosen, bool hasFailed, int minutes)
    {
        var start = DateTimeOffset.UnixEpoch;
        var file = Read($"{line}\r\n{Event("a", "Exams")}")!;
        var copy = new FeedCopy(MadeCalendar.After(null, file.Events, start), start, null, file.Interval, null, null);
        var state = new FeedState(copy, hasFailed ? FeedTrouble.Unreachable : null, start);
        var feed = new Feed { Id = Feed.Birthdays, IsOn = true, Properties = new Dictionary<string, string>(), Settings = new FeedSettings { Minutes = chosen }, AddedAt = start };

        Assert.False(OutsideCalendars.IsDue(state, feed, start.AddMinutes(minutes - 0.1)));
        Assert.True(OutsideCalendars.IsDue(state, feed, start.AddMinutes(minutes * 1.1)));
    }

    [Fact]
    public void Series_keeps_its_exception_and_events_of_one_start_and_title_stay_apart()
    {
        var file = Read(Event("s", "Choir", "RRULE:FREQ=WEEKLY\r\n") + Event("a", "Bins", "LOCATION:North\r\n") + Event("b", "Bins", "LOCATION:South\r\n")
            + Event("s", "Choir outside", "RECURRENCE-ID:20270308T090000Z\r\n") + Event("c", "Bins", "LOCATION:North\r\n"));

        Assert.Equal([2, 1, 1], file!.Events.Select(made => CalendarObject.Read(made.Body).Instances.Count()));
    }

    [Fact]
    public void One_malformed_event_is_left_out_and_a_file_of_mostly_such_is_refused()
    {
        const string Broken = "DTEND:soon\r\n";

        Assert.Single(Read(Event("a", "Exams") + Event("b", "Concert", Broken))!.Events);
        Assert.Throws<ContentFormatException>(() => Read(Event("a", "Exams") + Event("b", "Concert", Broken) + Event("c", "Trip", Broken)));
    }

    [Fact]
    public void File_with_too_many_events_is_refused() =>
        Assert.Null(Read(string.Concat(Enumerable.Range(0, OutsideFile.MaximumEvents + 1).Select(number => Event($"{number}", $"{number}")))));

    private static OutsideFile? Read(string inner) => OutsideFile.Read(Encoding.UTF8.GetBytes(Samples.Calendar(inner)), keepsReminders: false);

    private static string Event(string uid, string title, string more = "") => $"BEGIN:VEVENT\r\nUID:{uid}\r\nDTSTART:20270301T090000Z\r\nSUMMARY:{title}\r\n{more}END:VEVENT\r\n";
}
