using OrleansPim.Formats.Editing;
using OrleansPim.Formats.Rfc5545ICalendar;

namespace OrleansPim.Formats.Scheduling;

/// <summary>Applies a guest's <c>REPLY</c> to the organizer's event (RFC 6638 section 4.2). Its <c>ORGANIZER</c> is ignored: mail programs vary it.</summary>
/// <param name="stored">The organizer's event.</param>
/// <param name="reply">With the keys of <paramref name="stored"/>.</param>
/// <param name="sender">The verified and normalized address.</param>
internal sealed class ReplyReceiver(ScheduledEvent stored, ScheduledEvent reply, string sender)
{
    private readonly List<EventPart> _invitedTo = [.. stored.Parts.Where(part => part.Find(sender) is not null)];

    public IncomingResult Apply()
    {
        if (!stored.IsOrganizedByOwn || _invitedTo.Count == 0)
            return IncomingResult.Of(IncomingOutcome.NotAuthorized);
        var (answers, refusal) = (new List<Answer>(), (IncomingOutcome?)null);
        foreach (var part in reply.Parts)
        {
            // A mail program may write an alias of the address to which the invitation went.
            var (key, guest) = (KeyOf(part), part.Find(sender) ?? (part.Guests is [var only] ? only : null));
            if (FindRefusal(part, key, guest) is { } reason)
                refusal ??= reason;
            else
                answers.Add(new(key, guest!.Answer, part.Stamp));
        }

        return answers.Count == 0 ? IncomingResult.Of(refusal!.Value) : Record([.. answers.DistinctBy(answer => answer.Key)]);
    }

    private DateTime? KeyOf(EventPart part)
    {
        // A guest of one instance may answer without its RECURRENCE-ID, and a single event may be named by its start.
        if (part.Key is null)
            return _invitedTo is [var only] ? only.Key : null;
        var isStart = stored.Master is { Timing.IsRecurring: false } single && single.Meaning.Time.Start == part.Key;
        return isStart && stored.PartOf(part.Key) is null ? null : part.Key;
    }

    private IncomingOutcome? FindRefusal(EventPart part, DateTime? key, Guest? guest)
    {
        if (guest is null)
            return part.Guests.Count == 0 ? IncomingOutcome.Invalid : IncomingOutcome.NotAuthorized;
        if (Guest.AnswerOf(guest.Line.Parameter("PARTSTAT")) is null)
            return IncomingOutcome.Invalid;
        if (stored.PartAt(key) is not { } target || (key is { } instance && !stored.HasInstance(instance)))
            return part.WrittenSequence < stored.SequenceAt(key) ? IncomingOutcome.Outdated : IncomingOutcome.UnknownEvent;
        if (target.Find(sender) is not { } known)
            return IncomingOutcome.NotAuthorized;
        var isOutdated = !stored.IsActive(target) || !IsForCurrentTime(part, key, target) || (target.Key == key && part.Stamp < RepliedAt(known));
        return isOutdated ? IncomingOutcome.Outdated : null;
    }

    /// <summary>The sequence also rises for reasons that leave an answer valid, so a reply with another one is judged by the times that it repeats.</summary>
    private bool IsForCurrentTime(EventPart part, DateTime? key, EventPart target)
    {
        if (part.WrittenSequence == target.Sequence || (part.WrittenSequence is null && target.Sequence == 0))
            return true;
        if (part.Timing.Start is not { } start)
            return !(part.WrittenSequence < target.Sequence);
        var (time, form) = (stored.MeaningAt(key).Time, target.Timing.Start!.Value);
        var hasEnd = ComponentTiming.Date(part.Component, "DTEND") is not null || part.Component.Find("DURATION") is not null;
        return stored.InstantOf(start, form, reply.Clocks) == time.Start
            && (!hasEnd || stored.InstantOf(part.Timing.At(start.Local).End!.Value, form, reply.Clocks) == time.End)
            && !(key is null && reply.Rules.HasRule && stored.Rules.RuleAddsTo(reply.Rules));
    }

    private static DateTime? RepliedAt(Guest guest) =>
        ICalendarDate.TryParse(guest.Line.Parameter(Guest.RepliedParameter) ?? string.Empty, null, out var stamp) ? stamp.Local : null;

    private IncomingResult Record(List<Answer> answers)
    {
        var (series, usual) = (answers.Find(answer => answer.Key is null), stored.Master?.Find(sender)?.Answer);
        var exceptions = answers.Where(answer => answer.Key is not null && answer.Value != series?.Value).Select(answer => answer.Key!.Value).ToList();
        var complete = AddedOverrides.Add(stored, exceptions);
        var named = answers.Where(answer => answer.Key is not null).ToDictionary(answer => answer.Key!.Value);
        var result = complete.Edit(edit =>
        {
            foreach (var part in complete.Parts)
            {
                if ((part.Key is not { } key ? series : named.GetValueOrDefault(key) ?? (FollowsSeries(part) ? series : null)) is { } answer)
                    Write(edit, part, answer);
            }
        });
        return result == stored && exceptions.Exists(key => stored.PartOf(key) is null)
            ? IncomingResult.Of(IncomingOutcome.Invalid)
            : IncomingResult.Of(stored, result, changesOnlyAnswers: true);

        // The guest may not know an override, such as one that another guest's reply has made.
        bool FollowsSeries(EventPart part) => series is not null && series.Value != usual
            && part.Find(sender) is { } guest && guest.Answer == usual && !(series.Stamp < RepliedAt(guest)) && complete.IsAtUsualTime(part);
    }

    private void Write(BodyEdit edit, EventPart part, Answer answer)
    {
        foreach (var guest in part.LinesOf(sender))
        {
            var replied = answer.Stamp is { } stamp ? (Guest.RepliedParameter, MessageWriter.TextOf(stamp)) : guest.Copy(Guest.RepliedParameter);
            guest.Set(edit, ("PARTSTAT", answer.Value), ("SCHEDULE-STATUS", "2.0"), replied);
        }
    }

    private sealed record Answer(DateTime? Key, string Value, DateTime? Stamp);
}
