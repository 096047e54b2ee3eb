using OrleansPim.Client.Sharing;
using OrleansPim.Portal.Agenda;
using OrleansPim.Portal.Contacts;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Items;
using OrleansPim.Portal.Photos;

namespace OrleansPim.Portal.Today;

/// <summary>The first few of everything that is near.</summary>
/// <param name="Days">The events of today and the next two days.</param>
/// <param name="MoreEvents">How many of them are not listed.</param>
/// <param name="Tasks">Those that are due within a week, or late.</param>
/// <param name="Birthdays">Those of the next two weeks.</param>
/// <param name="Photos">The newest.</param>
/// <param name="Invitations">Shares that wait for an answer.</param>
internal sealed record TodayView(
    AgendaDays Days,
    int MoreEvents,
    IReadOnlyList<TaskDigest> Tasks,
    IReadOnlyList<AgendaEntry> Birthdays,
    IReadOnlyList<PhotoDigest> Photos,
    IReadOnlyList<ReceivedShare> Invitations);

/// <summary>The first page.</summary>
internal sealed class TodayEndpoints(DigestCache digests) : IPortalArea
{
    private const int EventDays = 3, TaskDays = 7, BirthdayDays = 14;
    private const int MaximumEvents = 30, MaximumRows = 5, MaximumPhotos = 4;

    public void Map(PortalRoutes routes) => routes.Get("/", ShowAsync);

    private async Task<IResult> ShowAsync(Visit visit)
    {
        var (readCalendars, readContacts, readPhotos) = (digests.ReadAsync<CalendarList>(visit), digests.ReadAsync<ContactList>(visit), digests.ReadAsync<PhotoList>(visit));
        var readInvitations = visit.ListSharesAsync(link => link.State == ShareState.Invited);
        await Task.WhenAll(readCalendars, readContacts, readPhotos, readInvitations);
        var (calendars, contacts, photos) = (await readCalendars, await readContacts, await readPhotos);
        var (today, zone) = (visit.Words.Today, visit.Words.Zone);
        var reader = new AgendaReader(calendars, zone, _ => true);
        var (lastEvent, lastBirthday) = (today.PlusDays(EventDays - 1), today.PlusDays(BirthdayDays - 1));
        var events = AgendaReader.ByDay(reader.Between(today, lastEvent), today, lastEvent);
        return visit.Show<TodayPage>(new TodayView(
            new AgendaDays(today, [.. events.Take(MaximumEvents)], reader.Incomplete),
            Math.Max(0, events.Count - MaximumEvents),
            [.. calendars.OpenTasks(zone).Take(MaximumRows).Where(task => task.Due?.In(zone).Date < today.PlusDays(TaskDays))],
            [.. AgendaReader.ByDay(AgendaReader.Birthdays(contacts, today, lastBirthday), today, lastBirthday).Take(MaximumRows)],
            [.. photos.All.Where(photo => photo.IsPicture).Take(MaximumPhotos)],
            await readInvitations));
    }
}
