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

/// <summary>A week as a list, beside its month.</summary>
/// <param name="Days">One page of the week.</param>
/// <param name="Skip">How many entries of the week come before it.</param>
/// <param name="Count">How many the week has.</param>
/// <param name="Month">All entries that touch the month.</param>
/// <param name="IsShown">Which calendars were chosen, by their names.</param>
internal sealed record AgendaView(AgendaDays Days, int Skip, int Count, IReadOnlyList<AgendaEntry> Month, Func<string, bool> IsShown)
{
    public const int Length = 7;
    public const int PageSize = 100;

    /// <summary>Stands for the birthdays among the names of calendars, of which none has a slash.</summary>
    public const string Birthdays = "/";
}

/// <summary>Lists events and birthdays.</summary>
internal sealed class AgendaEndpoints(DigestCache digests) : IPortalArea
{
    public void Map(PortalRoutes routes) => routes.Get("/agenda", ListAsync);

    /// <summary>The day that the address names with <c>from</c>; today if none.</summary>
    public static LocalDate DayOf(Visit visit) => EventForm.FindTime(visit.Query("from")) is { } day ? LocalDate.FromDateTime(day) : visit.Words.Today;

    /// <summary>The list from a day on.</summary>
    public static string AddressOf(LocalDate day) => $"/agenda?from={TextOf(day)}";

    /// <summary>A day as addresses and programs name it.</summary>
    public static string TextOf(LocalDate day) => NodaTime.Text.LocalDatePattern.Iso.Format(day);

    private async Task<IResult> ListAsync(Visit visit)
    {
        var chosen = visit.Http.Request.Query["c"].ToHashSet(StringComparer.Ordinal);
        var (first, last) = (DayOf(visit), DayOf(visit).PlusDays(AgendaView.Length - 1));
        var month = first.ToYearMonth().ToDateInterval();
        var reader = new AgendaReader(await digests.ReadAsync<CalendarList>(visit), visit.Words.Zone, calendar => IsShown(calendar.Name));
        var entries = reader.Between(month.Start, LocalDate.Max(month.End, last));
        if (IsShown(AgendaView.Birthdays))
            entries.AddRange(AgendaReader.Birthdays(await digests.ReadAsync<ContactList>(visit), month.Start, LocalDate.Max(month.End, last)));
        var week = AgendaReader.ByDay(entries, first, last);
        var skip = visit.Skip(week.Count, AgendaView.PageSize);
        var days = new AgendaDays(first, [.. week.Skip(skip).Take(AgendaView.PageSize)], reader.Incomplete);
        return visit.Show<AgendaPage>(new AgendaView(days, skip, week.Count, entries, IsShown));

        bool IsShown(string calendar) => chosen.Count == 0 || chosen.Contains(calendar);
    }
}
