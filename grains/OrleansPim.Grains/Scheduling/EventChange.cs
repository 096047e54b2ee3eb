using OrleansPim.Formats.Scheduling;
using OrleansPim.Grains.State;

namespace OrleansPim.Grains.Scheduling;

/// <summary>What a request does to one event that may have an organizer. All changes of one UID count as one, so a move sends nothing.</summary>
/// <param name="Uid">The event's UID.</param>
/// <param name="Before">The stored event; <see langword="null"/> for a new one.</param>
/// <param name="PutIndex">The position of the last put in the request; <see langword="null"/> if the event is deleted.</param>
/// <param name="Intent">The mark of the last change.</param>
internal sealed record EventChange(string Uid, CalendarEvent? Before, int? PutIndex, SchedulingIntent Intent)
{
    /// <summary>Whether a request has a marked change of a calendar.</summary>
    public static bool IsMarked(ChangeRequest request) => request.Changes?.Any(change => change is
        PutItem { Scheduling: not null, Component: CalendarEvent.Component } or DeleteItem { Scheduling: not null, Collection.Kind: CollectionKind.Calendar })
        ?? false;

    /// <summary>Finds the changes that may send a message, without reading any content. Pure.</summary>
    /// <param name="state">The state before the request.</param>
    /// <param name="request">A request that is valid in that state.</param>
    /// <param name="mayLoadBodies">Whether the subscriber is small enough to load the bodies for a deletion.</param>
    public static List<EventChange> Find(SubscriberState state, ChangeRequest request, bool mayLoadBodies)
    {
        var (found, deleted) = (new List<EventChange>(), new List<CalendarEvent>());
        for (var index = 0; index < request.Changes.Count; index++)
        {
            if (request.Changes[index] is PutItem { Scheduling: { } intent, Component: CalendarEvent.Component, Uid: { } uid } put)
            {
                found.RemoveAll(earlier => earlier.Uid == uid);
                var before = CalendarEvent.At(state, put.Collection, put.Name.Value);
                if (MayHaveOrganizer(put) || (before is not null && HadOrganizer(state, before)))
                    found.Add(new EventChange(uid, before?.Item.Uid == uid ? before : CalendarEvent.WithUid(state, uid).FirstOrDefault(), index, intent));
            }
            else if (request.Changes[index] is DeleteItem delete && CalendarEvent.At(state, delete.Collection, delete.Name.Value) is { } stored)
            {
                deleted.Add(stored);
                if (delete.Scheduling is { } mark && IsGone(state, request, stored.Item.Uid, deleted) && MayHaveOrganizer(state, stored, mayLoadBodies))
                    found.Add(new EventChange(stored.Item.Uid, stored, null, mark));
            }
        }

        return found;
    }

    /// <summary>Whether two results of <see cref="Find"/> for one request lead to the same plans.</summary>
    public static bool AreSame(List<EventChange> some, List<EventChange> others) => some.Count == others.Count
        && some.Zip(others).All(pair => (pair.First.Uid, pair.First.PutIndex) == (pair.Second.Uid, pair.Second.PutIndex)
            && CalendarEvent.AreSame(pair.First.Before, pair.Second.Before));

    /// <summary>Whether the request is, or continues, a mass deletion. A wiped phone must not cancel every meeting, because no undo recalls a mail.</summary>
    public static bool IsInMassDeletion(SubscriberState state, ChangeRequest request, DateTimeOffset time)
    {
        var earlier = state.Deletions.All
            .Where(window => window.Device == request.Device.Value && window.Key.Kind == (int)CollectionKind.Calendar)
            .Where(window => DeletionWindows.Covers(window, time.ToUnixTimeMilliseconds())).Sum(window => window.Items);
        return earlier + request.Changes.Count(change => change is DeleteItem) > MassDeletion.MinimumItems;
    }

    private static bool MayHaveOrganizer(PutItem put) => put.Body is { } body ? SchedulePlanner.MayHaveOrganizer(body) : !put.Scheduling!.LacksOrganizer;

    // A put without an organizer reads nothing more than it did without scheduling, so it sees only the flag and a body in memory.
    private static bool HadOrganizer(SubscriberState state, CalendarEvent stored) =>
        stored.Item.HasOrganizer || (!state.IsPartial && SchedulePlanner.MayHaveOrganizer(stored.Item.Body.Span));

    private static bool MayHaveOrganizer(SubscriberState state, CalendarEvent stored, bool mayLoadBodies) =>
        HadOrganizer(state, stored) || stored.Item.Content is not null || (state.IsPartial && mayLoadBodies);

    // Clients move an event to another calendar by storing a copy there, and then deleting the original.
    private static bool IsGone(SubscriberState state, ChangeRequest request, string uid, List<CalendarEvent> deleted) =>
        !request.Changes.Any(change => change is PutItem put && put.Uid == uid)
        && CalendarEvent.WithUid(state, uid).All(copy => deleted.Exists(one => CalendarEvent.AreSame(one, copy)));
}
