using OrleansPim.Formats;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Items;

/// <summary>Separates plain changes from those that need an <see cref="ISchedulingStep"/>. It parses no body and reads no content. Pure.</summary>
/// <remarks>An event with guests has an organizer. The filter may select too much, but a request that it rejects notifies nobody.</remarks>
internal static class GuestFilter
{
    /// <summary>Whether a valid request stores, replaces, deletes or moves an event that may have guests.</summary>
    public static bool MayConcernGuests(SubscriberState state, ChangeRequest request) => request.Changes.Any(change => change switch
    {
        PutItem put when put is { Component: CalendarEvent.Component } or { Scheduling.IfScheduleTagMatch: not null } =>
            MayStoreMeeting(put) || ReplacesMeeting(state, put) || HasHeldMessages(state.Scheduling, put.Uid),
        DeleteItem delete => MayBeMeeting(state, delete.Collection, delete.Name),
        MoveItem move => MayBeMeeting(state, move.Collection, move.Name),
        _ => false,
    });

    /// <summary>Whether the new body of a put may have an organizer. For a long body, only the caller can rule that out.</summary>
    public static bool MayStoreMeeting(PutItem put) =>
        put.Body is { } body ? OrganizerScan.MayHaveOrganizer(body) : put.Scheduling is not { LacksOrganizer: true };

    private static bool ReplacesMeeting(SubscriberState state, PutItem put) =>
        CalendarEvent.At(state, put.Collection, put.Name.Value)?.FindOrganizerLine(state, mayLoadBodies: true) == OrganizerLine.Present;

    // A client may move a meeting by deleting it and storing it again, while its cancellation is held.
    private static bool HasHeldMessages(StoredScheduling outbox, string? uid) =>
        outbox.Asked.Concat(outbox.Jobs).Any(job => job.Hold is not null && job.Uid == uid);

    // The record that a share's member organizes an event follows the event, whatever its body says by now.
    private static bool MayBeMeeting(SubscriberState state, CollectionId calendar, ItemName name) => CalendarEvent.At(state, calendar, name.Value) is { } stored
        && (stored.FindOrganizerLine(state, mayLoadBodies: true) != OrganizerLine.Absent || state.Scheduling.MemberEvents.Count > 0);
}
