using System.Diagnostics;
using Google.Protobuf;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger.Upkeep;

namespace OrleansPim.Replication.Ledger;

/// <summary>Takes the entries of one open ledger to a quorum, one exchange at a time, and tells those who wait.</summary>
/// <remarks>
/// <para>
/// An exchange commits all entries that wait and have room in the head (group commit), or only asks whether this memory is the newest. Who comes
/// while one is in flight waits for the next. Memory follows the ledger, never leads it:
/// </para>
/// <code>
/// the exchange ends          Committed        the entries that wait    the memory
/// on a quorum                has the entries  go out with the next     stays
/// with nothing done          stays            are refused              stays
/// fenced, unknown, corrupt   stays            are refused              is dropped for good
/// </code>
/// <para>Not thread-safe: all calls and continuations on one scheduler (a grain's).</para>
/// </remarks>
internal sealed class CommitPump<TState>(
    LedgerSettings settings, LedgerBlobs blobs, HeadRegister heads, LedgerUpkeep<TState> upkeep, LedgerHead opened, TState state)
    where TState : class, ILedgerState<TState>
{
    /// <summary>The most entries that wait for a commit.</summary>
    private const int MaximumPending = 1_000;

    private readonly List<PendingEntry> _pending = [];
    private List<PendingRead> _readers = [];
    private EntryChain _decidedChain = opened.Chain;
    private bool _isUpkeepWaiting;

    /// <summary>The state at the newest entry that is committed.</summary>
    public TState Committed { get; private set; } = state;

    /// <summary>The state after the entries that wait for a commit: decide against it, never answer from it.</summary>
    public TState Decided { get; private set; } = state;

    /// <summary>The newest committed head.</summary>
    public LedgerHead Head { get; private set; } = opened;

    /// <summary>Why this memory must not be used any more; <see langword="null"/> while it may.</summary>
    public ReplicationException? Dropped { get; private set; }

    /// <summary>The timestamp at which the last exchange began that a quorum answered well.</summary>
    public long HeardAt { get; set; }

    /// <summary>Completes when nobody waits any more; never fails.</summary>
    public Task Idle { get; private set; } = Task.CompletedTask;

    /// <summary>Commits the results of upkeep when no entry follows that would.</summary>
    public IdleUpkeep IdleUpkeep => field ??= new IdleUpkeep(settings, IsUpkeepDue, FinishUpkeepAsync);

    /// <summary>Commits one entry.</summary>
    /// <param name="draft">Decided against <see cref="Decided"/> without a pause since.</param>
    /// <param name="cancellationToken">Stops the wait, not the commit.</param>
    /// <returns>The entry: durable on a quorum, and applied to <see cref="Committed"/>.</returns>
    /// <exception cref="QuorumUnavailableException">Nothing was done.</exception>
    /// <exception cref="FencedException">Nothing was done; the memory is dropped.</exception>
    /// <exception cref="OutcomeUnknownException">May or may not be done; the memory is dropped.</exception>
    /// <exception cref="CorruptReplicasException">The head cannot be trusted; the memory is dropped.</exception>
    public async Task<Entry> AppendAsync(EntryDraft draft, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(draft.Content.Length, Entry.MaximumContentLength);
        OneScheduler.Demand();
        if (Dropped is not null)
            throw new FencedException("The in-memory state of this ledger was discarded.", Dropped);
        if (draft.CondemnationsSeen is { } condemnationsSeen && condemnationsSeen != Head.Condemnations)
            throw new QuorumUnavailableException(
                "Blobs were condemned by garbage collection after the content of this change was checked; the content must be checked again.");
        if (_pending.Count >= MaximumPending)
            throw new QuorumUnavailableException($"{MaximumPending} changes are already waiting for a commit.");
        var entry = Entry.Create(draft, _decidedChain.Sequence + 1, _decidedChain.Hash, settings.WriterRelease);
        var pending = new PendingEntry(entry, Decided.Apply(entry));
        (Decided, _decidedChain) = (pending.After, _decidedChain.Next(entry));
        _pending.Add(pending);
        StartPump();
        return await OneScheduler.WaitAsync(pending.Outcome.Task, cancellationToken) is { } failure ? throw failure : entry;
    }

    /// <summary>Waits until a quorum has said, after this call, that <see cref="Committed"/> is the newest; includes all entries decided before.</summary>
    /// <inheritdoc cref="AppendAsync"/>
    public async Task ConfirmAsync(CancellationToken cancellationToken)
    {
        OneScheduler.Demand();
        if (Dropped is not null)
            throw new FencedException("The in-memory state of this ledger was discarded.", Dropped);
        var reader = new PendingRead(
            _decidedChain.Sequence, new TaskCompletionSource<ReplicationException?>(TaskCreationOptions.RunContinuationsAsynchronously));
        _readers.Add(reader);
        StartPump();
        if (await OneScheduler.WaitAsync(reader.Outcome.Task, cancellationToken) is { } failure)
            throw failure;
    }

    /// <summary>Takes the same state in another form, such as whole instead of partial.</summary>
    /// <param name="committed">The state at <see cref="Head"/>.</param>
    public void Replace(TState committed)
    {
        Decided = Committed = committed;
        for (var index = 0; index < _pending.Count; index++)
        {
            Decided = Decided.Apply(_pending[index].Entry);
            _pending[index] = _pending[index] with { After = Decided };
        }
    }

    /// <summary>Drops the memory. What is in flight is judged by its answers first; what was never sent is not done.</summary>
    public async Task CloseAsync()
    {
        var closed = new QuorumUnavailableException("The ledger was closed.");
        Dropped ??= closed;
        await Idle;
        Drop(closed);
    }

    // Only as the leader: upkeep is no reason to fence another writer.
    private bool IsUpkeepDue() =>
        Dropped is null && heads.IsLeader && (upkeep.IsRunning || upkeep.HasResults || heads.IsCompressionDue || upkeep.IsPackingDue(Head));

    private async Task FinishUpkeepAsync()
    {
        blobs.Blobs.Compressor.IsBusy = false;
        if (upkeep.IsPackingDue(Head))
            upkeep.BeginSnapshot(Head, Committed);
        await Task.WhenAny(upkeep.WhenIdleAsync());
        _isUpkeepWaiting = true;
        StartPump();
        await Idle;
    }

    private bool TakeUpkeep()
    {
        var isWaiting = _isUpkeepWaiting;
        _isUpkeepWaiting = false;
        return isWaiting && heads.IsLeader && (upkeep.HasResults || heads.IsCompressionDue)
            && upkeep.Complete(Head).CalculateLength() <= LedgerHead.MaximumLength;
    }

    private void StartPump()
    {
        if (Idle.IsCompleted)
            Idle = PumpAsync();
    }

    private async Task PumpAsync()
    {
        // Calls that are queued on the scheduler already get their turn first, and go out in the same commit.
        await Task.Yield();
        while (Dropped is null)
        {
            var writes = TakeUpkeep() || _pending.Count > 0;
            if (!writes && _readers.Count == 0)
                return;
            var readers = _readers;
            _readers = [];
            var startedAt = settings.Time.GetTimestamp();
            ReplicationException? failure = null;
            try
            {
                if (writes)
                    await CommitAsync();
                else
                    await heads.ConfirmAsync(CancellationToken.None);
                HeardAt = startedAt;
            }
            catch (ReplicationException exception)
            {
                Fail(failure = exception);
            }
            catch (Exception exception)
            {
                // Nobody awaits the pump, so a fault in it is handed to those who wait instead of being lost.
                Fail(failure = new OutcomeUnknownException($"An unexpected error occurred while committing to ledger {blobs.Keys.Id}.", exception));
            }

            foreach (var reader in readers)
            {
                // A commit may have had no room for all that the reader waits for.
                if (failure is null && reader.Sequence > Head.Sequence)
                    _readers.Add(reader);
                else
                    reader.Outcome.SetResult(failure);
            }
        }
    }

    private async Task CommitAsync()
    {
        using var span = ReplicationTrace.StartCommit(_pending, static pending => pending.Cause);
        blobs.Blobs.Compressor.IsBusy = _pending.Count > 0 && IdleUpkeep.IsBusy;
        var (head, count) = _pending.Count > 0 ? await NextHeadAsync() : (UpkeepHead(), 0);
        if (Head.Condemned.Count > 0)
            head = await SpareAsync(head, _pending[..count]);
        var isCurrent = await heads.WriteAsync(head);
        var committed = _pending[..count];
        _pending.RemoveRange(0, count);
        Committed = count > 0 ? committed[^1].After : Committed;
        Head = head;
        foreach (var pending in committed)
            pending.Outcome.SetResult(null);
        if (!isCurrent)
            throw new FencedException($"Ledger {blobs.Keys.Id} has newer entries from another writer.");
        upkeep.Settle(head, Committed);
        if (count > 0)
            IdleUpkeep.NoteCommit();
    }

    private async Task<(LedgerHead Head, int Count)> NextHeadAsync()
    {
        // Twice at most: a folded head has room for any entry.
        for (var isFolded = false; ; isFolded = true)
        {
            var head = upkeep.Complete(Head);
            var room = head.CalculateRoom();
            var batch = new List<Entry>();
            foreach (var pending in _pending)
            {
                var length = pending.Entry.Bytes.Length + LedgerHead.EntryOverhead;
                if (length > room)
                    break;
                room -= length;
                batch.Add(pending.Entry);
            }

            if (batch.Count > 0)
                return (head.With(batch, settings.WriterRelease, Summarize(_pending[batch.Count - 1].After, room)), batch.Count);
            if (isFolded)
                throw new InvalidOperationException(
                    $"A folded head of {head.CalculateLength()} bytes has no space for an entry of {_pending[0].Entry.Bytes.Length} bytes.");
            await FoldNowAsync();
        }
    }

    // The last entries may have left no room for a summary.
    private LedgerHead UpkeepHead()
    {
        var head = upkeep.Complete(Head);
        return head.Summary is null ? head.With([], head.WriterRelease, Summarize(Committed, head.CalculateRoom())) : head;
    }

    // Entries come first: a head without a summary only makes the next poll open the ledger.
    private ByteString? Summarize(TState after, int room) => after.Summarize(LedgerHead.SummaryRoomOf(room, settings.Regions));

    private async Task FoldNowAsync()
    {
        try
        {
            await upkeep.FoldNowAsync(Head);
        }
        catch (QuorumUnavailableException)
        {
            // What an older head names may have been collected: then this memory is to be dropped, or it would never fold again.
            await heads.ConfirmAsync(CancellationToken.None);
            throw;
        }
    }

    // See GarbageCollector. Only a leader of another ledger object condemns, which fences this one: so what is condemned now was
    // condemned when this ledger was opened, and nothing else can be condemned before this head is chosen or refused.
    private async Task<LedgerHead> SpareAsync(LedgerHead head, IReadOnlyList<PendingEntry> entries)
    {
        var named = upkeep.Names()
            .Concat(entries.SelectMany(pending => TState.ContentOf(pending.Entry)).Select(blobs.Keys.Content))
            .Where(Head.Condemned.Contains).ToHashSet();
        try
        {
            foreach (var blob in named)
            {
                if (!await blobs.Blobs.RenewAsync(blob, CancellationToken.None))
                    throw new QuorumUnavailableException($"Blob {blob} was deleted by garbage collection; the operation that references it must be repeated.");
            }
        }
        catch (ReplicationException)
        {
            // A fold or a snapshot that cannot be named must not keep every later entry from being committed.
            upkeep.Forget();
            throw;
        }

        return named.Count > 0 ? head.Sparing(named) : head;
    }

    private void Fail(ReplicationException failure)
    {
        // Only where nothing was done and nobody else wrote is the memory as good as before.
        if (failure is not QuorumUnavailableException)
            Drop(failure);
        else
            Forget(failure);
    }

    private void Drop(ReplicationException reason)
    {
        if (Dropped is null && reason is FencedException)
            LedgerLog.Superseded(settings.Logger, blobs.Keys.Id, reason);
        Dropped ??= reason;
        Forget(reason);
        Refuse(long.MinValue, reason);
        IdleUpkeep.Stop();
    }

    private void Forget(ReplicationException reason)
    {
        var forgotten = _pending.ToArray();
        _pending.Clear();
        (Decided, _decidedChain) = (Committed, Head.Chain);
        foreach (var pending in forgotten)
            pending.Outcome.SetResult(reason);

        // Who waited for an entry that is forgotten must not be told by the next exchange that all is well.
        Refuse(Head.Sequence, reason);
    }

    private void Refuse(long above, ReplicationException reason)
    {
        var refused = _readers.Where(reader => reader.Sequence > above).ToArray();
        _readers.RemoveAll(reader => reader.Sequence > above);
        foreach (var reader in refused)
            reader.Outcome.SetResult(reason);
    }

    /// <summary>An entry that is decided but not committed yet, and the state after it.</summary>
    private sealed record PendingEntry(Entry Entry, TState After)
    {
        /// <summary>What the change is part of, for traces; <see langword="null"/> where there are none.</summary>
        public Activity? Cause { get; } = Activity.Current;

        /// <summary>Completes with <see langword="null"/> once the entry is committed, or with why it is not.</summary>
        /// <remarks>A result instead of a fault: a caller that has gone leaves no unobserved exception behind.</remarks>
        public TaskCompletionSource<ReplicationException?> Outcome { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    /// <summary>Somebody who waits until a quorum has said that what was decided before is the newest.</summary>
    /// <param name="Sequence">The newest entry decided when the wait began: it has to be committed as well.</param>
    /// <param name="Outcome">What went wrong; <see langword="null"/> if nothing did.</param>
    private readonly record struct PendingRead(long Sequence, TaskCompletionSource<ReplicationException?> Outcome);
}
