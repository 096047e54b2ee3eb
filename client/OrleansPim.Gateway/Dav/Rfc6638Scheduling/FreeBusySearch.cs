using OrleansPim.Formats.Rfc5545ICalendar;
using OrleansPim.Formats.Scheduling;
using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Dav.Rfc4791CalDav;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.Dav.Rfc6638Scheduling;

/// <summary>Finds the busy time of one request's attendees, one after another, within limits on time, bytes and recurrence steps.</summary>
/// <remarks>A partial result would be taken for free time, so any failure or limit yields <see cref="FreeBusyResult.Unavailable"/>.</remarks>
internal sealed class FreeBusySearch(PimClient client, DavCall call, FreeBusyRequest request, TimeProvider time)
{
    /// <summary>The most bytes of calendar items that are read for a request. One attendee may use half.</summary>
    private const int MaximumBytes = 128 * 1024 * 1024;

    /// <summary>The time after which no further attendee is started.</summary>
    private static readonly TimeSpan RequestTime = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan AttendeeTime = TimeSpan.FromSeconds(10);

    private readonly long _started = time.GetTimestamp();
    private readonly StepBudget _steps = new(StepBudget.ForRequest);
    private readonly StepBudget _bytes = new(MaximumBytes);

    public async Task<FreeBusyResult> FindAsync(Guest attendee)
    {
        if (!attendee.IsValid)
            return FreeBusyResult.Unknown;
        if (time.GetElapsedTime(_started) > RequestTime)
            return FreeBusyResult.Unavailable;
        using var timeout = new CancellationTokenSource(AttendeeTime, time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(call.Cancellation, timeout.Token);
        try
        {
            if (await client.SchedulingOf(call.Subscriber).FindByAddressAsync(attendee.Key, stop.Token) is not { } id)
                return FreeBusyResult.Unknown;

            // The service reads the events, and reveals only the busy time that the person shares.
            var person = new DavCall(call.Http, call.Path, client.Operator.Subscriber(id), call.Device) { Cancellation = stop.Token };
            var info = await person.Subscriber.GetInfoAsync(ReadConsistency.Bounded, stop.Token);
            return FindVisible(info, call.Subscriber.Id) is { } visible ? await ReadAsync(person, info, visible, attendee) : FreeBusyResult.Unknown;
        }
        catch (Exception exception) when (exception is PimException or HttpRefusal or OperationCanceledException && !call.Cancellation.IsCancellationRequested)
        {
            return FreeBusyResult.Unavailable;
        }
    }

    /// <summary>The collections whose busy time the asker may know; <see langword="null"/> if the person reveals nothing.</summary>
    private static IEnumerable<CollectionInfo>? FindVisible(SubscriberInfo person, SubscriberId asker)
    {
        if (person.DeletedAt is not null)
            return null;
        if (person.Id == asker || person.Scheduling is { SharesBusyTime: true })
            return person.Collections;

        // Only the person's own grants count. Otherwise anybody could gain access by sharing something with the person.
        var shared = person.Shares?.Grants
            .Where(grant => grant.With == asker && grant is { State: ShareState.Accepted, Standing: ShareStanding.Open })
            .Select(grant => grant.Collection).Where(id => id.Kind == CollectionKind.Calendar).ToHashSet();
        return shared is { Count: > 0 } ? person.Collections.Where(calendar => shared.Contains(calendar.Id)) : null;
    }

    private async Task<FreeBusyResult> ReadAsync(DavCall person, SubscriberInfo info, IEnumerable<CollectionInfo> visible, Guest attendee)
    {
        var (steps, bytes) = (new StepBudget(StepBudget.ForRequest / 2, _steps), new StepBudget(MaximumBytes / 2, _bytes));
        var busy = new BusyTime(request.Range, steps) { Person = new CalendarUser(attendee.Key, string.Empty, info.Id.Value) };
        var home = (info.Profile?.TimeZone is { } zone ? DatabaseClock.Find(zone) : null) ?? DatabaseClock.Utc;
        foreach (var calendar in visible.Where(SchedulingProperties.CountsAsBusy).Where(HasEvents))
        {
            await busy.AddAsync(person, calendar.Id, FloatingClock.Of(calendar, steps) ?? home, bytes);
            if (busy.IsIncomplete || busy.HasUnreadableEvents)
                return FreeBusyResult.Unavailable;
        }

        return new FreeBusyResult("2.0;Success", busy.ToReply(time.GetUtcNow().UtcDateTime, request.Uid, request.Organizer, attendee.Line.Value.Trim()));
    }

    private static bool HasEvents(CollectionInfo calendar) =>
        calendar.ItemCount > 0 && (calendar.Components.Count == 0 || calendar.Components.Contains("VEVENT"));
}

/// <summary>The response for one attendee.</summary>
/// <param name="Status">The <c>REQUEST-STATUS</c> (RFC 5546 section 3.6).</param>
/// <param name="Reply">The busy time as iCalendar text, only with a status of success.</param>
internal sealed record FreeBusyResult(string Status, string? Reply = null)
{
    /// <summary>The same for an address that nobody has and for a person who does not share the busy time.</summary>
    public static FreeBusyResult Unknown { get; } = new("3.7;Invalid calendar user");

    public static FreeBusyResult Unavailable { get; } = new("5.1;Service unavailable");
}
