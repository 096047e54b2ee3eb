using Google.Protobuf;
using Microsoft.Extensions.Logging;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Ledger.Format;

namespace OrleansPim.Replication.Ledger;

/// <summary>Rebuilds the state at any sequence of a ledger from a snapshot and the entries after it.</summary>
/// <remarks>
/// Every entry is checked against the one before, and the last one against the head, so that neither a gap nor a rewritten past
/// goes unseen. The state must have the digests in its snapshot's reference and in the head (rule D1). A lost or wrong snapshot costs time, not data:
/// an older one is taken, or the whole history.
/// </remarks>
internal sealed class LedgerReplay<TState>(LedgerBlobs blobs, LedgerHead head, ILogger logger)
    where TState : class, ILedgerState<TState>
{
    /// <summary>Whether the deferred records of a snapshot are left out; see <see cref="ILedgerState{TSelf}.IsPartial"/>.</summary>
    public bool MayBePartial { get; init; }

    /// <summary>Whether the head may be outdated. A missing snapshot then ends the replay without a report, because it may have been collected.</summary>
    public bool IsHint { get; init; }

    /// <summary>The state at the head.</summary>
    /// <exception cref="CorruptReplicasException">Something that the head names is lost, or the history contradicts itself.</exception>
    /// <exception cref="QuorumUnavailableException">Something that the head names cannot be read now.</exception>
    public Task<TState> RunAsync(CancellationToken cancellationToken) => RunAsync(head.Sequence, cancellationToken);

    /// <summary>Returns the state at the head, reading only the entries after a known state if possible.</summary>
    /// <inheritdoc cref="RunAsync(CancellationToken)"/>
    public async Task<TState> RunAsync(LedgerMemory<TState> known, CancellationToken cancellationToken)
    {
        if (known.Chain.Sequence > head.Sequence || known.Chain.Sequence < head.Beginning?.Sequence)
            return await RunAsync(cancellationToken);
        try
        {
            return await ReplayAsync(known.State, known.Chain, head.Sequence, cancellationToken);
        }
        catch (CorruptReplicasException exception)
        {
            if (!TryReport(exception))
                LedgerLog.MemoryUnusable(logger, blobs.Keys.Id, known.Chain.Sequence, exception);
            return await RunAsync(cancellationToken);
        }
    }

    /// <summary>Advances a known state to a later entry.</summary>
    /// <inheritdoc cref="RunAsync(CancellationToken)"/>
    public Task<TState> ContinueAsync(LedgerMemory<TState> known, long sequence, CancellationToken cancellationToken) =>
        ReplayAsync(known.State, known.Chain, sequence, cancellationToken);

    /// <summary>The state as it was after the entry at <paramref name="sequence"/> (inclusive); at 0, before the first.</summary>
    /// <inheritdoc cref="RunAsync(CancellationToken)"/>
    public async Task<TState> RunAsync(long sequence, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(sequence);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(sequence, head.Sequence);
        if (head.Moments.FirstOrDefault(moment => moment.Sequence == sequence) is { } given)
            return await SnapshotReader.ReadAsync<TState>(blobs, given, cancellationToken);
        var wrong = new List<ByteString>();
        var state = await ReplayFromSnapshotAsync(sequence, wrong, cancellationToken);

        // Only now is it certain that the snapshots were wrong, and not the head's digest.
        blobs.WrongSnapshots.UnionWith(wrong);
        return state;
    }

    private async Task<TState> ReplayFromSnapshotAsync(long sequence, List<ByteString> wrong, CancellationToken cancellationToken)
    {
        foreach (var snapshot in head.Snapshots.Where(snapshot => snapshot.Sequence <= sequence).Reverse())
        {
            try
            {
                var reading = SnapshotReader.ReadAsync<TState>(blobs, snapshot, MayBePartial, cancellationToken);
                return await ReplayAsync(reading, new EntryChain(snapshot.Sequence, BlobHash.Of(snapshot.LastHash)), sequence, cancellationToken);
            }
            catch (CorruptReplicasException exception) when (!IsHint || exception.IsContradiction)
            {
                if (TryReport(exception))
                    wrong.Add(snapshot.Sha256);
                else
                    LedgerLog.SnapshotUnusable(logger, blobs.Keys.Id, snapshot.Sequence, exception);
            }
        }

        return head.Beginning is not { } beginning
            ? await ReplayAsync(TState.Empty, EntryChain.Start(blobs.Keys.Id), sequence, cancellationToken)
            : throw new CorruptReplicasException(
                $"The history of ledger {blobs.Keys.Id} starts with the snapshot at entry {beginning.Sequence}, "
                + $"and no snapshot that leads to entry {sequence} is readable.");
    }

    private bool TryReport(CorruptReplicasException exception)
    {
        if (!exception.IsContradiction)
            return false;
        blobs.Blobs.Violations.Add(IntegrityViolation.Ledger);
        LedgerLog.Contradicted(logger, blobs.Keys.Id, head.WriterRelease, exception.Message);
        return true;
    }

    private Task<TState> ReplayAsync(TState state, EntryChain chain, long until, CancellationToken cancellationToken) =>
        ReplayAsync(Task.FromResult(state), chain, until, cancellationToken);

    // The first segments are read in parallel with the snapshot, which saves a round trip.
    private async Task<TState> ReplayAsync(Task<TState> reading, EntryChain chain, long until, CancellationToken cancellationToken)
    {
        var start = chain.Sequence;
        var finding = FindGroupsAsync(start, until, cancellationToken);
        await Task.WhenAll(reading, finding);
        var state = await reading;
        var (groups, firstRuns) = await finding;
        foreach (var group in groups)
        {
            var runs = group == groups[0] ? firstRuns : await ReadGroupAsync(group, cancellationToken);
            foreach (var (segment, entries) in group.Zip(runs))
                (state, chain) = await ApplyAsync(state, chain, entries.Skip((int)Math.Max(0, start - segment.FirstSequence + 1)), until);
        }

        if (until >= head.TailStart)
            (state, chain) = await ApplyAsync(state, chain, head.Tail.Skip((int)Math.Max(0, start - head.TailStart + 1)), until);

        // The entries after the last applied one prove it: they lead to the hash that the head has for itself, or for their segment.
        var complete = until >= Math.Min(head.TailStart, head.Sequence) ? chain == head.Chain
            : groups is [.., [.., var last]] ? chain.Sequence >= until && chain.Hash == BlobHash.Of(last.LastHash)
            : chain.Sequence == until;
        return complete
            ? LedgerDigest.Check(state, until == head.Sequence ? head.Digest : null, until)
            : throw new CorruptReplicasException($"The history of ledger {blobs.Keys.Id} ends at entry {chain.Sequence} and does not lead to entry {until}.");
    }

    private async Task<(SegmentReference[][] Groups, IReadOnlyList<ByteString>[] FirstRuns)> FindGroupsAsync(
        long after, long until, CancellationToken cancellationToken)
    {
        var segments = await blobs.FindSegmentsAsync(head, after, cancellationToken);
        var groups = segments.Where(segment => segment.FirstSequence <= until).Chunk(LedgerBlobs.ReadConcurrency).ToArray();
        return (groups, await ReadGroupAsync(groups.FirstOrDefault([]), cancellationToken));
    }

    private Task<IReadOnlyList<ByteString>[]> ReadGroupAsync(SegmentReference[] group, CancellationToken cancellationToken) =>
        Task.WhenAll(group.Select(segment => blobs.ReadSegmentAsync(segment, cancellationToken)));

    private static async Task<(TState State, EntryChain Chain)> ApplyAsync(TState state, EntryChain chain, IEnumerable<ByteString> entries, long until)
    {
        var slice = 0;
        foreach (var bytes in entries)
        {
            var entry = Entry.Read(bytes);
            chain = chain.Next(entry);
            if (entry.Sequence <= until)
                state = state.Apply(entry);
            slice += bytes.Length;
            if (slice < LedgerHistory.SliceLength)
                continue;
            slice = 0;
            await Task.Yield();
        }

        return (state, chain);
    }
}

/// <summary>The last committed state of a superseded ledger, from which the next opening continues instead of replaying everything.</summary>
/// <remarks>The state was committed, so every later head descends from it. The replay verifies that entry by entry.</remarks>
/// <typeparam name="TState">The ledger's state.</typeparam>
/// <param name="State">The state.</param>
/// <param name="Chain">The last entry in the state.</param>
internal sealed record LedgerMemory<TState>(TState State, EntryChain Chain)
{
    /// <summary>The fencing that ended the ledger in memory; <see langword="null"/> if something else did.</summary>
    public FencedException? Fence { get; init; }
}
