using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Ledger.Upkeep;

/// <summary>Folds the tail into segments and writes snapshots in the background, at most one of each at a time. The next head references the results.</summary>
/// <remarks>Not thread-safe: all calls and continuations on one scheduler.</remarks>
internal sealed class LedgerUpkeep<TState>(LedgerBlobs blobs, LedgerSettings settings)
    where TState : class, ILedgerState<TState>
{
    private Task _folding = Task.CompletedTask;
    private Task _snapshotting = Task.CompletedTask;
    private Fold? _fold;
    private ReplicationException? _foldFailure;
    private WrittenSnapshot? _snapshot;

    // Set when a snapshot contradicted its state, and stops automatic snapshots: the same bug would spoil the next one, which is due after every commit.
    private bool _hasDiscardedSnapshot;

    // StoredLength at this instance's last snapshot. Without it, an estimate that is too low would look like a shrunken state after every commit.
    private long _lengthAtSnapshot = long.MaxValue;

    /// <summary>Whether a fold or a snapshot is written, and no head references it yet.</summary>
    public bool HasResults => _fold is not null || _snapshot is not null;

    /// <summary>Whether a fold or a snapshot is being written.</summary>
    public bool IsRunning => !_folding.IsCompleted || !_snapshotting.IsCompleted;

    /// <summary>Whether a snapshot is being written.</summary>
    public bool IsSnapshotting => !_snapshotting.IsCompleted;

    /// <summary>Adds the finished fold and snapshot to a head. Call <see cref="Settle"/> once that head is committed.</summary>
    public LedgerHead Complete(LedgerHead head)
    {
        if (_fold is not null)
            head = head.With(_fold);
        if (_snapshot is not null && HasWrongSnapshot(head))
            head = head.WithoutSnapshots(blobs.WrongSnapshots);
        return _snapshot is null ? head : head.With(_snapshot.Reference);
    }

    /// <summary>Takes over a snapshot that the caller wrote.</summary>
    public void Adopt(WrittenSnapshot? snapshot) => _snapshot = snapshot;

    /// <summary>The blobs to which <see cref="Complete"/> adds references. The garbage collector's rule G3 applies to each.</summary>
    public IEnumerable<BlobKey> Names()
    {
        if (_fold is not null)
            yield return blobs.Keys.Segment(BlobHash.Of(_fold.Segment.Sha256));
        if (_fold?.Index is { } index)
            yield return blobs.Keys.Index(BlobHash.Of(index.Sha256));
        foreach (var blob in _snapshot?.Blobs ?? [])
            yield return blob;
    }

    /// <summary>Discards the finished results, because their blobs may have been deleted. The work is repeated when it is next due.</summary>
    public void Forget() => (_fold, _snapshot, _lengthAtSnapshot) = (null, null, long.MaxValue);

    /// <summary>Clears the results that a committed head references, and starts the work that is now due.</summary>
    public void Settle(LedgerHead head, TState state)
    {
        if (_fold is not null && head.TailStart > _fold.Segment.LastSequence)
            _fold = null;
        if (_snapshot is not null && head.Snapshots.Count > 0 && head.Snapshots[^1].Sha256 == _snapshot.Reference.Sha256)
            _snapshot = null;
        if (head.TailLength > settings.Options.TailSoftLimit)
            BeginFold(head);
        if (SnapshotSchedule.IsDue(head, settings.Options) || HasShrunk(head, state) || HasWrongSnapshot(head))
            BeginSnapshot(head, state);
    }

    /// <summary>Whether the ledger should write a packed snapshot once it is idle.</summary>
    public bool IsPackingDue(LedgerHead head) =>
        !_hasDiscardedSnapshot && blobs.Blobs.Compressor.IsEnabled && SnapshotSchedule.IsPackingDue(head, settings.Options);

    /// <summary>Starts a snapshot of the state at <paramref name="head"/>, unless one is being written or is not referenced yet.</summary>
    public void BeginSnapshot(LedgerHead head, TState state)
    {
        if (_snapshot is null && _snapshotting.IsCompleted && !_hasDiscardedSnapshot)
            _snapshotting = SnapshotAsync(state, head);
    }

    /// <summary>Folds the full tail of <paramref name="head"/>, and waits for the result.</summary>
    /// <exception cref="ReplicationException">The fold failed; the ledger is unchanged.</exception>
    public async Task FoldNowAsync(LedgerHead head)
    {
        BeginFold(head);
        await _folding;

        // A fold that started at an earlier head leaves the later entries in the tail, which may then still be nearly full.
        if (_fold is { } older && older.Segment.LastSequence < head.Sequence)
        {
            _fold = null;
            BeginFold(head);
            await _folding;
        }

        if (_fold is null)
            throw new QuorumUnavailableException($"The tail of ledger {blobs.Keys.Id} is full and could not be folded.", _foldFailure);
    }

    /// <summary>Folds the tail before entries make a fold due, so that their commit references the result, and no further commit is needed.</summary>
    /// <remarks>A failure is only logged: the fold is then due after the commit.</remarks>
    /// <param name="head">The committed head.</param>
    /// <param name="addedLength">The bytes that the entries add to the tail.</param>
    public Task FoldAheadAsync(LedgerHead head, int addedLength)
    {
        var limit = settings.Options.TailSoftLimit;
        if (head.TailLength + addedLength <= limit || addedLength > limit / 2)
            return Task.CompletedTask;

        // Merging segments leaves garbage, whose collection costs more than the saved reads. But once each snapshot replaces one, there is garbage anyway.
        BeginFold(head, mergesEagerly: head.Snapshots.Count == LedgerHead.MaximumSnapshots);
        return _folding;
    }

    /// <summary>Writes a snapshot now, even if none is due.</summary>
    public async Task SnapshotNowAsync(TState state, LedgerHead head)
    {
        await _snapshotting;
        _snapshotting = SnapshotAsync(state, head);
        await _snapshotting;
    }

    /// <summary>Waits until no fold or snapshot is being written.</summary>
    public Task WhenIdleAsync() => Task.WhenAll(_folding, _snapshotting);

    private bool HasWrongSnapshot(LedgerHead head) =>
        blobs.WrongSnapshots.Count > 0 && head.Snapshots.Any(snapshot => blobs.WrongSnapshots.Contains(snapshot.Sha256));

    private bool HasShrunk(LedgerHead head, TState state) => head.Snapshots is [.., var newest] && newest.Sequence < head.Sequence
        && SnapshotSchedule.HasShrunk(Math.Min(newest.Length, _lengthAtSnapshot), state.StoredLength);

    private void BeginFold(LedgerHead head, bool mergesEagerly = false)
    {
        if (_fold is null && _folding.IsCompleted)
            _folding = FoldAsync(head, mergesEagerly);
    }

    private async Task FoldAsync(LedgerHead head, bool mergesEagerly)
    {
        try
        {
            // Segments that the finished snapshot covers are not merged, so they need not be readable.
            _fold = await SegmentFolding.FoldAsync(blobs, _snapshot is null ? head : head.With(_snapshot.Reference), mergesEagerly, CancellationToken.None);
        }
        catch (ReplicationException exception)
        {
            _foldFailure = exception;
            LedgerLog.FoldFailed(settings.Logger, blobs.Keys.Id, exception);
        }
    }

    private async Task SnapshotAsync(TState state, LedgerHead head)
    {
        try
        {
            if (state.IsPartial)
                state = await new LedgerReplay<TState>(blobs, head, settings.Logger).RunAsync(CancellationToken.None);
            _snapshot = await SnapshotWriter.WriteAsync(blobs, state, head.Chain, settings.Time.GetUtcNow(), CancellationToken.None);
            _lengthAtSnapshot = state.StoredLength;
        }
        catch (CorruptReplicasException exception) when (exception.IsContradiction)
        {
            // If the state is still partial, the replay has failed, and the fault may be an earlier writer's.
            if (!state.IsPartial)
                settings.DiscardedSnapshots.Writer.TryWrite(blobs.Keys.Id);
            _hasDiscardedSnapshot = true;
            blobs.Blobs.Violations.Add(IntegrityViolation.Ledger);
            LedgerLog.Contradicted(settings.Logger, blobs.Keys.Id, head.WriterRelease, exception.Message);
        }
        catch (ReplicationException exception)
        {
            LedgerLog.SnapshotFailed(settings.Logger, blobs.Keys.Id, exception);
        }
    }
}
