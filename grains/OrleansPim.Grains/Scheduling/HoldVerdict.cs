using Google.Protobuf;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Scheduling;

/// <summary>Decides for each briefly held job whether it is released, is dropped, becomes a question to the subscriber, or keeps waiting. Pure.</summary>
/// <remarks>See rules H1 and H2 in docs/internals/scheduling.md. A <em>copy</em> is a new event that already has answers or delivery statuses.</remarks>
internal sealed class HoldVerdict
{
    /// <summary>A copy's wait, as a multiple of a deletion's. It waits for the deletion of its original, which may be in another subscriber's outbox.</summary>
    private const int CopyWaits = 8;

    /// <summary>The same factor for a new event that invites in any case, but keeps its copied answers only if the original is deleted.</summary>
    private const int CopiedAnswersWaits = 2;

    /// <summary>A device that deletes this many items in each waiting period may be wiping the calendar.</summary>
    private const int DeletionsInWait = 3;

    /// <summary>With this many new items in its calendar, an event of the kind <c>Addition</c> may be the start of an import.</summary>
    private const int FewNewItems = 3;

    /// <summary>The longest wait of a new event that looks entered by hand. During an import, the next event arrives sooner.</summary>
    private static readonly TimeSpan ShortWait = TimeSpan.FromSeconds(5);

    private readonly SubscriberState _state;
    private readonly DateTimeOffset _now;
    private readonly long _wait;
    private readonly ByteString _recovery;
    private readonly Adoptions? _moved;
    private readonly Dictionary<ByteString, Fate> _fates = [];

    // By the job of a new event that continues an ended one: the trace of the ended event, and its deletion job if that is still held.
    private readonly Dictionary<ByteString, (StoredTrace End, StoredJob? Deletion)> _pairs = [];

    /// <param name="state">The state.</param>
    /// <param name="now">The time.</param>
    /// <param name="wait">How long a deletion waits.</param>
    /// <param name="recovery">The deployment's latest recovery.</param>
    /// <param name="moved">The deletions whose events are in another subscriber's calendar; <see langword="null"/> if that is not known yet.</param>
    public HoldVerdict(SubscriberState state, DateTimeOffset now, TimeSpan wait, ByteString recovery, Adoptions? moved)
    {
        (_state, _now, _wait, _recovery, _moved) = (state, now, (long)wait.TotalMilliseconds, recovery, moved);
        foreach (var job in HeldJobs.All(state.Scheduling).Where(job => HeldJobs.IsMoot(state, job, now) || moved?.Kept.Contains(job.Id) is true))
            _fates[job.Id] = Fate.Drop;
        foreach (var job in HeldJobs.All(state.Scheduling).Where(job => job.IsVoid(state, recovery)))
            _fates.TryAdd(job.Id, Fate.Void);
        DropMovesOfGuests();
        FindPairs();
        var devices = Open().GroupBy(job => job.Hold.Device).ToList();
        foreach (var device in devices)
            JudgeDeletions([.. device.Where(job => job.IsDeletion())], mayLeave: moved is not null);
        foreach (var (id, (_, deletion)) in _pairs)
            _fates[id] = deletion is null ? Fate.Release : deletion.Hold.QuestionUnixMs > 0 ? Fate.Ask : _fates[deletion.Id];
        foreach (var device in devices)
            JudgeCreations(device.Key, [.. device.Where(job => !_fates.ContainsKey(job.Id))]);
    }

    private enum Fate
    {
        Wait,
        Release,
        Ask,
        Drop,

        /// <summary>A copy is dropped, and the person is told that it has invited nobody.</summary>
        Lapse,

        /// <summary>The job is dropped under rule O6, and the subscriber is told.</summary>
        Void,
    }

    /// <summary>The time until the next hold may end; <see langword="null"/> if no job waits on.</summary>
    public TimeSpan? Wait { get; private set; }

    /// <summary>The deletions whose wait is over.</summary>
    public List<StoredJob> DueDeletions { get; } = [];

    /// <summary>Whether <see cref="ToEntry"/> has anything to commit.</summary>
    public bool IsDue => _fates.Values.Any(fate => fate != Fate.Wait) || Questions.AreOutdated(_state, _now, _recovery);

    /// <summary>What the writers of some jobs are told: that their copies have invited nobody, or that the calendar's owner is asked.</summary>
    public IEnumerable<(List<StoredJob> Jobs, AccountNotice Notice)> FindNotices()
    {
        foreach (var device in With(Fate.Ask).Concat(With(Fate.Lapse)).GroupBy(job => job.Hold.Device).Where(device => FindQuestion(device.Key) is null))
        {
            var reason = _fates[device.First().Id] == Fate.Ask ? NoticeReason.OwnerDecides : NoticeReason.LooksImported;
            yield return ([.. device], Questions.NoteUnsent([.. device], reason, _now));
        }
    }

    /// <summary>The entry; its first mutation changes the outbox.</summary>
    /// <param name="told">The jobs whose notice a member has got.</param>
    public EntryContent ToEntry(IReadOnlySet<ByteString> told)
    {
        var change = new SchedulingChanged { RemovedJobs = { With(Fate.Drop).Concat(With(Fate.Lapse)).Concat(With(Fate.Void)).Select(job => job.Id) } };
        foreach (var job in With(Fate.Release))
            Release(job, change);
        var movedOut = With(Fate.Drop).IntersectBy((_moved ?? Adoptions.None).Kept, job => job.Id);
        change.RemovedMemberEvents.AddRange(movedOut.SelectMany(job => MemberEvents.FindMovedOut(_state, job)));
        change.UsedTraces.AddRange(_pairs.Where(pair => _fates[pair.Key] != Fate.Wait).Select(pair => pair.Value.End.Likeness.Uid));
        foreach (var device in With(Fate.Ask).Where(job => !change.ReleasedJobs.Contains(job.Id)).GroupBy(job => job.Hold.Device))
        {
            var question = FindQuestion(device.Key) ?? _now.ToUnixTimeMilliseconds();
            change.Questions.Add(new QuestionAsked { UnixMs = question, Jobs = { device.Select(job => job.Id) } });
        }

        var entry = new EntryContent { Mutations = { change.ToMutation() } };
        foreach (var device in With(Fate.Lapse).GroupBy(job => job.Hold.Device))
        {
            if (FindQuestion(device.Key) is not null || With(Fate.Ask).Any(job => job.Hold.Device == device.Key))
                change.Omissions.Add(new Omission { Device = device.Key, Events = device.Sum(job => 1 + job.Hold.Omitted) });
            else if (!device.All(job => told.Contains(job.Id)))
                entry.Mutations.Add(NoticeState.Raise(Questions.NoteUnsent([.. device], NoticeReason.LooksImported, _now)));
        }

        if (With(Fate.Void).ToList() is [_, ..] lost)
            entry.Mutations.Add(NoticeState.Raise(Questions.NoteUnsent(lost, NoticeReason.Dropped, _now)));
        Questions.Complete(_state, entry, _now);
        return entry;
    }

    private void Release(StoredJob job, SchedulingChanged change)
    {
        // The old event's cancellation is released first, so that the guests' last message is the invitation.
        var (end, predecessor) = _pairs.GetValueOrDefault(job.Id);
        if (predecessor is not null)
            HeldJobs.Release(_state, predecessor, _now, change);
        HeldJobs.Release(_state, job, _now, change);
        if (FindCounterpart(job, end) is { } counterpart)
            change.MovedJobs.Add(new MovedJob { Id = job.Id, Counterpart = counterpart });
        if (end is not null && EventTraces.HasStaleAnswers(job.Hold, end.Likeness))
            change.ResetJobs.Add(job.Id);
    }

    // Returns the digest of the other UID of a move; null if the job is no move. A deletion's trace outlasts an undo, so the old UID must still be absent.
    private ulong? FindCounterpart(StoredJob job, StoredTrace? end)
    {
        if (!job.IsDeletion())
        {
            var isMove = end is not null && EventTraces.IsMove(job.Hold.Likeness, end.Likeness) && EventTraces.FindUid(_state, end.Likeness.Uid) is null;
            return isMove ? end!.Likeness.Uid : null;
        }

        return With(Fate.Release).Where(other => _pairs.GetValueOrDefault(other.Id).Deletion?.Id == job.Id).Select(other => other.Hold.Likeness)
            .FirstOrDefault(created => EventTraces.IsMove(created, job.Hold.Likeness))?.Uid
            ?? (_moved is not null && _moved.Successors.TryGetValue(job.Id, out var adopted) ? adopted
                : EventTraces.FindSuccessor(_state, HeldJobs.WriterOf(job.Hold.Device), job.Hold.Likeness, job.CreatedUnixMs));
    }

    private IEnumerable<StoredJob> Open() => HeldJobs.Brief(_state.Scheduling).Where(job => !_fates.ContainsKey(job.Id));

    private IEnumerable<StoredJob> With(Fate fate) => HeldJobs.All(_state.Scheduling).Where(job => _fates.GetValueOrDefault(job.Id) == fate);

    // A guest's move of an invitation sends nothing: the organizer has the answer already, and does not know the new UID.
    private void DropMovesOfGuests()
    {
        foreach (var job in Open().Where(job => job.IsDeletion() && job.Hold.IsReply).ToList())
        {
            if (EventTraces.FindReplacement(_state.Scheduling, HeldJobs.WriterOf(job.Hold.Device), job.Hold.Likeness, job.CreatedUnixMs) is not { } trace)
                continue;
            _fates[job.Id] = Fate.Drop;
            if (Open().FirstOrDefault(other => !other.IsDeletion() && other.Hold.Likeness.Uid == trace.Likeness.Uid) is { } reply)
                _fates[reply.Id] = Fate.Drop;
        }
    }

    private void FindPairs()
    {
        var used = new HashSet<ulong>();
        foreach (var job in Open().Where(job => !job.IsDeletion()))
        {
            if (EventTraces.FindPredecessors(_state.Scheduling, job.Hold, job.CreatedUnixMs).FirstOrDefault(one => used.Add(one.Likeness.Uid)) is not { } end)
                continue;
            _pairs[job.Id] = (end, HeldJobs.All(_state.Scheduling).LastOrDefault(
                other => other.IsDeletion() && other.Hold.Likeness.Uid == end.Likeness.Uid && !_fates.ContainsKey(other.Id)));
        }
    }

    private void JudgeDeletions(List<StoredJob> deletions, bool mayLeave)
    {
        if (deletions.Count == 0)
            return;
        var isWipe = HeldJobs.IsWipe(_state, deletions);
        var earliest = isWipe ? 0 : deletions.Max(job => HeldJobs.FindEndOfDeleting(_state, job, _wait / DeletionsInWait));
        var isOver = IsOver(deletions, _wait, earliest: earliest);
        foreach (var job in deletions)
        {
            var isMoved = !isWipe && _pairs.Values.Any(pair => pair.Deletion?.Id == job.Id);
            if (isOver && !isMoved)
                DueDeletions.Add(job);
            _fates[job.Id] = isMoved ? Fate.Release : !isOver || !mayLeave ? Fate.Wait : isWipe ? Fate.Ask : Fate.Release;
        }
    }

    private void JudgeCreations(string device, List<StoredJob> jobs)
    {
        var senders = jobs.FindAll(job => job.Hold.Kind != HoldKind.Copy);
        var copies = jobs.FindAll(job => job.Hold.Kind == HoldKind.Copy);
        var fateOfCopies = copies.Count > 0 && IsOver(copies, CopyWaits * _wait) ? Fate.Lapse : Fate.Wait;
        copies.ForEach(copy => _fates[copy.Id] = fateOfCopies);
        if (senders.Count == 0)
            return;
        var burst = FindBurst(device, jobs.FindAll(job => job.CreatedUnixMs >= senders[0].CreatedUnixMs - _wait));
        var fateOfBurst = burst.Count > 0 && IsOver(burst, _wait) ? Fate.Ask : Fate.Wait;
        var events = burst.Select(job => job.Uid).ToHashSet(StringComparer.Ordinal);
        foreach (var job in senders)
        {
            _fates[job.Id] = events.Contains(job.Uid) ? fateOfBurst
                : IsOver(jobs, WaitOf(job), job) ? Fate.Release
                : Fate.Wait;
        }

        long WaitOf(StoredJob job) => job.Hold.HasCopiedAnswers ? CopiedAnswersWaits * _wait
            : MayBeImported(job) ? _wait
            : Math.Min(_wait, (long)ShortWait.TotalMilliseconds);

        bool MayBeImported(StoredJob job) => job.Hold.Kind switch
        {
            HoldKind.Invitation => senders.Where(other => other.Hold.Kind == HoldKind.Invitation).DistinctBy(other => other.Uid).Count() >= HeldJobs.Burst,
            HoldKind.Addition => CountNewItems(job) >= FewNewItems,
            _ => true,
        };
    }

    // Returns the jobs that look like an import. A few invitations after the last imported event are left out, as entered by hand.
    private List<StoredJob> FindBurst(string device, List<StoredJob> jobs)
    {
        var events = jobs.DistinctBy(job => job.Uid).ToList();
        var imported = events.FindAll(job => job.Hold.Kind != HoldKind.Invitation);
        if (events.Count - imported.Count >= HeldJobs.BurstOfInvitations)
            return jobs;
        var isImport = imported.Count >= HeldJobs.Burst
            || (imported.Exists(job => job.Hold.Kind == HoldKind.Import) && FindQuestion(device) is not null)
            || imported.Exists(job => job.Hold.Kind != HoldKind.Copy && CountNewItems(job) > MassDeletion.MinimumItems);
        return isImport ? jobs[..(jobs.FindLastIndex(job => job.Hold.Kind != HoldKind.Invitation) + 1)] : [];
    }

    // Counts all items that were created at about the job's time, because most events of an import have no guests, and so no job.
    private int CountNewItems(StoredJob job) => _state.FindCollection(job.Hold.Calendar.ToId())?.Items is not { } items ? 0
        : items.ChangedSince(Math.Max(0, job.Hold.Sequence - (2 * MassDeletion.MinimumItems))).Take(5 * MassDeletion.MinimumItems)
            .Count(change => items.Find(change.Name) is { } item && Math.Abs(item.CreatedUnixMs - job.CreatedUnixMs) <= _wait);

    private long? FindQuestion(string device) => _state.Scheduling.Asked.LastOrDefault(job => job.Hold.Device == device
        && _fates.GetValueOrDefault(job.Id) is not (Fate.Drop or Fate.Void)
        && Math.Abs(_now.ToUnixTimeMilliseconds() - job.CreatedUnixMs) <= HeldJobs.PauseMs + MassDeletion.Window.TotalMilliseconds)?.Hold.QuestionUnixMs;

    // Whether the wait is over; if not, lowers Wait. Times are in ms. Each change of a device prolongs the wait of its earlier ones, within a bound.
    // An end that is far ahead comes from a wrong clock, and counts as reached.
    private bool IsOver(List<StoredJob> jobs, long wait, StoredJob? only = null, long earliest = 0)
    {
        var latest = only is not null ? only.CreatedUnixMs + (HeldJobs.Burst * wait)
            : jobs.Count >= HeldJobs.Burst ? jobs[0].CreatedUnixMs + wait + (long)MassDeletion.Window.TotalMilliseconds
            : long.MaxValue;
        var left = Math.Max(Math.Min(jobs.Max(job => job.CreatedUnixMs) + wait, latest), earliest) - _now.ToUnixTimeMilliseconds();
        if (left <= 0 || left > 2 * OutboxRules.LongestWait.TotalMilliseconds)
            return true;
        Wait = TimeSpan.FromMilliseconds(Math.Min(left, (long?)Wait?.TotalMilliseconds ?? left));
        return false;
    }
}
