using Google.Protobuf;
using OrleansPim.Grains.Items;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Scheduling;

/// <summary>What a request does to one event that may have an organizer. All changes of one UID count as one, so a move sends nothing.</summary>
/// <param name="Uid">The event's UID.</param>
/// <param name="Before">The stored event; <see langword="null"/> for a new one.</param>
/// <param name="Index">The position of the deciding change in the request: the last put that remains, or else the last deletion.</param>
/// <param name="Returns">Whether a new event is one whose deletion has sent messages, so that everybody must be notified again.</param>
internal sealed record EventChange(string Uid, CalendarEvent? Before, int Index, bool Returns)
{
    /// <summary>Whether the change sends nothing, and only keeps the replies that have arrived under its schedule tag.</summary>
    public bool OnlyMerges { get; private init; }

    /// <summary>Whether a share's recipient makes the change, and the owner has the UID in another calendar. It then sends nothing for the owner.</summary>
    public bool IsOutsideShare { get; private init; }

    /// <summary>Whether the owner deletes an event of which a member keeps a copy. That cancels the owner's meeting, but declines no invitation.</summary>
    public bool LeavesMembersCopy { get; private init; }

    /// <summary>The job that still holds the messages of this new event's deletion, if any.</summary>
    public ByteString? HeldDeletion { get; private init; }

    /// <summary>Whether a request is a single change from the web portal, which has told the user that guests will be notified.</summary>
    public static bool IsClick(ChangeRequest request) => request is { Changes.Count: 1 } && request.Device.SignedInWith() is not null;

    /// <summary>Whether a request deletes a scheduled event without a message, as part of a mass deletion that cannot be held.</summary>
    public static bool IsCutOff(SubscriberState state, ChangeRequest request, DateTimeOffset time) => request.Changes.Any(change =>
        change is DeleteItem { Scheduling: not null } delete && CalendarEvent.At(state, delete.Collection, delete.Name.Value) is { Item.HasOrganizer: true }
        && IsInMassDeletion(state, request, delete.Collection, time));

    /// <summary>Whether a request has a put that relies on a schedule tag.</summary>
    public static bool HasScheduleTag(ChangeRequest request) =>
        request.Changes?.Any(change => change is PutItem { Scheduling.IfScheduleTagMatch: not null }) ?? false;

    /// <summary>Finds the puts whose sender has not seen the stored replies. They keep them even where nothing is scheduled any more.</summary>
    public static IEnumerable<EventChange> FindMerges(SubscriberState state, ChangeRequest request)
    {
        for (var index = 0; index < request.Changes.Count; index++)
        {
            if (request.Changes[index] is PutItem { Scheduling.IfScheduleTagMatch: { } tag } put
                && CalendarEvent.At(state, put.Collection, put.Name.Value) is { Item.HasOrganizer: true } stored && stored.Tag.ToETag() != tag)
            {
                yield return new EventChange(stored.Item.Uid, stored, index, Returns: false) { OnlyMerges = true };
            }
        }
    }

    /// <summary>Whether a request has a <em>marked</em> calendar change: one with a scheduling intent. No other change sends messages.</summary>
    public static bool IsMarked(ChangeRequest request) => request.Changes?.Any(change => change is
        PutItem { Scheduling: not null, Component: CalendarEvent.Component } or DeleteItem { Scheduling: not null, Collection.Kind: CollectionKind.Calendar })
        ?? false;

    /// <summary>Finds the changes that may send a message, without reading any content. Pure.</summary>
    /// <param name="state">The state before the request.</param>
    /// <param name="request">A request that is valid in that state.</param>
    /// <param name="mayLoadBodies">Whether the subscriber is small enough to load the bodies for an event that scheduling never stored.</param>
    /// <param name="time">The time of the request.</param>
    /// <param name="holds">Whether the messages of deletions are held, so that the subscriber is asked before a mass deletion sends any.</param>
    public static List<EventChange> Find(SubscriberState state, ChangeRequest request, bool mayLoadBodies, DateTimeOffset time, bool holds)
    {
        var found = new List<EventChange>();
        for (var index = 0; index < request.Changes.Count; index++)
        {
            var change = request.Changes[index] switch
            {
                PutItem { Scheduling: not null, Component: CalendarEvent.Component } put when Remains(request, index) =>
                    OfPut(state, put, index, mayLoadBodies),
                DeleteItem { Scheduling: not null } delete when holds || !IsInMassDeletion(state, request, delete.Collection, time) =>
                    OfDeletion(state, request, index, mayLoadBodies),
                _ => null,
            };
            if (change is null)
                continue;
            change = LimitToShare(state, request, change);
            found.RemoveAll(earlier => earlier.Uid == change.Uid);
            found.Add(change);
        }

        return found;
    }

    /// <summary>Whether two results of <see cref="Find"/> for one request lead to the same plans.</summary>
    public static bool AreSame(List<EventChange> some, List<EventChange> others) => some.Count == others.Count && some.Zip(others).All(
        pair => pair.First with { Before = null } == pair.Second with { Before = null } && CalendarEvent.AreSame(pair.First.Before, pair.Second.Before));

    // A put without an organizer reads the replaced body only if that is known to have one.
    private static EventChange? OfPut(SubscriberState state, PutItem put, int index, bool mayLoadBodies)
    {
        var (uid, replaced) = (put.Uid!, CalendarEvent.At(state, put.Collection, put.Name.Value));
        var held = HeldJobs.FindDeletion(state, uid);
        if (!GuestFilter.MayStoreMeeting(put) && held is null && replaced?.FindOrganizerLine(state, mayLoadBodies) != OrganizerLine.Present)
            return null;
        var before = replaced ?? CalendarEvent.WithUid(state, uid).FirstOrDefault();
        return new EventChange(uid, before, index, Returns: before is null && state.Scheduling.Withdrawn.Contains(OwnAddress.DigestOf(uid)))
        {
            HeldDeletion = before is null ? held?.Id : null,
        };
    }

    private static EventChange? OfDeletion(SubscriberState state, ChangeRequest request, int index, bool mayLoadBodies)
    {
        var delete = (DeleteItem)request.Changes[index];
        if (CalendarEvent.At(state, delete.Collection, delete.Name.Value) is not { } stored
            || stored.FindOrganizerLine(state, mayLoadBodies) == OrganizerLine.Absent)
        {
            return null;
        }

        // Clients move an event by storing a copy in another calendar, and then deleting the original. A copy that scheduling never saw is no such move.
        var uid = stored.Item.Uid;
        var copies = CalendarEvent.WithUid(state, uid)
            .Where(copy => (copy.Item.HasOrganizer || !stored.Item.HasOrganizer) && !Deletes(request.Changes, copy.Calendar, copy.Item.Name)).ToList();
        var isOwner = request.Device.Person() is null;
        var isKept = request.Changes.Where((change, position) => change is PutItem put && put.Uid == uid && Remains(request, position)).Any()
            || copies.Exists(copy => isOwner
                ? MemberEvents.IsKept(state, stored) || !MemberEvents.IsKept(state, copy)
                : MemberEvents.IsKeptFor(state, copy, request.Device));
        return isKept ? null : new EventChange(uid, stored, index, Returns: false) { LeavesMembersCopy = isOwner && copies.Count > 0 };
    }

    private static bool Remains(ChangeRequest request, int index) =>
        request.Changes[index] is PutItem put && !Deletes(request.Changes.Skip(index + 1), put.Collection, put.Name.Value);

    private static bool Deletes(IEnumerable<Change> changes, CollectionId calendar, string name) =>
        changes.Any(change => change is DeleteItem delete && delete.Collection == calendar && delete.Name.Value == name);

    // The recipient of a share must learn nothing from an event in the owner's other calendars.
    private static EventChange LimitToShare(SubscriberState state, ChangeRequest request, EventChange change) =>
        request.Changes[change.Index].Collection is var calendar && request.Device.Person() is not null
        && CalendarEvent.WithUid(state, change.Uid).Any(copy => copy.Calendar != calendar)
            ? change with { IsOutsideShare = true, Before = change.Before?.Calendar == calendar ? change.Before : null }
            : change;

    // A wiped phone must not cancel every meeting, because no undo recalls a mail.
    private static bool IsInMassDeletion(SubscriberState state, ChangeRequest request, CollectionId calendar, DateTimeOffset time)
    {
        if (IsClick(request))
            return false;
        var earlier = state.Deletions.All.LastOrDefault(window => window.Device == request.Device.Value && window.Key.ToId() == calendar) is { } last
            && DeletionWindows.Covers(last, time.ToUnixTimeMilliseconds()) ? last.Items : 0;
        return earlier + request.Changes.Count(change => change is DeleteItem && change.Collection == calendar) > MassDeletion.MinimumItems;
    }
}
