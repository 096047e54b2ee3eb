using OrleansPim.Grains.State;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Format;
using OrleansPim.Replication.Ledger.Upkeep;
using OrleansPim.Replication.Register;
using OrleansPim.Vault.History;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Reading;

namespace OrleansPim.Vault.Restoring;

/// <summary>Writes the older history that a full restore has left pending, behind a placeholder in the head, while the subscriber is served.</summary>
/// <remarks>
/// The history is written first, and counts only if its chain of hashes ends in the entry that the placeholder names. One commit of the head then
/// replaces the placeholder, and changes no entry. It fences the grain like any second writer, and is repeated if the grain was faster. No blob can be
/// condemned in between, because garbage collection needs the whole history, and so cannot run while part of it is pending. Thread-safe.
/// </remarks>
internal sealed class HistoryWriteBack(LedgerSettings settings, PackReader packs)
{
    private const int MaximumCommits = 16;

    /// <summary>Replaces the placeholder, if the ledger has one and the vault has the whole history before it.</summary>
    /// <param name="history">All pieces of the subscriber.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>Whether a history was added.</returns>
    /// <exception cref="ReplicationException">The history may or may not be added; repeat the call.</exception>
    /// <exception cref="Storage.VaultUnavailableException">The vault cannot be read.</exception>
    public async Task<bool> RunAsync(VaultHistory history, CancellationToken cancellationToken)
    {
        if (await settings.ReadHeadAsync(history.Subscriber, cancellationToken) is not { } head
            || await PendingHistory.FindAsync(settings.NewBlobs(history.Subscriber), head, cancellationToken) is not { } pending)
        {
            return false;
        }

        // A fork that was accepted since the restore has made the pending entries a former history.
        for (var candidate = history; candidate is not null; candidate = candidate.Former)
        {
            if (await TryWriteAsync(candidate, pending.End, cancellationToken))
                return true;
        }

        return false;
    }

    private async Task<bool> TryWriteAsync(VaultHistory history, EntryChain end, CancellationToken cancellationToken)
    {
        var (blobs, isReached) = (settings.NewBlobs(history.Subscriber), false);

        // A history may begin with a state, as after a pruning. But a state that only stands in for this pending history says nothing of what came before.
        var states = history.Pieces.Concat(history.Others).Where(stored => stored.Piece.Kind == PieceKind.State && stored.Piece.Last == end.Sequence);
        var isStandIn = states.Any() && states.All(stored => stored.Piece.Reason is not null);
        var replay = new HistoryReplay(packs, history, SubscriberState.Empty, new HistoryMoment(end.Sequence - (isStandIn ? 1 : 0), null)) { Applies = false };
        var writer = new HistoryWriter(blobs, settings);
        await foreach (var run in replay.ReadAsync(cancellationToken))
        {
            if (replay.Lost.Count > 0)
                break;
            await writer.AddAsync([.. run.Where(entry => entry.Sequence <= end.Sequence)], cancellationToken);
            isReached = run.Any(entry => entry.Chain == end);
            if (replay.Chain.Sequence >= end.Sequence)
                break;
        }

        if (!isReached && replay.Beginning?.Chain != end)
            return false;
        await CommitAsync(blobs, writer, await writer.FlushAsync(cancellationToken), replay.Beginning, end, cancellationToken);
        await blobs.Blobs.Background.WhenIdleAsync(ContentCopy.LaggardPatience, settings.Time);
        return true;
    }

    private async Task CommitAsync(
        LedgerBlobs blobs, HistoryWriter writer, IReadOnlyList<SegmentReference> older, LedgerMemory<SubscriberState>? start, EntryChain end,
        CancellationToken cancellationToken)
    {
        var writtenAt = settings.Regions.Recoveries.LastRestore?.Since ?? settings.Time.GetUtcNow();
        var first = older.Count > 0 ? await WriteStartAsync() : null;
        await UpdateLoop.AtMostOnce(MaximumCommits).RunConditionalAsync($"Ledger {blobs.Keys.Id}", AttemptAsync, cancellationToken);

        async Task<(bool IsDone, bool IsWritten)> AttemptAsync()
        {
            await using var register = settings.NewRegister(blobs.Keys.Head);
            var heads = new HeadRegister(register, blobs, settings);
            var head = await heads.OpenAsync(forWriting: true, cancellationToken);
            if (head is null || await PendingHistory.FindAsync(blobs, head, cancellationToken) is not { } pending)
                return (IsDone: true, IsWritten: false);
            if (pending.End != end)
                throw new QuorumUnavailableException($"Ledger {blobs.Keys.Id} was restored again while its history was being added.");

            head = await PendingHistory.EnsureSegmentAsync(blobs, head, cancellationToken);
            var newest = head.Segments.SkipWhile(PendingHistory.IsPlaceholder);

            // Without older segments, the history begins with the snapshot of the base. A busy ledger may have dropped that snapshot since.
            var index = await writer.IndexAsync(null, older.Concat(pending.Indexed), cancellationToken);
            var beginning = older.Count > 0 ? first
                : head.Snapshots[0].Sequence > start?.Chain.Sequence ? first ??= await WriteStartAsync()
                : head.Snapshots[0];
            var next = beginning is null ? head.WithHistory(index, newest) : head.BeginningWith(beginning, index, newest, moments: []);
            var isWritten = await heads.WriteAsync(next);
            if (isWritten)
                await register.FlushAsync(settings.RegisterOptions.ReplicaTimeout);
            return (IsDone: isWritten, isWritten);
        }

        async Task<SnapshotReference?> WriteStartAsync() => start is { } state
            ? (await SnapshotWriter.WriteAsync(blobs, state.State, state.Chain, writtenAt, cancellationToken)).Reference
            : null;
    }
}
