using NodaTime;
using OrleansPim.Portal.Calendars;
using OrleansPim.Portal.Contacts;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.Agenda;

/// <summary>Shows events and birthdays in one of the views of the calendar.</summary>
internal sealed class AgendaEndpoints(DigestCache digests, PageTurns turns) : IPortalArea
{
    public void Map(PortalRoutes routes) => routes.Get("/agenda", ShowAsync);

    /// <summary>The day that the address names with <c>from</c>; today if none.</summary>
    public static LocalDate DayOf(Visit visit) => EventForm.FindTime(visit.Query("from")) is { } day ? LocalDate.FromDateTime(day) : visit.Words.Today;

    /// <summary>The slot in which the address asks for a new event: by <see cref="StartOn"/>, if it names only a day.</summary>
    public static (DateTime Start, bool IsWholeDay) SlotOf(Visit visit, DateTimeZone zone)
    {
        var (now, isWholeDay) = (Instant.FromDateTimeOffset(visit.Words.Now).InZone(zone).ToDateTimeUnspecified(), visit.Query("day").Length > 0);
        var named = EventForm.FindTime(visit.Query("from"));
        var day = (named ?? now).Date;
        return (
            named is { } start && visit.Query("from").Length > EventForm.DayFormat.Length ? start : isWholeDay ? day + EventForm.Morning : StartOn(day, now),
            isWholeDay);
    }

    /// <summary>The morning of a day, or the next full hour if today's morning has begun.</summary>
    public static DateTime StartOn(DateTime day, DateTime now) =>
        day == now.Date && now.TimeOfDay >= EventForm.Morning ? day.AddHours(now.Hour + 1) : day + EventForm.Morning;

    /// <summary>A day in the view that this browser showed last.</summary>
    public static string AddressOf(Visit visit, LocalDate day) => AddressOf(AgendaChoice.Read(visit).Span, day);

    /// <summary>A day in a view.</summary>
    public static string AddressOf(AgendaSpan span, LocalDate day) =>
        span == AgendaSpan.List ? $"/agenda?from={TextOf(day)}" : $"/agenda?view={TextOf(span)}&from={TextOf(day)}";

    /// <summary>A day as addresses and programs name it.</summary>
    public static string TextOf(LocalDate day) => NodaTime.Text.LocalDatePattern.Iso.Format(day);

    /// <summary>A view as addresses name it.</summary>
    public static string TextOf(AgendaSpan span) => span.ToString().ToLowerInvariant();

    private async Task<IResult> ShowAsync(Visit visit)
    {
        var (choice, day, words) = (AgendaChoice.Update(visit), DayOf(visit), visit.Words);
        var calendars = await digests.ReadAsync<CalendarList>(visit);
        var contacts = choice.IsShown(AgendaChoice.Birthdays) ? await digests.ReadAsync<ContactList>(visit) : ContactList.Arrange([]);
        return await turns.RunAsync(visit, () =>
        {
            var hidden = visit.AllCollections.Select(collection => collection.Id).Where(id => !choice.IsShown(id.Name)).ToHashSet();
            var reader = new AgendaReader(calendars, words.Zone, calendar => !hidden.Contains(calendar));
            var days = AgendaView.DaysOf(choice.Span, day, words.Format);
            var entries = new DayIndex(reader.Between(days.Start, days.End).Concat(AgendaReader.Birthdays(contacts, days.Start, days.End)));
            return visit.Show<AgendaPage>(new AgendaView(choice, day, days, entries, reader.Incomplete));
        });
    }
}
