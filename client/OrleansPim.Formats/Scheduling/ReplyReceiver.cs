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
        var taken = FindTakenAddresses();
        foreach (var part in reply.Parts)
        {
            // A mail program may write an alias of the address to which the invitation went, but so does somebody to whom it was forwarded.
            var (key, guest) = (KeyOf(part), part.Find(sender) ?? (part.Guests is [var only] && taken?.Contains(only.Key) == false ? only : null));
            if (FindRefusal(part, key, guest) is { } reason)
                refusal ??= reason;
            else
                answers.Add(new(key, guest!.Answer, part.Stamp, AliasOf(guest), IsForRange: HasRange(part) && !HasRange(stored.PartOf(key))));
        }

        return answers.Count == 0 ? IncomingResult.Of(refusal!.Value) : Record([.. answers.DistinctBy(answer => answer.Key)]);
    }

    /// <summary>The addresses that cannot be the sender's alias; <see langword="null"/> (no alias allowed) after a reply from the invited address.</summary>
    private HashSet<string>? FindTakenAddresses() => _invitedTo.Exists(part => IsOwnReply(part.Find(sender)!))
        ? null
        : [.. stored.Parts.SelectMany(part => part.Guests.Concat(part.Organizers)).Select(person => person.Key)];

    private static bool IsOwnReply(Guest guest) =>
        (guest.HasReplied || (guest.Answer != Guest.NeedsAction && RepliedAt(guest) is not null)) && guest.Line.Parameter(Guest.AliasParameter) is null;

    private static bool HasRange(EventPart? part) => part?.Component.Find("RECURRENCE-ID")?.Parameter("RANGE") is not null;

    private string? AliasOf(Guest guest) =>
        guest.Key == sender ? null : guest.IsValid && !guest.Key.Contains('"', StringComparison.Ordinal) ? guest.Key : Guest.UnnamedAlias;

    private DateTime? KeyOf(EventPart part)
    {
        // A guest of one instance may answer without its RECURRENCE-ID, and a single event may be named by its start.
        if (part.Key is null)
            return _invitedTo is [var only] ? only.Key : null;
        var isStart = stored.Master is { Timing.IsRecurring: false } single && single.Meaning.Time.Start == part.Key;
        return isStart && stored.PartOf(part.Key) is null ? null : FindInstanceOfDay(part) ?? part.Key;
    }

    /// <summary>Exchange may name an occurrence by the midnight of its day. That stands for the day's only occurrence.</summary>
    private DateTime? FindInstanceOfDay(EventPart part)
    {
        if (stored.Master is not { Timing: { IsRecurring: true, Start.IsDate: false } } master
            || ComponentTiming.Date(part.Component, "RECURRENCE-ID") is not { IsDate: false } written)
        {
            return null;
        }

        var local = stored.DateOf(part.Key!.Value).Local is { TimeOfDay.Ticks: 0 } inSeriesZone ? inSeriesZone : written.Local;
        if (local.TimeOfDay != TimeSpan.Zero || stored.HasInstance(part.Key.Value) || master.Component.Lines.Any(RepeatsWithinDay))
            return null;
        var usual = stored.KeyOf(new ICalendarDate(local, IsDate: true, IsUtc: false, ZoneId: null), stored.Clocks);
        var added = stored.DatesOf("RDATE").Select(date => date.Key).Where(key => stored.DateOf(key).Local.Date == local);
        return added.Append(usual).Distinct().Where(stored.HasInstance).Take(2).ToList() is [var only] ? only : null;

        static bool RepeatsWithinDay(ContentLine line) =>
            line.Name == "RRULE" && Array.Exists(["HOUR", "MINUTE", "SECOND"], unit => line.Value.Contains(unit, StringComparison.OrdinalIgnoreCase));
    }

    private IncomingOutcome? FindRefusal(EventPart part, DateTime? key, Guest? guest)
    {
        if (guest is null)
            return part.Guests.Count == 0 ? IncomingOutcome.Invalid : IncomingOutcome.NotAuthorized;
        if (Guest.AnswerOf(guest.Line.Parameter("PARTSTAT")) is null)
            return IncomingOutcome.Invalid;

        // A guest of single instances learns nothing about the rest of the series.
        if (stored.PartOf(key)?.Find(sender) is null && stored.Master?.Find(sender) is null)
            return IncomingOutcome.NotAuthorized;
        if (stored.PartAt(key) is not { } target || (key is { } instance && !stored.HasInstance(instance)))
            return part.WrittenSequence < stored.SequenceAt(key) ? IncomingOutcome.Outdated : IncomingOutcome.UnknownEvent;
        if (target.Find(sender) is not { } known)
            return IncomingOutcome.NotAuthorized;
        var isOutdated = !stored.IsActive(target) || !IsForCurrentTime(part, key, target) || (target.Key == key && part.Stamp < RepliedAt(known));
        return isOutdated ? IncomingOutcome.Outdated : null;
    }

    /// <summary>Judges a reply by the times that it repeats, if it has any.</summary>
    /// <remarks>The sequence decides little: it also rises for reasons that leave an answer valid, and a guest's own edits raise that of the reply.</remarks>
    private bool IsForCurrentTime(EventPart part, DateTime? key, EventPart target)
    {
        // A subscriber's reply names the version that the guest has received. Its times are those of the guest's copy, which the guest may have edited.
        if (ReceivedVersion.OfCopy(part)?.Sequence == target.Sequence)
            return true;
        if (part.Timing.Start is not { } start)
            return !(part.WrittenSequence < target.Sequence);
        var (time, form) = (stored.MeaningAt(key).Time, target.Timing.Start!.Value);

        // Mail programs give a floating time a zone, invent a missing end, and write the rule for another zone. The current sequence excuses that.
        var isSameSequence = part.Sequence == target.Sequence;
        if (isSameSequence && form.IsFloating && !start.IsFloating)
            return true;
        var comparesEnd = HasEnd(part) && (HasEnd(target) || !isSameSequence);
        return stored.InstantOf(start, form, reply.Clocks) == time.Start
            && (!comparesEnd || stored.InstantOf(part.Timing.At(start.Local).End!.Value, form, reply.Clocks) == time.End)
            && (isSameSequence || !(key is null && reply.Rules.HasRule && stored.Rules.RuleAddsTo(reply.Rules)));

        static bool HasEnd(EventPart one) => ComponentTiming.Date(one.Component, "DTEND") is not null || one.Component.Find("DURATION") is not null;
    }

    private static DateTime? RepliedAt(Guest guest) =>
        ICalendarDate.TryParse(guest.Line.Parameter(Guest.RepliedParameter) ?? string.Empty, null, out var stamp) ? stamp.Local : null;

    /// <remarks>
    /// The answers within the override limits are recorded. A client may repeat all its answers in each reply, so refusing the whole would lock its guest out.
    /// </remarks>
    private IncomingResult Record(List<Answer> answers)
    {
        var (series, usual) = (answers.Find(answer => answer.Key is null), stored.Master?.Find(sender)?.Answer);
        var exceptions = answers.Where(answer => answer.Key is not null && answer.Value != series?.Value)
            .OrderByDescending(Matters).ThenBy(answer => answer.Key).ToList();
        var complete = AddedOverrides.AddForReply(stored, exceptions.Select(answer => answer.Key!.Value), sender);
        var isPartial = exceptions.Exists(answer => answer.IsForRange || (Matters(answer) && complete.PartOf(answer.Key) is null));
        var named = answers.Where(answer => answer.Key is not null).ToDictionary(answer => answer.Key!.Value);
        var result = complete.Edit(edit =>
        {
            foreach (var part in complete.Parts)
            {
                var isMarked = isPartial && part.Key is null;
                if ((part.Key is not { } key ? series : named.GetValueOrDefault(key) ?? (FollowsSeries(part) ? series : null)) is { } answer)
                    Write(edit, part, answer, isMarked ? Guest.RepliedInPart : Guest.Replied);
                else if (isMarked)
                    part.LinesOf(sender).ToList().ForEach(guest => guest.Set(edit, ("SCHEDULE-STATUS", Guest.RepliedInPart)));
            }
        });
        return result == stored
            ? IncomingResult.Of(isPartial ? IncomingOutcome.Invalid : IncomingOutcome.Outdated)
            : IncomingResult.Of(stored, StatusMark.Set(result), changesOnlyAnswers: true) with { IsPartial = isPartial };

        // An answer can be dropped without loss if it equals that for the series, or if its instance was over a day before the reply.
        bool Matters(Answer answer) => answer.Value != (series?.Value ?? usual) && !(answer.Stamp - answer.Key > TimeSpan.FromDays(1));

        // Whether a new answer for the series also applies to an override that the reply omits. The guest may not know that override, for example if
        // another guest's reply added it. A moved instance follows only if the guest has answered before, and so knows its time.
        bool FollowsSeries(EventPart part) => series is not null && series.Value != usual
            && part.Find(sender) is { } guest && guest.Answer == usual && !(series.Stamp < RepliedAt(guest))
            && (usual != Guest.NeedsAction || complete.IsAtUsualTime(part));
    }

    private void Write(BodyEdit edit, EventPart part, Answer answer, string status)
    {
        foreach (var guest in part.LinesOf(sender))
        {
            var replied = answer.Stamp is { } stamp ? (Guest.RepliedParameter, MessageWriter.TextOf(stamp)) : guest.Copy(Guest.RepliedParameter);
            guest.Set(edit, ("PARTSTAT", answer.Value), ("SCHEDULE-STATUS", status), replied, (Guest.AliasParameter, answer.Alias));
        }
    }

    /// <remarks><c>IsForRange</c> means that the answer is also meant for the following instances, which no stored component covers.</remarks>
    private sealed record Answer(DateTime? Key, string Value, DateTime? Stamp, string? Alias, bool IsForRange);
}
