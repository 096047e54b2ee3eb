using Google.Protobuf;
using OrleansPim.Formats.Scheduling;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Scheduling;

/// <summary>Decides a change of the forwarding address, judges forwarded messages, and remembers which invitations came by mail. Pure.</summary>
/// <remarks>
/// An organizer's address may identify a subscriber who uses another calendar too. So the way that an invitation came decides the way of its answer, and
/// whether a mail may change it.
/// </remarks>
internal static class ForwardingRules
{
    /// <summary>By how many versions a cancellation can overtake its invitation and still be found.</summary>
    private const int MaximumLead = 32;

    /// <summary>Adds the change of the address to a mutation.</summary>
    /// <param name="state">The state.</param>
    /// <param name="request">The person's request.</param>
    /// <param name="newSecret">A random secret; <see langword="null"/> if the subscriber cannot have an address.</param>
    /// <param name="change">The mutation.</param>
    public static RefusalReason? Change(StoredScheduling state, ChangeForwarding request, ByteString? newSecret, SchedulingChanged change)
    {
        change.Options = state.Options?.Clone() ?? new StoredSchedulingOptions();
        var secret = request.Action switch
        {
            ForwardingAction.Create when !change.Options.ForwardingSecret.IsEmpty => change.Options.ForwardingSecret,
            ForwardingAction.Create or ForwardingAction.Replace => newSecret,
            ForwardingAction.Remove => ByteString.Empty,
            _ => throw new InvalidException(InvalidReason.Argument, "The forwarding address can only be created, replaced or removed."),
        };
        if (secret is null)
            return RefusalReason.NotAllowed;
        change.Options.ForwardingSecret = secret;
        return null;
    }

    /// <summary>Finds why a message does not fit the subscriber's copy. The receiver would refuse or ignore it without a reason.</summary>
    public static NoticeReason? FindObstacle(Arrival arrival, byte[]? before, ScheduledEvent? copy, CalendarUser own) =>
        ItipReceiver.Apply(before, arrival.Message.Body, arrival.Sender, own, isQuiet: false).Outcome switch
        {
            IncomingOutcome.NotAuthorized => NoticeReason.OtherOrganizer,
            IncomingOutcome.Invalid => NoticeReason.Unreadable,
            IncomingOutcome.UnknownEvent => NoticeReason.NotInCalendar,
            _ => copy is not null && arrival.Forwarded!.Invitation.IsOlderThan(copy) ? NoticeReason.Outdated : null,
        };

    /// <summary>Whether the latest message for an event came by mail.</summary>
    public static bool CameByMail(StoredScheduling state, string organizer, string uid) => FindMarks(state, organizer, uid).Any();

    /// <summary>Whether a cancellation names only other guests, although the invitation named the subscriber.</summary>
    public static bool RemovesAnotherGuest(StoredScheduling state, Arrival arrival) =>
        arrival is { Method: "CANCEL", Forwarded.Invitation: { AddsGuest: true, Message.Attendees.Count: > 1 } }
        && state.Forwarded.Contains(MarkOf(arrival.Sender, arrival.Uid, addsGuest: false));

    /// <summary>The digest that remembers the cancellation of a whole event; <see langword="null"/> for any other message.</summary>
    public static ulong? FindCancellation(ItipMessage message) =>
        message is { Method: "CANCEL", IsAboutInstances: false } ? CancellationOf(message, message.Sequence) : null;

    /// <summary>Whether a later version of the event is cancelled. A mail that has waited arrives after those that followed it.</summary>
    public static bool IsOvertaken(StoredScheduling state, Arrival arrival) => arrival.Read is { } message
        && Enumerable.Range(1, MaximumLead).Any(lead => state.Received.Contains(CancellationOf(message, (long)message.Sequence + lead)));

    /// <summary>Removes the versions that came by mail from a guest's copy once the organizer sends directly. A high one would outdate all messages.</summary>
    public static byte[]? WithoutMailedVersions(StoredScheduling state, Arrival arrival, byte[]? body) =>
        arrival is { Forwarded: null, Method: not "REPLY", Message: { IsQuiet: false, Member: null } } && CameByMail(state, arrival.Sender, arrival.Uid)
        && ScheduledEvent.TryRead(body, own: null) is { } copy
            ? copy.Edit(edit =>
            {
                foreach (var line in copy.Parts.SelectMany(part => part.Component.Lines).Where(line => line.Name == ReceivedVersion.Property))
                    edit.Remove(line);
            }).Body
            : body;

    /// <summary>Adds to a mutation which way an organizer's message came.</summary>
    public static void Record(StoredScheduling state, Arrival arrival, SchedulingChanged change)
    {
        if (arrival is { Forwarded: not null, Read: { } message } && FindCancellation(message) is { } cancelled)
            change.Received.Add(cancelled);

        // A cancellation need not name any guest.
        if (arrival is { Method: "CANCEL", Forwarded: not null } && CameByMail(state, arrival.Sender, arrival.Uid))
            return;
        change.RemovedForwarded.AddRange(FindMarks(state, arrival.Sender, arrival.Uid));
        if (arrival.Forwarded is { } forwarded)
            change.Forwarded.Add(MarkOf(arrival.Sender, arrival.Uid, forwarded.Invitation.AddsGuest));
    }

    private static IEnumerable<ulong> FindMarks(StoredScheduling state, string organizer, string uid) => state.Forwarded.Count == 0
        ? []
        : ((ulong[])[MarkOf(organizer, uid, addsGuest: false), MarkOf(organizer, uid, addsGuest: true)]).Where(state.Forwarded.Contains);

    private static ulong CancellationOf(ItipMessage message, long sequence) => OwnAddress.DigestOf($"cancelled {sequence} {message.Organizer} {message.Uid}");

    private static ulong MarkOf(string organizer, string uid, bool addsGuest) =>
        OwnAddress.DigestOf($"{(addsGuest ? 1 : 0)} {CalendarAddress.Normalize(organizer)} {uid}");
}
