using System.Text;
using Microsoft.Extensions.DependencyInjection;
using NodaTime;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Items;
using OrleansPim.Formats.Rfc5545ICalendar;
using OrleansPim.Gateway.Requests.Limits;
using OrleansPim.Portal.Agenda;
using OrleansPim.Portal.Calendars;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Portal.Items;

/// <summary>Goal: a page costs a bounded amount, and says what it left out. Method: costly calendars, at a gateway with the limits of a small heap.</summary>
public sealed class PageLimitTests : IAsyncLifetime
{
    private const int CellSize = 20;

    private static readonly LocalDate First = new(2021, 4, 1), Last = new(2021, 4, 30);

    private GatewayHost _host = null!;

    private GatewayLimits Limits => _host.Services.GetRequiredService<GatewayLimits>();

    public async ValueTask InitializeAsync() => _host = await SlowClient.StartHostAsync();

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Fact]
    public void Month_of_1000_dense_and_long_series_is_built_within_the_budget_and_counts_the_series_that_it_left_out()
    {
        var list = CalendarList.Arrange(Enumerable.Range(0, 1_000).Select(_ => Digest("DURATION:P30D", "RRULE:FREQ=HOURLY;INTERVAL=10")));
        var (reader, before) = (new AgendaReader(list, DateTimeZone.Utc, _ => true), GC.GetAllocatedBytesForCurrentThread());

        var entries = reader.Between(First, Last);
        var index = new DayIndex(entries);
        var cells = new DateInterval(First, Last).Select(day => index.On(day, CellSize)).ToList();
        var week = new DateInterval(First, First.PlusDays(6));
        var row = BarRow.Of(week, index.Touching(week.Start, week.End), lanes: 4);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 40_000_000);
        Assert.InRange(entries.Count, 1, AgendaReader.MaximumEntries);
        Assert.InRange(reader.Incomplete, 1_000 - entries.DistinctBy(entry => entry.Item, ReferenceEqualityComparer.Instance).Count(), 1_000);
        Assert.All(cells, cell => Assert.Equal((CellSize, true), (cell.First.Count, cell.Count > 1_000)));
        Assert.Equal(cells[0].Count, row.Omitted[0] + row.Bars.Count(bar => bar.First == 0));
    }

    [Theory, InlineData("WEEKLY", true), InlineData("DAILY", true), InlineData("HOURLY;INTERVAL=6", false)]
    public void Series_remembers_a_month_only_within_the_size_that_it_is_charged(string frequency, bool isCached)
    {
        var series = Digest($"RRULE:FREQ={frequency}");

        var month = series.In(DateTimeZone.Utc, First.ToYearMonth(), new StepBudget(StepBudget.ForRequest));

        Assert.Equal((isCached, isCached), (month.IsCached, month.Size <= series.Size));
    }

    [Fact]
    public void Series_keeps_neither_attachments_nor_long_texts()
    {
        var text = new string('A', 3_000_000);

        var series = Digest("RRULE:FREQ=WEEKLY", "EXDATE:20210405T100000Z", $"ATTACH;VALUE=BINARY:{text}", $"DESCRIPTION:{text}", $"LOCATION:{text}");

        Assert.InRange(series.Size, 0, 20_000);
        var days = new AgendaReader(CalendarList.Arrange([series]), DateTimeZone.Utc, _ => true).Between(First, Last);
        Assert.Equal([(12, "Choir", 'A'), (19, "Choir", 'A'), (26, "Choir", 'A')], days.Select(day => (day.Day.Day, day.Title, day.Instance!.Place[0])));
    }

    [Fact]
    public async Task List_stops_growing_says_so_and_recovers_when_data_is_deleted()
    {
        using var owner = await Owner.NewAsync(_host);
        var calendars = $"/dav/calendars/{owner.Phone.Segment}";
        await owner.Phone.SendAsync("MKCALENDAR", $"{calendars}/0/");
        for (var number = 0; number < 100; number++)
            await owner.PutAsync($"{calendars}/0/{number}.ics", Owner.Calendar("VEVENT", $"{number}", "DTSTART:20210301T100000Z", "RRULE:FREQ=DAILY;COUNT=2"));
        var copies = (int)(Limits.ListBytes / (100 * 20_000)) + 2;
        for (var copy = 1; copy < copies; copy++)
            (await owner.Phone.SendAsync("COPY", $"{calendars}/0/", (string?)null, ("Destination", $"{calendars}/{copy}/"))).EnsureSuccess();

        Assert.Contains("events cannot be shown here in full", await owner.ReadAsync("/agenda?from=2021-03-01"), StringComparison.Ordinal);
        for (var copy = 0; copy < copies - 1; copy++)
            (await owner.Phone.SendAsync("DELETE", $"{calendars}/{copy}/")).EnsureSuccess();

        var page = await owner.ReadAsync("/agenda?from=2021-03-01");
        Assert.Equal((false, true), (page.Contains("cannot be shown", StringComparison.Ordinal), page.Contains("100 events", StringComparison.Ordinal)));
    }

    [Theory, InlineData("/"), InlineData("/agenda"), InlineData("/agenda/search?q=a")]
    public async Task Waiting_pages_use_up_only_the_share_of_their_subscriber(string address)
    {
        using var ann = await Owner.NewAsync(_host);
        using var bob = await Owner.NewAsync(_host);
        using var waiting = Limits.Pages.Reserve(LimitHolder.Of(ann.Phone.Subscriber), Limits.Pages.Share);

        Assert.Equal((429, 200), ((await ann.Browser.GetAsync(address)).Status, (await bob.Browser.GetAsync(address)).Status));
    }

    private static SeriesDigest Digest(params string[] lines)
    {
        var body = Encoding.UTF8.GetBytes(Owner.Calendar("VEVENT", "a", ["DTSTART:20210301T100000Z", "SUMMARY:Choir", .. lines]));
        var item = new ItemInfo
        {
            Collection = CollectionId.Calendar,
            Name = new ItemName("a.ics"),
            ETag = new ETag(new string('0', ETag.Length)),
            ContentType = "text/calendar",
            Length = body.Length,
            Sequence = 1,
            CreatedAt = DateTimeOffset.UnixEpoch,
            ModifiedAt = DateTimeOffset.UnixEpoch,
        };
        return Assert.IsType<SeriesDigest>(CalendarList.Digest(item, body));
    }
}
