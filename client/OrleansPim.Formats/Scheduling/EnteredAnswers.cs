namespace OrleansPim.Formats.Scheduling;

/// <summary>The answers of other guests that the writer of an upload has changed, as a guest does in the organizer's shared calendar. Pure.</summary>
/// <remarks>
/// This is a three-way merge of the upload, the stored event and the <see cref="AnswerMark"/> ("the mark"), a property in which the upload returns the
/// answers that its writer has read. A "stamp" is the time of a guest's latest reply. The entered answers are written after all other merges, so none of
/// those can drop one.
/// </remarks>
internal sealed class EnteredAnswers
{
    private readonly Dictionary<(DateTime? Instance, string Guest), string> _entered = [];
    private readonly Dictionary<EventPart, AnswerMark> _marks = [];
    private readonly HashSet<EventPart> _delivered = [];
    private readonly ScheduledEvent? _stored;
    private readonly bool _hasReadStored;

    /// <param name="stored"><see langword="null"/> for a new event.</param>
    /// <param name="uploaded"><see langword="null"/> for a deletion.</param>
    /// <param name="hasReadStored">See <see cref="ScheduleChange.HasReadStored"/>.</param>
    public EnteredAnswers(ScheduledEvent? stored, ScheduledEvent? uploaded, bool hasReadStored)
    {
        (_stored, _hasReadStored) = (stored, hasReadStored);
        if (stored?.Organizer is null || uploaded is null)
            return;
        _delivered.UnionWith(stored.Parts.Where(part => ReceivedVersion.OfCopy(part) is not null));

        // Clients shift the overrides of a series that they move, so those no longer match the stored ones.
        var isMoved = uploaded.Master is not null && stored.Master is not null && uploaded.Master.Meaning.Time.Start != stored.Master.Meaning.Time.Start;
        foreach (var part in uploaded.Parts.Where(part => part.Key is null || !isMoved))
        {
            if (stored.PartAt(part.Key) is { } old)
                Compare(uploaded, part, old, MarkOf(AnswerMark.IsIn(part) ? part : uploaded.Master ?? part));
        }

        // An answer for the series also applies to a stored override that the upload lacks, unless the guest has answered differently for it.
        foreach (var unseen in stored.Overrides.Values.Where(part => uploaded.PartOf(part.Key) is null))
        {
            foreach (var guest in unseen.Guests.Where(guest => guest.Answer == stored.Master?.Find(guest.Key)?.Answer))
            {
                if (_entered.TryGetValue((null, guest.Key), out var answer))
                    _entered[(unseen.Key, guest.Key)] = answer;
            }
        }
    }

    private enum Difference
    {
        /// <summary>Only the stored answer has changed since the writer read it.</summary>
        Stale,

        /// <summary>Only the writer has changed it.</summary>
        Entered,

        /// <summary>Both have, or the upload does not tell.</summary>
        Conflict,
    }

    /// <summary>Whether storing the upload would lose either an entered answer or a reply.</summary>
    public bool HasConflict { get; private set; }

    public bool IsEmpty => _entered.Count == 0;

    public bool Contains(EventPart part, Guest guest) => _entered.ContainsKey((part.Key, guest.Key));

    /// <summary>Writes the entered answers into the result of the other merges.</summary>
    public ScheduledEvent ApplyTo(ScheduledEvent merged) => IsEmpty ? merged : merged.Edit(edit =>
    {
        foreach (var part in merged.Parts)
        {
            foreach (var guest in part.Guests)
            {
                if (_entered.TryGetValue((part.Key, guest.Key), out var answer) && answer != guest.Answer)
                    guest.Set(edit, ("PARTSTAT", answer));
            }
        }
    });

    private AnswerMark MarkOf(EventPart part) => _marks.TryGetValue(part, out var mark) ? mark : _marks[part] = new AnswerMark(part);

    private void Compare(ScheduledEvent uploaded, EventPart part, EventPart old, AnswerMark read)
    {
        var hasStatusMark = StatusMark.IsIn(part);
        foreach (var guest in part.Guests.DistinctBy(guest => guest.Key).Where(guest => guest.Key != _stored!.OwnAddress))
        {
            var known = old.Find(guest.Key);
            var isSame = guest.Answer == (known?.Answer ?? Guest.NeedsAction);
            if (isSame && !RepeatsUnseenReply(guest, old, read, hasStatusMark))
                continue;
            var difference = isSame ? Difference.Entered
                : known is not null ? Classify(guest, known, read, old)
                : read.AnswerOf(guest) == guest.Answer ? Difference.Stale
                : Difference.Entered;

            // Some clients reset the answers for a new time themselves, which costs no reply that would have stayed.
            if (difference == Difference.Conflict && guest.Answer == Guest.NeedsAction && _stored!.IsOrganizedByOwn && IsRescheduled())
                difference = Difference.Entered;
            HasConflict |= difference == Difference.Conflict;
            if (difference == Difference.Entered)
                _entered[(part.Key, guest.Key)] = guest.Answer;
        }

        bool IsRescheduled() => uploaded.MeaningAt(part.Key).Time != _stored!.MeaningAt(part.Key).Time;
    }

    // Whether the writer has entered the same answer as a reply that the writer has not read. This matters only with a new time, which resets the reply.
    // An upload with the status mark comes from a client that preserves our properties, so it would have returned an answer mark too.
    // A stamp without the answer mark is that of a reply which a version before 0.6.0 recorded, and which the writer has read.
    private bool RepeatsUnseenReply(Guest guest, EventPart old, AnswerMark read, bool hasStatusMark) => guest.Answer != Guest.NeedsAction
        && (!read.IsMissing || (hasStatusMark && guest.Line.Parameter(Guest.RepliedParameter) is null))
        && read.AnswerOf(guest) != guest.Answer && MarkOf(old).AnswerOf(guest) == guest.Answer;

    /// <param name="guest">The uploaded line.</param>
    /// <param name="known">The stored line, which has another answer.</param>
    /// <param name="read">The uploaded mark.</param>
    /// <param name="old">The stored component.</param>
    private Difference Classify(Guest guest, Guest known, AnswerMark read, EventPart old)
    {
        // Android omits an answer that it cannot store, such as DELEGATED. That takes nothing back.
        if (guest.Line.Parameter("PARTSTAT") is null)
            return Difference.Stale;

        // Versions before 0.6.0 neither write nor update the mark.
        var (seen, isMarked, stamp) = (read.AnswerOf(guest), MarkOf(old).AnswerOf(known) == known.Answer, known.Line.Parameter(Guest.RepliedParameter));

        // Only a reply changes an answer in the organizer's copy behind a writer's back.
        if (_stored!.IsOrganizedByOwn && (!guest.IsServerScheduled || (stamp is null && known.Status is not (Guest.Replied or Guest.RepliedInPart))))
            return isMarked && seen == guest.Answer && seen != Guest.NeedsAction ? Difference.Stale : Difference.Entered;

        // Two replies may share a stamp, so it counts only where a mark is missing.
        if ((read.IsMissing || !isMarked) && stamp is not null && stamp == guest.Line.Parameter(Guest.RepliedParameter))
            return Difference.Entered;
        if (seen == guest.Answer)
            return Difference.Stale;
        var getsNoAnswers = !_stored.IsOrganizedByOwn && MarkOf(old).IsMissing && !_delivered.Contains(old);
        return seen == known.Answer || getsNoAnswers || (_hasReadStored && read.IsMissing) ? Difference.Entered : Difference.Conflict;
    }
}
