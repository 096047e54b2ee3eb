using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Format;
using OrleansPim.Replication.Ledger.Upkeep;

namespace OrleansPim.Replication.Garbage;

/// <summary>Truncates a ledger's history: replaces its oldest entries by a snapshot of their result, and keeps snapshots of selected earlier moments.</summary>
/// <remarks>
/// <para>The truncation deletes nothing. The dropped blobs become garbage for <see cref="GarbageCollector{TState}"/>. It is safe for four reasons:</para>
/// <para>1. The current state is unaffected, because the new head keeps all later entries and snapshots.</para>
/// <para>
/// 2. The dropped entries can never be replayed again, so each new snapshot is first read back from the regions and compared with the replayed state.
/// That replay begins at a snapshot, so the state must also have the digest that the entries alone add up to.
/// </para>
/// <para>3. The new head is derived from the head that it directly follows, whose history continues the one that was replayed (<see cref="HeadRace"/>).</para>
/// <para>
/// 4. It writes its blobs after it read a head that condemns no blob, and commits only if no condemnation followed. So rule G4 holds, and rule G3 does not
/// apply.
/// </para>
/// </remarks>
internal static class HistoryThinning
{
    /// <summary>Makes the history begin after the given entry.</summary>
    /// <param name="settings">The settings of all ledgers.</param>
    /// <param name="id">The ledger.</param>
    /// <param name="beginning">The newest entry to drop.</param>
    /// <param name="moments">
    /// Earlier entries after which the state is kept, oldest first. Those that an earlier truncation dropped are skipped. <see langword="null"/> keeps no past
    /// state, not even the moments of earlier truncations.
    /// </param>
    /// <param name="checkAsync">Compares a head with its truncation before the first attempt to commit (rule G5). It throws to prevent the commit.</param>
    /// <param name="cancellationToken">Stops the truncation before it commits.</param>
    /// <returns><see langword="false"/> if there is nothing to drop, or if blobs are or were condemned, of which a new snapshot might consist.</returns>
    /// <exception cref="ReplicationException">The truncation may have committed or not.</exception>
    public static async Task<bool> RunAsync<TState>(
        LedgerSettings settings, LedgerId id, HistoryMark beginning, IEnumerable<HistoryMark>? moments,
        Func<LedgerBlobs, LedgerHead, LedgerHead, CancellationToken, Task> checkAsync, CancellationToken cancellationToken)
        where TState : class, ILedgerState<TState>
    {
        var blobs = settings.NewBlobs(id);
        await using var register = settings.NewRegister(blobs.Keys.Head);
        var heads = new HeadRegister(register, blobs, settings);
        if (await heads.OpenAsync(forWriting: false, cancellationToken) is not { Condemned.Count: 0 } opened
            || beginning.Entry.Sequence <= (opened.Beginning?.Sequence ?? 0))
            return false;
        var wasPending = await PendingHistory.IsInAsync(blobs, opened, cancellationToken);
        var cut = new HistoryCut(blobs, await WriteKeptAsync<TState>(settings, blobs, opened, beginning, moments, cancellationToken));
        var (race, isChecked) = (new HeadRace(settings, blobs, heads, opened), false);
        return await race.CommitAsync(DeriveAsync, cancellationToken) || race.Head.Beginning?.Sequence >= beginning.Entry.Sequence;

        async Task<LedgerHead?> DeriveAsync(LedgerHead head)
        {
            if (head.Condemnations != opened.Condemnations || !Equals(head.Beginning, opened.Beginning))
                return null;

            // The caller decided to give up a history that was missing, not one that has just been restored.
            if (wasPending && !await PendingHistory.IsInAsync(blobs, head, cancellationToken))
                throw HeadRace.Replaced(id);
            var next = await cut.ApplyAsync(head, cancellationToken);

            // A retry must be quick to win against a writer. It reuses the blobs that were checked.
            if (!isChecked)
                await checkAsync(blobs, head, next, cancellationToken);
            isChecked = true;
            return next;
        }
    }

    // Returns the snapshots of the moments to keep, and then that of the new beginning.
    private static async Task<List<SnapshotReference>> WriteKeptAsync<TState>(
        LedgerSettings settings, LedgerBlobs blobs, LedgerHead head, HistoryMark beginning, IEnumerable<HistoryMark>? moments,
        CancellationToken cancellationToken)
        where TState : class, ILedgerState<TState>
    {
        // Each state continues from the previous one, so the history is read only once.
        var replay = new LedgerReplay<TState>(blobs, head, settings.Logger);
        List<SnapshotReference> kept = moments is not null && head.Beginning is { } older ? [.. head.Moments, older] : [];
        LedgerMemory<TState>? known = null;
        foreach (var mark in (moments ?? [])
            .Where(mark => mark.Entry.Sequence > (head.Beginning?.Sequence ?? 0) && mark.Entry.Sequence < beginning.Entry.Sequence).Append(beginning))
        {
            var state = known is null
                ? await replay.RunAsync(mark.Entry.Sequence, cancellationToken)
                : await replay.ContinueAsync(known, mark.Entry.Sequence, cancellationToken);
            known = new LedgerMemory<TState>(state, mark.Entry);
            if (mark.Digest is { } digest && state.Digest != digest)
                throw new CorruptReplicasException($"A snapshot of ledger {blobs.Keys.Id} contradicts its entries, so they are kept. Run 'pim verify'.");
            kept.Add(await WriteVerifiedAsync(blobs, state, mark, cancellationToken));
        }

        return kept;
    }

    private static async Task<SnapshotReference> WriteVerifiedAsync<TState>(
        LedgerBlobs blobs, TState state, HistoryMark mark, CancellationToken cancellationToken)
        where TState : class, ILedgerState<TState>
    {
        var written = await SnapshotWriter.WriteAsync(blobs, state, mark.Entry, mark.Time, cancellationToken);
        var read = await SnapshotReader.ReadAsync<TState>(blobs, written.Reference, cancellationToken);
        return state.ToRecords().SequenceEqual(read.ToRecords(), RecordComparer.Instance)
            ? written.Reference
            : throw new CorruptReplicasException(
                $"The snapshot at entry {mark.Entry.Sequence} of ledger {blobs.Keys.Id} does not match its replayed history, so no history is trimmed.");
    }

    private sealed class RecordComparer : IEqualityComparer<ReadOnlyMemory<byte>>
    {
        public static RecordComparer Instance { get; } = new();

        public bool Equals(ReadOnlyMemory<byte> x, ReadOnlyMemory<byte> y) => x.Span.SequenceEqual(y.Span);

        public int GetHashCode(ReadOnlyMemory<byte> obj) => obj.Length;
    }
}

/// <summary>A position at which a history can be truncated.</summary>
/// <param name="Entry">The last entry before the position.</param>
/// <param name="Time">That entry's time. It helps users to find the position, and orders nothing.</param>
internal readonly record struct HistoryMark(EntryChain Entry, DateTimeOffset Time)
{
    /// <summary>The digest of the state that the entries add up to; <see langword="null"/> if some are missing.</summary>
    public LedgerDigest? Digest { get; init; }
}
