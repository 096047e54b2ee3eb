using OrleansPim.Formats;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Grains.State.Packing;

namespace OrleansPim.Grains.Scheduling;

/// <summary>Knows the events that the subscriber's calendars keep for <i>members</i>, with whom they are shared for writing. Pure.</summary>
/// <remarks>
/// A body proves nothing, because anybody can name a member as the organizer. So the entry of the member's own change records a digest of the member,
/// the role, the calendar and the UID. It counts while the share lasts, and while it is among the newest <see cref="SchedulingState.Remembered"/>.
/// </remarks>
internal static class MemberEvents
{
    public static ulong DigestOf(SubscriberId member, bool organizes, CollectionId calendar, string uid) =>
        OwnAddress.DigestOf($"{member.Value}\n{(organizes ? "organizer" : "guest")}\n{calendar.Name}\n{uid}");

    /// <summary>The member who makes a change; <see langword="null"/> for the owner.</summary>
    /// <param name="state">The owner's state.</param>
    /// <param name="calendar">The changed calendar.</param>
    /// <param name="author">The author of the change. Its name may be cut, and any caller can choose it.</param>
    /// <param name="caller">The subscriber whose credential the call has, if any.</param>
    public static SubscriberId? FindWriter(SubscriberState state, CollectionId calendar, DeviceId author, SubscriberId? caller) =>
        MembersOf(state, calendar).Where(member => DeviceId.OfPerson(member) == author && member == (caller ?? member)).ToList() is [var only] ? only : null;

    /// <summary>The member who organizes a stored event; <see langword="null"/> if none does.</summary>
    public static SubscriberId? FindOrganizer(SubscriberState state, CalendarEvent? stored) => stored is null || state.Scheduling.MemberEvents.Count == 0
        ? null
        : MembersOf(state, stored.Calendar).Where(member => Has(state, stored, member, organizes: true)).Cast<SubscriberId?>().FirstOrDefault();

    /// <summary>Whether an event is kept for a member, or for any if that is <see langword="null"/>.</summary>
    public static bool IsKept(SubscriberState state, CalendarEvent stored, SubscriberId? member = null) => state.Scheduling.MemberEvents.Count > 0
        && MembersOf(state, stored.Calendar).Any(one => one == (member ?? one) && (Has(state, stored, one, true) || Has(state, stored, one, false)));

    /// <summary>The event with a UID that is kept for a member. For the owner (<see langword="null"/>), a member's event comes last.</summary>
    public static CalendarEvent? Find(SubscriberState state, string uid, SubscriberId? member) => member is null
        ? CalendarEvent.WithUid(state, uid).OrderBy(stored => IsKept(state, stored)).FirstOrDefault()
        : CalendarEvent.WithUid(state, uid).FirstOrDefault(stored => IsKept(state, stored, member));

    /// <summary>The event with a UID whose guests this ledger has invited for a member, or for the owner (<see langword="null"/>).</summary>
    public static CalendarEvent? FindOrganized(SubscriberState state, string uid, SubscriberId? member) =>
        CalendarEvent.WithUid(state, uid).OrderBy(stored => IsKept(state, stored)).FirstOrDefault(stored => FindOrganizer(state, stored) == member);

    /// <summary>Whether all events with a UID are kept for members.</summary>
    public static bool OwnerHasNoCopy(SubscriberState state, string uid) => CalendarEvent.WithUid(state, uid).All(stored => IsKept(state, stored));

    /// <summary>Whether a member has organized an event with a UID that is now in a calendar to which that member cannot write.</summary>
    public static bool IsUnshared(SubscriberState state, string uid, SubscriberId member) =>
        CalendarEvent.WithUid(state, uid).Any(stored => Has(state, stored, member, organizes: true) && !IsMember(state, stored.Calendar, member));

    public static bool IsMember(SubscriberState state, CollectionId calendar, SubscriberId person) => MembersOf(state, calendar).Contains(person);

    /// <summary>The members who organize events in the calendars of some grants.</summary>
    public static List<SubscriberId> FindOrganizers(SubscriberState state, IEnumerable<StoredGrant> grants) =>
    [
        .. (from grant in grants
            let calendar = grant.Key.ToId()
            where calendar.Kind == CollectionKind.Calendar && state.Scheduling.MemberEvents.Count > 0
            from member in MembersOf(state, calendar)
            where member.Value == grant.With && state.FindCollection(calendar)!.Items.Items
                .Any(item => item.Component == CalendarEvent.Component && Has(state, new CalendarEvent(calendar, item), member, organizes: true))
            select member).Distinct(),
    ];

    /// <summary>Whether a request may be the owner's move of an event to another calendar, which sends nothing.</summary>
    public static bool MayMove(ChangeRequest request) => request is { Changes: { } changes, Device.Value: not null } && request.Device.Person() is null
        && (changes.Any(change => change is MoveItem { Copy: false, Collection.Kind: CollectionKind.Calendar })
            || (changes.Any(change => change is DeleteItem) && changes.Any(change => change is PutItem { Component: CalendarEvent.Component })));

    /// <summary>The members' meetings that the owner takes to another calendar, with a request that is a move or its second half.</summary>
    public static IEnumerable<MovedMeeting> FindMoved(SubscriberState state, ChangeRequest request)
    {
        if (request.Device.Person() is not null || state.Scheduling.MemberEvents.Count == 0)
            yield break;
        var puts = request.Changes.OfType<PutItem>().Where(put => put.Component == CalendarEvent.Component).ToList();
        foreach (var change in request.Changes)
        {
            var name = change switch { DeleteItem delete => delete.Name.Value, MoveItem { Copy: false } move => move.Name.Value, _ => null };
            if (name is null || CalendarEvent.At(state, change.Collection, name) is not { } stored || FindOrganizer(state, stored) is not { } member)
                continue;
            var put = puts.Find(one => one.Uid == stored.Item.Uid);
            var target = (change as MoveItem)?.Destination ?? put?.Collection
                ?? CalendarEvent.WithUid(state, stored.Item.Uid).FirstOrDefault(copy => copy.Calendar != stored.Calendar)?.Calendar;
            if (target is { } calendar && calendar != stored.Calendar)
                yield return new(member, calendar, stored.Item.Uid, PackedBodies.IsLoaded(stored.Item.Body) ? stored.Item.Body.ToByteArray() : put?.Body);
        }

        foreach (var put in puts)
        {
            if (HeldJobs.FindDeletion(state, put.Uid!)?.Hold.Calendar.ToId() is not { } source || source == put.Collection)
                continue;
            foreach (var member in MembersOf(state, source).Where(one => state.Scheduling.MemberEvents.Contains(DigestOf(one, true, source, put.Uid!))))
                yield return new(member, put.Collection, put.Uid!, put.Body);
        }
    }

    /// <summary>Whether an event is kept for the member who is the author of a change.</summary>
    public static bool IsKeptFor(SubscriberState state, CalendarEvent stored, DeviceId author) =>
        FindWriter(state, stored.Calendar, author, caller: null) is { } member && IsKept(state, stored, member);

    /// <summary>Whether a request may be a member's move or copy of one event with guests. It sends nothing, so no body is read for it.</summary>
    public static bool MayMoveIn(ChangeRequest request) => request.Changes is [PutItem { Scheduling: null, Component: CalendarEvent.Component } put]
        && request.Device.Person() is not null && (put.Body is null || OrganizerScan.MayHaveOrganizer(put.Body));

    /// <summary>The digest to record for such a request. Its role is guest, so the member's messages find the event, but the member is no organizer.</summary>
    public static ulong? FindMovedIn(SubscriberState state, ChangeRequest request, SubscriberId? caller) =>
        MayMoveIn(request) && request.Changes[0] is PutItem put && CalendarEvent.At(state, put.Collection, put.Name.Value) is null
        && FindWriter(state, put.Collection, request.Device, caller) is { } member
            ? DigestOf(member, organizes: false, put.Collection, put.Uid!)
            : null;

    /// <summary>The records that end because a held deletion was its member's move to another ledger.</summary>
    public static IEnumerable<ulong> FindMovedOut(SubscriberState state, StoredJob deletion) =>
        deletion.Hold.Calendar.ToId() is var calendar && FindWriter(state, calendar, new DeviceId(deletion.Hold.Device), caller: null) is { } member
            ? [DigestOf(member, organizes: true, calendar, deletion.Uid), DigestOf(member, organizes: false, calendar, deletion.Uid)]
            : [];

    private static bool Has(SubscriberState state, CalendarEvent stored, SubscriberId member, bool organizes) =>
        state.Scheduling.MemberEvents.Contains(DigestOf(member, organizes, stored.Calendar, stored.Item.Uid));

    private static IEnumerable<SubscriberId> MembersOf(SubscriberState state, CollectionId calendar) => state.Stored.Grants
        .Where(grant => grant.Key.ToId() == calendar && grant is { Access: not (int)ShareAccess.Read, State: (int)ShareState.Accepted }
            && StoredShares.Judge(state, grant) == ShareStanding.Open)
        .Select(grant => SubscriberId.TryParse(grant.With, out var member) ? member : (SubscriberId?)null).OfType<SubscriberId>().Distinct();
}

/// <summary>A member's meeting in the calendar to which the owner has moved it, with its body if that is at hand.</summary>
internal sealed record MovedMeeting(SubscriberId Member, CollectionId Calendar, string Uid, byte[]? Body);
