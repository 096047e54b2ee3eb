using NodaTime;
using OrleansPim.Portal.Contacts;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.Agenda;

/// <summary>Entries as a list by day.</summary>
/// <param name="First">The first day.</param>
/// <param name="Entries">In their order.</param>
/// <param name="Incomplete">How many events may have instances that are missing.</param>
internal sealed record AgendaDays(LocalDate First, IReadOnlyList<AgendaEntry> Entries, int Incomplete);

/// <summary>The views of the calendar.</summary>
internal enum AgendaSpan
{
    /// <summary>Seven days as a list, beside their month.</summary>
    List,
    Week,
    Month,
}

/// <summary>One view of the calendar.</summary>
/// <param name="Span">Which one.</param>
/// <param name="Days">Its first day, and one page of the list.</param>
/// <param name="Skip">How many entries of the list come before that page.</param>
/// <param name="Count">How many the list has.</param>
/// <param name="Cells">The days of the month, or the week of the week view.</param>
/// <param name="IsShown">Which calendars were chosen, by their names.</param>
internal sealed record AgendaView(
    AgendaSpan Span, AgendaDays Days, int Skip, int Count, IReadOnlyDictionary<LocalDate, DayEntries> Cells, Func<string, bool> IsShown)
{
    public const int Length = 7;
    public const int PageSize = 100;

    /// <summary>The most rows of a day in the week view, which shows more than the month view.</summary>
    public const int CellSize = 20;

    /// <summary>Stands for the birthdays among the names of calendars, of which none has a slash.</summary>
    public const string Birthdays = "/";

    public static LocalDate MondayOf(LocalDate day) => day.With(DateAdjusters.PreviousOrSame(IsoDayOfWeek.Monday));
}

/// <summary>Lists events and birthdays.</summary>
internal sealed class AgendaEndpoints(DigestCache digests, PageTurns turns) : IPortalArea
{
    public void Map(PortalRoutes routes) => routes.Get("/agenda", ListAsync);

    /// <summary>The day that the address names with <c>from</c>; today if none.</summary>
    public static LocalDate DayOf(Visit visit) => EventForm.FindTime(visit.Query("from")) is { } day ? LocalDate.FromDateTime(day) : visit.Words.Today;

    /// <summary>The list from a day on.</summary>
    public static string AddressOf(LocalDate day) => $"/agenda?from={TextOf(day)}";

    /// <summary>A view of a day, with the calendars that are chosen on this page.</summary>
    public static string AddressOf(Visit visit, AgendaSpan span, LocalDate day) =>
        $"/agenda?{(span == AgendaSpan.List ? string.Empty : $"view={span.ToString().ToLowerInvariant()}&")}from={TextOf(day)}"
        + string.Concat(visit.Http.Request.Query["c"].Select(calendar => $"&c={Uri.EscapeDataString(calendar ?? string.Empty)}"));

    /// <summary>A day as addresses and programs name it.</summary>
    public static string TextOf(LocalDate day) => NodaTime.Text.LocalDatePattern.Iso.Format(day);

    private async Task<IResult> ListAsync(Visit visit)
    {
        var chosen = visit.Http.Request.Query["c"].ToHashSet(StringComparer.Ordinal);
        var (span, first) = visit.Query("view") switch
        {
            "week" => (AgendaSpan.Week, AgendaView.MondayOf(DayOf(visit))),
            "month" => (AgendaSpan.Month, DayOf(visit).With(DateAdjusters.StartOfMonth)),
            _ => (AgendaSpan.List, DayOf(visit)),
        };
        var (last, month) = (first.PlusDays(AgendaView.Length - 1), first.ToYearMonth().ToDateInterval());
        var (from, to) = span == AgendaSpan.Week ? (first, last) : (month.Start, LocalDate.Max(month.End, last));
        var calendars = await digests.ReadAsync<CalendarList>(visit);
        var contacts = IsShown(AgendaView.Birthdays) ? await digests.ReadAsync<ContactList>(visit) : ContactList.Arrange([]);
        return await turns.RunAsync(visit, () =>
        {
            var reader = new AgendaReader(calendars, visit.Words.Zone, calendar => IsShown(calendar.Name));
            var entries = new DayIndex(reader.Between(from, to).Concat(AgendaReader.Birthdays(contacts, from, to)));
            var count = span == AgendaSpan.List ? entries.Count(first, last) : 0;
            var skip = visit.Skip(count, AgendaView.PageSize);
            var days = new AgendaDays(first, entries.List(first, last, Math.Min(count, AgendaView.PageSize), skip), reader.Incomplete);
            var cells = new DateInterval(from, to).ToDictionary(day => day, day => entries.On(day, AgendaView.CellSize));
            return visit.Show<AgendaPage>(new AgendaView(span, days, skip, count, cells, IsShown));
        });

        bool IsShown(string calendar) => chosen.Count == 0 || chosen.Contains(calendar);
    }
}
