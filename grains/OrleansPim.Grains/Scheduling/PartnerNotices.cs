using OrleansPim.Formats;
using OrleansPim.Formats.Scheduling;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Scheduling;

/// <summary>Tells the people of a shared calendar of each other's changes, if they get no message because the event is in that calendar already.</summary>
/// <remarks>A change raises its notice at its job's first attempt, so an undone deletion or a move raises none. An answer has no such job.</remarks>
internal static class PartnerNotices
{
    /// <summary>Notifies the person in whose name another person's change is sent, and the calendar's owner if a member's message is for the owner.</summary>
    /// <returns>The notices for the owner.</returns>
    public static async Task<IEnumerable<AccountNotice?>> TellOfChangeAsync(SchedulingContext context, StoredJob job, JobPlan plan, SubscriberState state)
    {
        if (job.IsUpdate || (plan.Actor.Length == 0 && plan.Member.Length == 0))
            return [];
        var (owner, messages) = (context.Subscriber.Id, plan.MessagesOf(job, context.Subscriber.Id).ToList());
        if (job.Counterpart != 0 && messages.TrueForAll(message => message.Method == ItipMethod.Cancel))
            return [];
        var (sender, actor) = (plan.SenderIn(owner), plan.Actor.Length > 0 ? plan.ActorAddress : plan.Sender);
        var notices = new List<AccountNotice?>();
        if (plan.Actor.Length > 0 && messages is [.., { Recipients: [var first, ..] } last])
        {
            var kind = CancelsAll(last) ? NoticeKind.EventCancelled : NoticeKind.EventChanged;
            notices.Add(await TellAsync(context, sender, job.Id.ToBase64(), Describe(kind, last, first, NoticeReason.InYourName), CancellationToken.None));
        }

        if (plan.Member.Length > 0 && plan.Actor != owner.Value && MemberEvents.OwnerHasNoCopy(state, job.Uid)
            && OwnAddress.Find(state, owner)?.Address is { } guest
            && messages.FindLast(message => message.Method != ItipMethod.Reply && message.Recipients.Contains(guest)) is { } received)
        {
            var kind = received.Method == ItipMethod.Cancel ? NoticeKind.EventCancelled
                : ItipWriter.IsUpdateFor(received, guest) ? NoticeKind.EventChanged
                : NoticeKind.InvitationReceived;
            notices.Add(Describe(kind, received, guest, NoticeReason.None));
        }

        return notices;

        AccountNotice Describe(NoticeKind kind, PlannedMessage message, string recipient, NoticeReason reason)
        {
            var read = TryRead(() => ItipWriter.Render(message, recipient, sender, StateViews.ToTime(job.CreatedUnixMs), organizerAddress: null));
            return DeliveryNotices.About(kind, default, job.Uid, read) with { Address = actor, Reason = reason, Answer = AnswerOf(read) };
        }
    }

    /// <summary>Tells the organizer of the answer that a guest gives in the organizer's own event.</summary>
    /// <returns>The notice for the owner, if any.</returns>
    public static async Task<AccountNotice?> TellOfAnswerAsync(
        SchedulingContext context, Actor? actor, ScheduleChange change, SchedulePlan plan, string cause, CancellationToken cancellationToken)
    {
        if (actor is null || plan.Violation is not null || (plan.Rewritten ?? change.After) is not { } after
            || ScheduledEvent.TryRead(change.Before, change.Own) is not { IsOrganizedByOwn: true } before
            || TryRead(() => new GuestView(before, actor.Address).WriteChangedAnswers(after, change.Now)) is not { } reply
            || AnswerOf(reply) is Guest.NeedsAction)
        {
            return null;
        }

        var notice = DeliveryNotices.About(NoticeKind.AnswerReceived, change.Now, reply.Uid, reply) with { Address = actor.Address, Answer = AnswerOf(reply) };
        return await TellAsync(context, change.Own, cause, notice, cancellationToken);
    }

    // Returns the notice for the owner, if any. If a member cannot be notified, the owner gets NotDelivered, not a notice of the owner's own change.
    private static async Task<AccountNotice?> TellAsync(
        SchedulingContext context, CalendarUser person, string cause, AccountNotice notice, CancellationToken cancellationToken) =>
        person.Subscriber == context.Subscriber.Id.Value ? notice
        : await MemberNotices.TellAsync(context, person.Subscriber, cause, notice, cancellationToken) is null ? null
        : notice with { Kind = NoticeKind.NotDelivered, Reason = NoticeReason.None, Address = person.Address, Answer = string.Empty, Count = 1 };

    private static string AnswerOf(ItipMessage? read) => read is { Method: "REPLY", Attendees: [var guest] } ? guest.Answer : string.Empty;

    // A cancellation may also remove only one guest, or one date.
    private static bool CancelsAll(PlannedMessage message)
    {
        try
        {
            return message.Method == ItipMethod.Cancel
                && (CancelSource.Read(message.Source, own: null).After is not { } rest || !rest.Parts.Any(rest.IsActive));
        }
        catch (ContentFormatException)
        {
            return false;
        }
    }

    private static ItipMessage? TryRead(Func<byte[]?> write)
    {
        try
        {
            return ItipMessage.TryDescribe(write());
        }
        catch (Exception exception) when (ScheduledEvent.IsBadInput(exception))
        {
            return null;
        }
    }
}
