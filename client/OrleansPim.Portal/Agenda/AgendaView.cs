using NodaTime;
using OrleansPim.Pages;

namespace OrleansPim.Portal.Agenda;

/// <summary>One view of the calendar, with its entries arranged.</summary>
internal sealed class AgendaView
{
    /// <summary>The most rows of a page of the list.</summary>
    public const int PageSize = 100;

    private const int MonthLanes = 4, WeekLanes = 4, DayLanes = 6, MaximumDots = 3;
    private const int WeekColumns = 6, DayColumns = 12;

    /// <summary>The most events on the time axis of one page.</summary>
    private const int MaximumBlocks = 420;

    /// <param name="choice">The view and its calendars.</param>
    /// <param name="day">The chosen day.</param>
    /// <param name="days">The result of <see cref="DaysOf"/>.</param>
    /// <param name="entries">The entries of these days.</param>
    /// <param name="incomplete">How many events may have instances that are missing.</param>
    public AgendaView(AgendaChoice choice, LocalDate day, DateInterval days, DayIndex entries, int incomplete)
    {
        (Choice, Day, Days, Entries, Incomplete) = (choice, day, days, entries, incomplete);
        if (Span == AgendaSpan.List)
        {
            Dots = days.ToDictionary(one => one, one => entries.On(one, MaximumDots));
        }
        else if (Span == AgendaSpan.Month)
        {
            // An overnight event of less than a day is shown on its first day only.
            Rows = [.. days.Chunk(NodaConstants.DaysPerWeek).Select(week => BarRow.Of(
                new(week[0], week[^1]), entries.Touching(week[0], week[^1]).Where(entry => entry.IsBar || entry.Start.Date >= week[0]), MonthLanes))];
        }
        else
        {
            var (lanes, columns) = Span == AgendaSpan.Day ? (DayLanes, DayColumns) : (WeekLanes, WeekColumns);
            Rows = [BarRow.Of(days, entries.Touching(days.Start, days.End).Where(entry => entry.IsBar), lanes)];
            Columns = [.. days.Select(one => DayColumn.Of(one, entries.Touching(one, one).Where(entry => !entry.IsBar), columns, MaximumBlocks / days.Length))];
        }
    }

    public AgendaChoice Choice { get; }

    public AgendaSpan Span => Choice.Span;

    public LocalDate Day { get; }

    public DateInterval Days { get; }

    public DayIndex Entries { get; }

    public int Incomplete { get; }

    /// <summary>The last day of the list.</summary>
    public LocalDate LastListed => LastListedFrom(Day);

    /// <summary>The entries that the small month beside the list shows as dots, by day.</summary>
    public IReadOnlyDictionary<LocalDate, DayEntries> Dots { get; } = new Dictionary<LocalDate, DayEntries>();

    /// <summary>The weeks of the month, or the one row above the time axis.</summary>
    public IReadOnlyList<BarRow> Rows { get; } = [];

    /// <summary>The days on the time axis.</summary>
    public IReadOnlyList<DayColumn> Columns { get; } = [];

    /// <summary>The days whose entries a view needs.</summary>
    public static DateInterval DaysOf(AgendaSpan span, LocalDate day, RegionalFormat format) => span switch
    {
        AgendaSpan.Day => new(day, day),
        AgendaSpan.Week => format.WeekOf(day),
        AgendaSpan.Month => new(format.WeekOf(day.With(DateAdjusters.StartOfMonth)).Start, format.WeekOf(day.With(DateAdjusters.EndOfMonth)).End),
        _ => DaysOf(AgendaSpan.Month, day, format).Union(new(day, LastListedFrom(day)))!,
    };

    /// <summary>The chosen day of a later or earlier page.</summary>
    public LocalDate Turn(int pages) => Span switch
    {
        AgendaSpan.Day => Day.PlusDays(pages),
        AgendaSpan.Month => Day.With(DateAdjusters.StartOfMonth).PlusMonths(pages),
        _ => Day.PlusWeeks(pages),
    };

    private static LocalDate LastListedFrom(LocalDate day) => day.PlusDays(NodaConstants.DaysPerWeek - 1);
}

/// <summary>The views of the calendar.</summary>
internal enum AgendaSpan
{
    Day,
    Week,
    Month,

    /// <summary>Seven days as a list, beside their month.</summary>
    List,
}

/// <summary>Entries as a list by day.</summary>
/// <param name="First">The first day.</param>
/// <param name="Entries">In their order.</param>
/// <param name="Incomplete">How many events may have instances that are missing.</param>
internal sealed record AgendaDays(LocalDate First, IReadOnlyList<AgendaEntry> Entries, int Incomplete);
