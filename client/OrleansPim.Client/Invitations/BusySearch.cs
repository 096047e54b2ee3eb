using OrleansPim.Client.Queries;
using OrleansPim.Formats.Rfc5545ICalendar;
using OrleansPim.Formats.Scheduling;

namespace OrleansPim.Client.Invitations;

/// <summary>Answers one free/busy request, person by person, within limits on time, bytes and recurrence steps.</summary>
/// <remarks>A partial result would be taken for free time, so any failure or limit yields <see cref="BusyStatus.Unavailable"/>.</remarks>
internal sealed class BusySearch(SubscriberClient asker, TimeRange range, IReadMemory? memory, TimeProvider time)
{
    /// <summary>The most bytes of calendar items that are read for a request. One person may use half.</summary>
    private const int MaximumBytes = 128 * 1024 * 1024;

    /// <summary>The time after which no further person is started.</summary>
    private static readonly TimeSpan RequestTime = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan PersonTime = TimeSpan.FromSeconds(10);

    private readonly long _started = time.GetTimestamp();
    private readonly StepBudget _steps = new(StepBudget.ForRequest);
    private readonly StepBudget _bytes = new(MaximumBytes);

    /// <summary>Adds the events of one calendar. The budget of bytes is <see langword="null"/> for no limit.</summary>
    /// <returns>Whether the calendar exists.</returns>
    public static async Task<bool> AddAsync(
        BusyTime busy, SubscriberClient subscriber, CollectionId calendar, ILocalClock floating, StepBudget? bytes, IReadMemory? memory,
        CancellationToken cancellationToken)
    {
        var scan = new CollectionScan(subscriber, calendar, withBodies: true, memory, cancellationToken);
        var first = await scan.FirstAsync().ConfigureAwait(false);
        for (var page = first; page is not null && !busy.IsOver; page = await scan.NextAsync(page).ConfigureAwait(false))
        {
            foreach (var item in page.Items)
            {
                if (bytes?.TrySpend((int)item.Info.Length) == false)
                    busy.Stop();
                if (item.Info.Component == "VEVENT" && !busy.IsOver)
                    busy.TryAdd(await ContentReader.ReadAllAsync(subscriber, item, cancellationToken).ConfigureAwait(false), floating);
            }
        }

        return first is not null;
    }

    /// <param name="address">A normalized e-mail address; <see langword="null"/> if the requested one is invalid.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>The status, and the busy time if the status is <see cref="BusyStatus.Known"/>.</returns>
    public async Task<(BusyStatus Status, BusyTime? Busy)> FindAsync(string? address, CancellationToken cancellationToken)
    {
        if (address is null)
            return (BusyStatus.Unknown, null);
        if (time.GetElapsedTime(_started) > RequestTime)
            return (BusyStatus.Unavailable, null);
        using var timeout = new CancellationTokenSource(PersonTime, time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
        try
        {
            return await asker.Scheduling.FindByAddressAsync(address, stop.Token).ConfigureAwait(false) is { } id
                ? await ReadAsync(id, address, stop.Token).ConfigureAwait(false)
                : (BusyStatus.Unknown, null);
        }
        catch (Exception exception) when (exception is PimException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            return (BusyStatus.Unavailable, null);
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

    private static bool HasEvents(CollectionInfo calendar) =>
        calendar.ItemCount > 0 && (calendar.Components.Count == 0 || calendar.Components.Contains("VEVENT"));

    private async Task<(BusyStatus, BusyTime?)> ReadAsync(SubscriberId id, string address, CancellationToken cancellationToken)
    {
        // The service reads the events, of which the asker learns only the times.
        var person = asker.AsService(id);
        var info = await person.GetInfoAsync(ReadConsistency.Bounded, cancellationToken).ConfigureAwait(false);
        if (FindVisible(info, asker.Id) is not { } visible)
            return (BusyStatus.Unknown, null);
        var (steps, bytes) = (new StepBudget(StepBudget.ForRequest / 2, _steps), new StepBudget(MaximumBytes / 2, _bytes));
        var busy = new BusyTime(range, steps) { Person = info.Scheduling?.ToUser(info.Id) ?? new CalendarUser(address, string.Empty, info.Id.Value) };
        foreach (var calendar in visible.Where(CalendarProperties.CountsAsBusy).Where(HasEvents))
        {
            var floating = CalendarProperties.ClockOf(calendar, info.Profile, steps);
            var exists = await AddAsync(busy, person, calendar.Id, floating, bytes, memory, cancellationToken).ConfigureAwait(false);
            if (!exists || busy.IsIncomplete || busy.HasUnreadableEvents)
                return (BusyStatus.Unavailable, null);
        }

        return (BusyStatus.Known, busy);
    }
}
