using NodaTime;
using OrleansPim.Formats.Rfc5545ICalendar;
using OrleansPim.Formats.Search;
using OrleansPim.Portal.Agenda;
using OrleansPim.Portal.Calendars;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.Search;

/// <summary>The groups of search results, in their order.</summary>
internal enum SearchGroup
{
    Open,
    Upcoming,
    Past,
    Done,
}

/// <summary>A task or an event that was found.</summary>
/// <param name="Group">Where it is listed.</param>
/// <param name="Item">The task, the event or the series.</param>
/// <param name="Instance">The next instance of an event, or else its last; <see langword="null"/> for a task.</param>
internal readonly record struct SearchHit(SearchGroup Group, ItemDigest Item, EventInstance? Instance);

/// <summary>One page of search results.</summary>
/// <param name="Hits">The results on this page.</param>
/// <param name="Skip">The number of results on earlier pages.</param>
/// <param name="Count">How many there are.</param>
/// <param name="Unreadable">How many events and tasks could not be searched.</param>
internal sealed record SearchView(IReadOnlyList<SearchHit> Hits, int Skip, int Count, int Unreadable)
{
    public const int PageSize = 50;
}

/// <summary>Searches events and tasks. The digests of a read-only share hold only what its recipient may read, so no private events.</summary>
internal sealed class SearchEndpoints(DigestCache digests, PageTurns turns) : IPortalArea
{
    public void Map(PortalRoutes routes) => routes.Get("/agenda/search", SearchAsync);

    private static List<SearchHit> Find(CalendarList calendars, SearchQuery query, LocalDate day, DateTimeZone zone)
    {
        var (today, budget) = (DayStart.Of(day, zone), new StepBudget(StepBudget.ForRequest));
        var events = new List<SearchHit>();
        foreach (var single in calendars.Events.Where(single => single.Text.Matches(query)))
            Add(single, single.Instance);
        foreach (var series in calendars.Series)
        {
            if (series.Search(query, zone, today, budget) is { } instance)
                Add(series, instance);
        }

        return
        [
            .. calendars.OpenTasks(zone).Where(task => task.Text.Matches(query)).Select(task => new SearchHit(SearchGroup.Open, task, null)),
            .. SameEvents.Once(events, hit => (hit.Item, hit.Instance!)).OrderBy(hit => today.RankOf(hit.Instance!)).ThenBy(hit => hit.Item.Name),
            .. calendars.DoneTasks().Where(task => task.Text.Matches(query)).Select(task => new SearchHit(SearchGroup.Done, task, null)),
        ];

        void Add(ItemDigest item, EventInstance instance) =>
            events.Add(new SearchHit(today.Precedes(instance) ? SearchGroup.Upcoming : SearchGroup.Past, item, instance));
    }

    private async Task<IResult> SearchAsync(Visit visit)
    {
        var calendars = await digests.ReadAsync<CalendarList>(visit);
        return await turns.RunAsync(visit, () => Show(visit, calendars, new SearchQuery(visit.Query("q"))));
    }

    private static IResult Show(Visit visit, CalendarList calendars, SearchQuery query)
    {
        var hits = query.Words.Length == 0 ? [] : Find(calendars, query, visit.Words.Today, visit.Words.Zone);
        var skip = visit.Skip(hits.Count, SearchView.PageSize);
        var unreadable = calendars.Unlisted.Count(item => item.Component is "VEVENT" or "VTODO");
        return visit.Show<SearchPage>(new SearchView([.. hits.Skip(skip).Take(SearchView.PageSize)], skip, hits.Count, unreadable));
    }
}
