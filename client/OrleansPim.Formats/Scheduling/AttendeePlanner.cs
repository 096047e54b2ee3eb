namespace OrleansPim.Formats.Scheduling;

/// <summary>Plans the reply that a guest's change of their copy causes (RFC 6638 section 3.2.2).</summary>
internal sealed class AttendeePlanner(ScheduledEvent? before, ScheduledEvent? after, ScheduleChange change)
{
    public SchedulePlan Plan()
    {
        var stored = after is null ? null : ScheduleEdit.WithoutForceSend(after);
        var (plan, current) = (new SchedulePlan(stored?.Body, [], null), (after ?? before)!);
        if (!change.SendsReply || current.Organizer is not { } organizer || !current.Parts.All(part => part.Organizers.All(one => one.IsServerScheduled)))
            return plan;
        var answers = after is null ? AnswersToDeletion(before!) : AnswersToEdit(after);
        if (answers.Count == 0 || (after?.IsPast(change.Now) != false && before?.IsPast(change.Now) != false))
            return plan;
        if (!organizer.IsValid)
            return plan with { InvalidAddresses = [organizer.Key] };
        return plan with { Messages = [new(ItipMethod.Reply, ItipWriter.WriteReply(current, current.OwnAddress!, answers, stamp: null), [organizer.Key])] };
    }

    /// <summary>An invitation that was never answered is deleted silently, so that spam gets no reaction.</summary>
    private static List<InstanceAnswer> AnswersToDeletion(ScheduledEvent deleted)
    {
        var answers = deleted.Parts.Select(part => AnswerAt(deleted, part.Key)).OfType<InstanceAnswer>().DistinctBy(answer => answer.Key).ToList();
        return answers.Exists(answer => answer.Answer is not (Guest.NeedsAction or Guest.Declined))
            ? [.. answers.Select(answer => answer with { Answer = Guest.Declined })]
            : [];
    }

    private static InstanceAnswer? AnswerAt(ScheduledEvent? version, DateTime? key) =>
        version?.PartAt(key) is { } part && version.IsActive(part) && part.Find(version.OwnAddress) is { } own ? new(version, key, own.Answer) : null;

    private List<InstanceAnswer> AnswersToEdit(ScheduledEvent edited)
    {
        var isForced = change.IsForced || edited.Parts.Any(part => part.Organizers.Any(organizer => organizer.Forces("REPLY")));

        // A new item that already has a delivery status is a copy of an event that was answered elsewhere.
        if (before is null && edited.Organizer!.Status is not null && !isForced)
            return [];
        var keys = edited.Parts.Concat(before?.Parts ?? []).Select(part => part.Key);
        if (before is not null)
            keys = keys.Concat(edited.Excluded.Except(before.Excluded).Concat(before.Excluded.Except(edited.Excluded)).Select(key => (DateTime?)key));
        var answers = keys.Distinct().Select(key => isForced ? AnswerAt(edited, key) : ChangedAnswerAt(edited, key)).OfType<InstanceAnswer>().ToList();

        // The organizer applies an answer for the series to the instances that the reply does not name.
        if (answers.Find(answer => answer.Key is null) is { } series)
        {
            answers.AddRange(edited.Overrides.Keys.Select(key => AnswerAt(edited, key)).OfType<InstanceAnswer>()
                .Concat(AnswersToDeletedInstances(edited)).Where(one => one.Answer != series.Answer));
        }

        return [.. answers.DistinctBy(answer => answer.Key).OrderBy(answer => answer.Key)];
    }

    /// <summary>Declines again the instances that the guest has deleted. The organizer may have reset these answers, or never have received them.</summary>
    private IEnumerable<InstanceAnswer> AnswersToDeletedInstances(ScheduledEvent edited) => ReceivedExceptions.Of(edited) is not { } received ? []
        : edited.Excluded.Where(key => key > change.Now.UtcDateTime.AddDays(-1) && edited.PartOf(key) is null && !received.IsRemoved(key))
            .Select(key => new InstanceAnswer(edited, key, Guest.Declined) { SequenceOfMoved = received.SequenceOfMoved(key) });

    private InstanceAnswer? ChangedAnswerAt(ScheduledEvent edited, DateTime? key)
    {
        var (old, current) = (AnswerAt(before, key), AnswerAt(edited, key));
        if (edited.PartAt(key) is null)
        {
            var isSilent = old?.Answer is null or Guest.Declined || (old.Answer == Guest.NeedsAction && edited.Master is null);
            return isSilent ? null : old! with { Answer = Guest.Declined };
        }

        // A client that applies an update from a mail resets the answer itself, which is no reply.
        if (current is null || (current.Answer == Guest.NeedsAction && (old is null || edited.IsRescheduled(key, before!))))
            return null;
        return current.Answer == old?.Answer ? null : current;
    }
}

/// <summary>A guest's answer for one instance (for the series if the key is null), and the version of the event that describes the instance.</summary>
internal sealed record InstanceAnswer(ScheduledEvent Event, DateTime? Key, string Answer)
{
    /// <summary>The <c>SEQUENCE</c> of a moved instance that the guest has deleted. Only the deleted override had its time, so the reply has none.</summary>
    public int? SequenceOfMoved { get; init; }
}
