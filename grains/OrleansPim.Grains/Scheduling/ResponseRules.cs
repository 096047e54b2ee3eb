using OrleansPim.Formats.Scheduling;
using OrleansPim.Grains.State;

namespace OrleansPim.Grains.Scheduling;

/// <summary>Decides what the response of a guest who was invited by mail does to the event. Pure.</summary>
internal static class ResponseRules
{
    /// <summary>Whether a response has exactly one of a valid answer, an iTIP reply and a bounce, or else only a mail.</summary>
    public static bool IsWellFormed(GuestResponse? response) => response
        is { Answer: "ACCEPTED" or "TENTATIVE" or "DECLINED", Reply: null, IsBounce: false }
        or { Answer: null, Reply.Length: > 0 and <= SchedulingLimits.BodyLength, IsBounce: false }
        or { Answer: null, Reply: null, IsBounce: true } or { Answer: null, Reply: null, Mail: not null };

    /// <returns>The outcome, and the effect if the event changes.</returns>
    public static (GuestResponseOutcome Outcome, ReceivedEffect? Effect) Judge(
        CalendarEvent stored, GuestView guest, GuestResponse response, DateTimeOffset now)
    {
        if (!guest.IsInvited)
            return (GuestResponseOutcome.EventGone, null);
        var effect = new ReceivedEffect(guest.Event.Own!, guest.Address, stored.Item.Uid, stored) { KeepsVersion = true, Method = "REPLY" };
        if (response is { Answer: null, Reply: null, IsBounce: false })
            return (GuestResponseOutcome.Invalid, null);
        return response.IsBounce
            ? JudgeBounce(guest, effect)
            : JudgeReply(guest, response.Reply ?? ScheduleEdit.ReplyOf(guest.Event.Body, guest.Address, response.Answer!, guest.StampAt(now)), effect, now);
    }

    // A guest who has replied has the invitation, even if a copy to a forwarding address has bounced.
    private static (GuestResponseOutcome, ReceivedEffect?) JudgeBounce(GuestView guest, ReceivedEffect effect)
    {
        if (guest.HasReplied)
            return (GuestResponseOutcome.Outdated, null);
        var statuses = new Dictionary<string, string> { [guest.Address] = OutboxRules.TextOf(DeliveryStatus.Refused) };

        // Even a bounce that changes nothing is an effect: the outbox may be about to replace the status of an earlier bounce.
        return (GuestResponseOutcome.Recorded, effect with { Event = ScheduleEdit.SetStatus(guest.Event.Body, effect.Own, statuses), IsBounce = true });
    }

    private static (GuestResponseOutcome, ReceivedEffect?) JudgeReply(GuestView guest, byte[] reply, ReceivedEffect effect, DateTimeOffset now)
    {
        if (ItipMessage.TryRead(reply) is not { Method: "REPLY" } read)
            return (GuestResponseOutcome.Invalid, null);
        var result = ItipReceiver.Apply(guest.Event.Body, reply, guest.Address, effect.Own, isQuiet: false);
        if (result.Body is not { } body)
        {
            return (result.Outcome switch
            {
                IncomingOutcome.Outdated when read.Attendees is [var only] && guest.HasAnswer(only.Answer) => GuestResponseOutcome.Recorded,
                IncomingOutcome.Outdated => GuestResponseOutcome.Outdated,
                IncomingOutcome.UnknownEvent => GuestResponseOutcome.EventGone,
                _ => GuestResponseOutcome.Invalid,
            }, null);
        }

        // The inbox gets a reply in the service's own words: the mailed text is not trusted, and may name other people.
        var changed = guest.WriteChangedAnswers(body, now);
        var recorded = effect with { Event = body, Text = changed, UpdatesGuests = changed is not null, IsPartial = result.IsPartial };
        return (GuestResponseOutcome.Recorded, changed is null && guest.HasReplied && !result.IsPartial ? null : recorded);
    }
}
