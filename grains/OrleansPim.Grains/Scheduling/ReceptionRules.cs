using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;
using OrleansPim.Formats.Scheduling;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Scheduling;

/// <summary>Decides what a subscriber's message does, and whether the limits admit it. Pure.</summary>
/// <remarks>
/// The id of an accepted message is recorded, even if it changes nothing, so that a late duplicate is ignored. A refused, blocked or excess message writes no
/// entry, so a flood costs no commits and displaces no recorded id. Such a message had no effect, so its duplicate cannot take effect twice.
/// </remarks>
internal static class ReceptionRules
{
    // Quiet updates (of the guest list, without a notice) do not count towards their sender's limit. This cap keeps them from using up the recipient's.
    private const int DailyQuietUpdates = SchedulingLimits.DailyReceived / 4;

    // A further sender inherits the smallest of these counts (TryTakeShare). That is at most an eighth of a daily limit, and so below a sender's share.
    private const int CountedSenders = 8;

    /// <summary>The status for a result that must change nothing; <see langword="null"/> if the message is acceptable.</summary>
    public static DeliveryStatus? FindRefusal(Arrival arrival, IncomingResult result) =>
        result.Outcome is IncomingOutcome.NotAuthorized or IncomingOutcome.Invalid
        || (result.Outcome, arrival.Method) is (IncomingOutcome.UnknownEvent, "REPLY")
            ? DeliveryStatus.Refused
            : null;

    /// <summary>The effect of an acceptable message.</summary>
    /// <param name="arrival">The message.</param>
    /// <param name="situation">The relevant parts of the recipient's state.</param>
    /// <param name="before">The body that the message was applied to: the stored event, or else the copy of the waiting invitation.</param>
    /// <param name="result">The result of applying it.</param>
    /// <param name="isKnown">Whether the sender may write to the calendar.</param>
    public static ReceivedEffect FindEffect(Arrival arrival, Situation situation, byte[]? before, IncomingResult result, bool isKnown)
    {
        var (own, message) = (situation.Own!, arrival.Message);
        var effect = new ReceivedEffect(own, arrival.Sender, arrival.Uid, situation.Stored) { Method = arrival.Method, Cause = $"{message.Id}" };
        if (result.Body is not { } body)
            return effect;

        // The invitation under the new UID has its own notice.
        var isReplaced = arrival is { Method: "CANCEL", Forwarded: null, Read.Changes: ChangedFacts.Uid };
        if (situation.Stored is null && (!isKnown || arrival.Method == "CANCEL"))
        {
            var isWhole = arrival.Method == "REQUEST" && (before is null || !arrival.IsAboutInstances);
            var text = isWhole ? message.Body : WaitingInvitation.ToRequest(body, own);
            var kind = arrival.Method == "CANCEL" ? NoticeKind.EventCancelled : NoticeKind.InvitationWaits;
            var notice = NoticeOf(kind, arrival, body) with { Reason = ReasonOf(arrival, situation) };
            return effect with { Text = text, Method = "REQUEST", IsWaiting = true, Notice = isReplaced ? null : notice };
        }

        return effect with
        {
            Event = body,
            KeepsVersion = result.ChangesOnlyAnswers,
            Text = message.IsQuiet || message.Member is not null ? null : message.Body,
            Notice = message.IsQuiet || isReplaced ? null : NoticeOf(arrival, situation, before, body) with
            {
                PersonName = isKnown ? NameOf(arrival) : string.Empty,
                Reason = result.IsPartial ? NoticeReason.Partial : ReasonOf(arrival, situation),
            },
            UpdatesGuests = arrival.Method == "REPLY"
                && new GuestView(ScheduledEvent.Read(before!, own), arrival.Sender).WriteChangedAnswers(body, DateTimeOffset.UnixEpoch) is not null,
        };
    }

    /// <summary>Returns the change that records and counts a message, and makes room for it.</summary>
    /// <returns><see langword="null"/> if a limit excludes the message.</returns>
    public static SchedulingChanged? Admit(StoredScheduling state, Arrival arrival, ReceivedEffect effect, bool isKnown, DateTimeOffset time)
    {
        var change = new SchedulingChanged { Received = { arrival.Digest }, Counts = state.CountsAt(time) };
        var waiting = arrival.FindWaiting(state);
        if (waiting is not null && (effect.IsWaiting || effect.Event is not null))
            change.RemovedMessages.Add(waiting.Id);
        if (effect.IsWaiting || effect.Event is not null)
            ForwardingRules.Record(state, arrival, change);

        // A cancellation that only removes a waiting invitation is not counted, because the waiting invitations are limited already.
        if (effect is { IsWaiting: true, Text: null })
            return change;
        var weight = 1 + (Math.Max(arrival.Message.Body.Length, (effect.Event ?? effect.Text)?.Length ?? 0) / SchedulingLimits.CountedLength);
        if (!arrival.Message.IsQuiet && !TryTakeShare(change.Counts, arrival.Sender, isKnown, weight))
            return null;
        var isWithinLimit = isKnown
            ? (change.Counts.Received += weight) <= (arrival.Message.IsQuiet ? DailyQuietUpdates : SchedulingLimits.DailyReceived)
            : (change.Counts.ReceivedFromStrangers += weight) <= SchedulingLimits.DailyReceivedFromStrangers;
        return isWithinLimit && (!effect.IsWaiting || waiting is not null || TryMakeRoom(state, arrival.Sender, time, change)) ? change : null;
    }

    /// <summary>The status of a message that a limit excludes. It stays in its sender's outbox, unless it is only a quiet update.</summary>
    public static DeliveryStatus StatusOfExcess(Arrival arrival) => arrival.Message.IsQuiet ? DeliveryStatus.Delivered : DeliveryStatus.Waiting;

    private static NoticeKind KindOf(Arrival arrival, Situation situation) => arrival.Method switch
    {
        "REPLY" => NoticeKind.AnswerReceived,
        "CANCEL" => NoticeKind.EventCancelled,
        _ => situation.Stored is null ? NoticeKind.InvitationReceived : NoticeKind.EventChanged,
    };

    private static NoticeReason ReasonOf(Arrival arrival, Situation situation) =>
        situation.Stored is null && arrival is { Method: not "CANCEL", Forwarded.Invitation.AddsGuest: true } ? NoticeReason.AddedAsGuest : NoticeReason.None;

    // The sender's display name. It is empty for a forwarded mail, which anybody can forge.
    private static string NameOf(Arrival arrival) => arrival switch
    {
        { Forwarded: null, Method: "REPLY", Read.Attendees: [var guest] } => guest.Name,
        { Forwarded: null, Method: not "REPLY", Read: { } read } => read.OrganizerName,
        _ => string.Empty,
    };

    private static AccountNotice NoticeOf(Arrival arrival, Situation situation, byte[]? before, byte[] body) =>
        NoticeOf(KindOf(arrival, situation), arrival, body) is var notice && notice.Kind == NoticeKind.EventChanged
            ? DeliveryNotices.WithChanges(notice, before, body, situation.Own!)
            : notice;

    private static AccountNotice NoticeOf(NoticeKind kind, Arrival arrival, byte[] body)
    {
        // A reply or cancellation need not have the title, the time or the rule.
        var stored = arrival is { Method: "REQUEST", Read.Summary.Length: > 0 } ? arrival.Read : ItipMessage.TryDescribe(body);
        return DeliveryNotices.About(kind, default, arrival.Uid, arrival.IsAboutInstances ? arrival.Read : stored) with
        {
            Title = arrival.Read is { Summary.Length: > 0 } read ? read.Summary : stored?.Summary ?? string.Empty,
            Address = arrival.Sender,
            Author = arrival.Forwarded?.Author ?? string.Empty,
            Answer = kind == NoticeKind.AnswerReceived && arrival.Read?.Attendees is [var guest] ? guest.Answer : string.Empty,
            Text = arrival.Read?.Comment ?? string.Empty,
        };
    }

    // Space-Saving (Metwally et al., ICDT 2005, section 3.1): a new sender takes over the smallest count, so no count is too low.
    private static bool TryTakeShare(StoredDailyCounts counts, string sender, bool isKnown, int weight)
    {
        var (senders, digest) = (isKnown ? counts.KnownSenders : counts.Strangers, OwnAddress.DigestOf(sender));
        if (senders.Count < CountedSenders && senders.All(one => one.Sender != digest))
            senders.Add(new StoredSenderCount { Sender = digest });
        var count = senders.FirstOrDefault(one => one.Sender == digest) ?? senders.MinBy(one => one.Received)!;
        var isWithinShare = count.Received < (isKnown ? SchedulingLimits.DailyReceivedOfSender : SchedulingLimits.DailyReceivedOfStranger);
        (count.Sender, count.Received) = (digest, count.Received + weight);
        return isWithinShare;
    }

    private static bool TryMakeRoom(StoredScheduling state, string sender, DateTimeOffset time, SchedulingChanged change)
    {
        var waiting = state.Messages.Where(message => message.IsWaiting).ToList();
        var ofSender = waiting.FindAll(message => message.Sender == sender);
        var oldest = ofSender.Count >= SchedulingLimits.WaitingInvitationsOfSender ? ofSender[0]
            : waiting.Count >= SchedulingLimits.WaitingInvitations ? waiting[0]
            : null;
        if (oldest is not null)
            change.RemovedMessages.Add(oldest.Id);
        return oldest is null || time - StateViews.ToTime(oldest.ReceivedUnixMs) > SchedulingLimits.WaitingPeriod;
    }
}

/// <summary>A readable message from a subscriber.</summary>
internal sealed record Arrival(IncomingMessage Message, string Sender, string Method, string Uid, bool IsAboutInstances)
{
    /// <summary>The digest under which the ledger remembers the message.</summary>
    public ulong Digest { get; init; } =
        BinaryPrimitives.ReadUInt64LittleEndian(SHA256.HashData(Encoding.UTF8.GetBytes($"{Message.Id} {Message.From.Value}")));

    /// <summary>The person whom <see cref="IncomingMessage.Member"/> names.</summary>
    public CalendarUser? Member { get; init; }

    /// <summary>How the message came by mail; <see langword="null"/> if a subscriber has sent it.</summary>
    public ForwardedOrigin? Forwarded { get; init; }

    /// <summary>What the message says.</summary>
    public ItipMessage? Read { get; init; }

    /// <returns><see langword="null"/> if the message is malformed or too long.</returns>
    public static Arrival? TryRead(IncomingMessage message) =>
        message is { Body.Length: > 0 and <= SchedulingLimits.BodyLength, Sender: not null, Recipient: not null }
        && CalendarAddress.Normalize(message.Sender) is { } sender && ItipMessage.TryRead(message.Body) is { } read
            ? new Arrival(message, sender, read.Method, read.Uid, read.IsAboutInstances) { Read = read }
            : null;

    /// <summary>The invitation that this message continues. One of another sender is a different one, even with the same UID.</summary>
    public StoredInboxMessage? FindWaiting(StoredScheduling state) =>
        state.Messages.FirstOrDefault(message => message.IsWaiting && message.Sender == Sender && message.Uid == Uid);
}

/// <summary>The parts of the state on which the effect of a message depends.</summary>
/// <param name="IsRepeat">Whether the message is recorded already.</param>
/// <param name="Own">The recipient; <see langword="null"/> unless the message is for a proved address.</param>
/// <param name="IsBlocked">Whether the sender is blocked.</param>
/// <param name="Stored">The event with the message's UID.</param>
/// <param name="Waiting">The sender's waiting invitation with that UID.</param>
internal sealed record Situation(bool IsRepeat, CalendarUser? Own, bool IsBlocked, CalendarEvent? Stored, StoredInboxMessage? Waiting)
{
    private (bool, CalendarUser?, bool, ByteString?) Key => (IsRepeat, Own, IsBlocked, Waiting?.Id);

    /// <summary>Whether the invitation waits even if its sender is known, because a stored event without an organizer has its UID.</summary>
    public bool MustWait { get; init; }

    /// <inheritdoc cref="MovedCopies.FindCounterpart"/>
    public CalendarEvent? Counterpart { get; init; }

    public static Situation Of(SubscriberState state, SubscriberId id, Arrival arrival)
    {
        var (isRepeat, stored) = (state.Scheduling.Received.Contains(arrival.Digest), MemberEvents.Find(state, arrival.Uid, arrival.Message.Member));

        // A member's message changes only an event that is kept for the member.
        if (arrival.Message.Member is not null)
            return new(isRepeat, stored is null ? null : arrival.Member, IsBlocked: false, stored, Waiting: null);
        var own = OwnAddress.Find(state, id) is { } found && found.Receives(CalendarAddress.Normalize(arrival.Message.Recipient)) ? found : null;
        return new(isRepeat, own, state.Scheduling.BlockedSenders.Contains(arrival.Sender), stored, arrival.FindWaiting(state.Scheduling))
        {
            Counterpart = MovedCopies.FindCounterpart(state, arrival),
        };
    }

    public bool IsSameAs(Situation other) =>
        Key == other.Key && CalendarEvent.AreSame(Stored, other.Stored) && CalendarEvent.AreSame(Counterpart, other.Counterpart)
        && (Counterpart is null
            || Equals((Stored?.Item.Properties, Counterpart.Item.Properties), (other.Stored?.Item.Properties, other.Counterpart?.Item.Properties)));
}
