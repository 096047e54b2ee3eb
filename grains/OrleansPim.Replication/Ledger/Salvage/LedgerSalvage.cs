using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger.Format;
using OrleansPim.Replication.Ledger.Upkeep;

namespace OrleansPim.Replication.Ledger.Salvage;

/// <summary>Resumes a ledger that has lost blobs in every region, from the newest intact snapshot and all remaining entries after it.</summary>
/// <remarks>
/// Entries after a gap are applied too, because most are self-contained. An entry that depends on a lost one is skipped. The result is written as a snapshot
/// that the next commit references. From then on every version opens the ledger without the lost blobs, and only the history has a gap.
/// </remarks>
internal static class LedgerSalvage
{
    /// <summary>Opens the ledger with what is left; nothing is changed before its first commit.</summary>
    /// <param name="settings">What all ledgers share.</param>
    /// <param name="id">Which ledger.</param>
    /// <param name="newborn">The state to begin with where the first entries are lost and no snapshot is left.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>The ledger, led by this process, and what it lacks; <see langword="null"/> if nothing is left of it.</returns>
    /// <exception cref="ReplicationException">Nothing was changed.</exception>
    public static Task<(Ledger<TState> Ledger, SalvagedState<TState> Left)?> OpenAsync<TState>(
        LedgerSettings settings, LedgerId id, TState newborn, CancellationToken cancellationToken)
        where TState : class, ILedgerState<TState> =>
        OpenAsync(settings, id, newborn, history: null, cancellationToken);

    /// <summary>Opens the ledger with its remaining data, using the history that an operator chose if the head is lost.</summary>
    /// <param name="settings">What all ledgers share.</param>
    /// <param name="id">Which ledger.</param>
    /// <param name="newborn">The state to begin with where the first entries are lost and no snapshot is left.</param>
    /// <param name="history">A name from <see cref="ListAsync"/>; <see langword="null"/> for the longest history that is identical in a quorum.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <inheritdoc cref="OpenAsync{TState}(LedgerSettings, LedgerId, TState, CancellationToken)"/>
    public static async Task<(Ledger<TState> Ledger, SalvagedState<TState> Left)?> OpenAsync<TState>(
        LedgerSettings settings, LedgerId id, TState newborn, string? history, CancellationToken cancellationToken)
        where TState : class, ILedgerState<TState>
    {
        var blobs = settings.NewBlobs(id);
        var register = settings.NewRegister(blobs.Keys.Head);
        try
        {
            var heads = new HeadRegister(register, blobs, settings);
            var (head, isUndecided) = await ReadAsync(() => heads.OpenAsync(forWriting: true, cancellationToken), () => heads.OpenAfterLossAsync(cancellationToken));
            if (await FindAsync(settings, blobs, head, newborn, history, cancellationToken) is not var (chain, left))
                return null;
            left = left with { IsHeadUndecided = isUndecided };
            var isNew = head is null;
            head ??= await HeadSalvage.WriteAsync(settings, blobs, chain, cancellationToken);
            var snapshot = await SnapshotWriter.WriteAsync(blobs, left.State, head.Chain, settings.Time.GetUtcNow(), cancellationToken);
            var ledger = isNew
                ? new Ledger<TState>(settings, blobs, register, heads, head.BeginningWith(snapshot.Reference, null, head.Segments, []), left.State, null)
                : new Ledger<TState>(settings, blobs, register, heads, head, left.State, snapshot);
            register = null;
            return (ledger, left);
        }
        finally
        {
            if (register is not null)
                await register.DisposeAsync();
        }
    }

    /// <summary>Computes the state that a salvage would produce; changes nothing.</summary>
    /// <returns>The state; <see langword="null"/> if no data remains.</returns>
    /// <inheritdoc cref="OpenAsync{TState}(LedgerSettings, LedgerId, TState, CancellationToken)"/>
    public static async Task<SalvagedState<TState>?> FindAsync<TState>(
        LedgerSettings settings, LedgerId id, TState newborn, CancellationToken cancellationToken)
        where TState : class, ILedgerState<TState>
    {
        var blobs = settings.NewBlobs(id);
        var (head, isUndecided) = await ReadHeadAsync(settings, blobs.Keys, cancellationToken);
        return (await FindAsync(settings, blobs, head, newborn, history: null, cancellationToken))?.Left is { } left ? left with { IsHeadUndecided = isUndecided } : null;
    }

    /// <summary>Lists the histories from which a ledger without a head can resume, longest first, with their states. Empty if there is a head.</summary>
    /// <exception cref="ReplicationException">The regions cannot be read now.</exception>
    public static async Task<IReadOnlyList<(LeftHistory History, TState State)>> ListAsync<TState>(LedgerSettings settings, LedgerId id, CancellationToken cancellationToken)
        where TState : class, ILedgerState<TState> =>
        (await ReadHeadAsync(settings, new LedgerKeys(id), cancellationToken)).Head is null ? await HeadSalvage.ListAsync<TState>(settings, id, cancellationToken) : [];

    private static async Task<(LedgerHead? Head, bool IsUndecided)> ReadHeadAsync(LedgerSettings settings, LedgerKeys keys, CancellationToken cancellationToken)
    {
        await using var register = settings.NewRegister(keys.Head);
        var (value, isUndecided) = await ReadAsync(() => register.ReadAsync(cancellationToken).AsTask(), () => register.ReadRemainsAsync(cancellationToken).AsTask());
        return (value is null ? null : LedgerHead.Read(keys.Id, value.Payload), isUndecided);
    }

    // If all regions answer but the head is undecided, this takes the newest remaining head, which may lack acknowledged changes.
    private static async Task<(T? Head, bool IsUndecided)> ReadAsync<T>(Func<Task<T?>> read, Func<Task<T?>> readAfterLoss)
        where T : class
    {
        try
        {
            return (await read(), false);
        }
        catch (CorruptReplicasException exception) when (!exception.IsTooNew)
        {
            return (await readAfterLoss(), true);
        }
    }

    private static async Task<(EntryChain Chain, SalvagedState<TState> Left)?> FindAsync<TState>(
        LedgerSettings settings, LedgerBlobs blobs, LedgerHead? head, TState newborn, string? history, CancellationToken cancellationToken)
        where TState : class, ILedgerState<TState>
    {
        if (head is not null)
            return (head.Chain, await FindAsync(blobs, head, newborn, cancellationToken));
        return await HeadSalvage.FindAsync<TState>(settings, blobs.Keys.Id, history, cancellationToken) is var (chain, state)
            ? (chain, new SalvagedState<TState>(state, [], 0, chain.Sequence) { IsHeadLost = true })
            : null;
    }

    private static async Task<SalvagedState<TState>> FindAsync<TState>(
        LedgerBlobs blobs, LedgerHead head, TState newborn, CancellationToken cancellationToken)
        where TState : class, ILedgerState<TState>
    {
        var newest = await ReplayAsync(blobs, head, head.Snapshots, newborn, cancellationToken);
        if (newest.Missing > 0 || head.Digest is not { } digest || newest.State.Digest == digest)
            return newest;

        // The version that computed a wrong digest may have written wrong snapshots too, so the entries decide (rule D1).
        var oldest = await ReplayAsync(blobs, head, head.Beginning is { } beginning ? [beginning] : [], newborn, cancellationToken);
        return (oldest.Missing == 0 ? oldest : newest) with { ContradictsHead = true };
    }

    private static async Task<SalvagedState<TState>> ReplayAsync<TState>(
        LedgerBlobs blobs, LedgerHead head, IEnumerable<SnapshotReference> snapshots, TState newborn, CancellationToken cancellationToken)
        where TState : class, ILedgerState<TState>
    {
        var (start, state) = await ReadSnapshotAsync<TState>(blobs, snapshots, cancellationToken);
        var remains = new LedgerRemains(blobs, head);
        var (skipped, lastCommon) = (0L, head.Sequence);
        state = await remains.AggregateAsync(start, state, Apply, cancellationToken);
        if (remains.Lost is [.., var end] && end.Last == head.Sequence)
            state = Skip(ReferenceEquals(state, TState.Empty) ? newborn : state, head.Sequence, DateTimeOffset.UnixEpoch, string.Empty);
        return new SalvagedState<TState>(state, remains.Lost, skipped, remains.Lost is [var first, ..] ? Math.Min(lastCommon, first.First - 1) : lastCommon);

        TState Apply(TState before, Entry entry)
        {
            if (entry.Sequence > 1 && ReferenceEquals(before, TState.Empty))
                before = newborn;
            try
            {
                return before.Apply(entry);
            }
            catch (CorruptReplicasException exception) when (remains.Lost.Count > 0 && !exception.IsTooNew)
            {
                (skipped, lastCommon) = (skipped + 1, Math.Min(lastCommon, entry.Sequence - 1));
                return Skip(before, entry.Sequence, entry.Time, entry.Device);
            }
        }
    }

    // An entry without content changes nothing, and leaves the state at its sequence.
    private static TState Skip<TState>(TState state, long sequence, DateTimeOffset time, string device)
        where TState : class, ILedgerState<TState> =>
        state.Apply(Entry.Create(new EntryDraft(time, device, Guid.Empty, default), sequence, default, string.Empty));

    private static async Task<(EntryChain Chain, TState State)> ReadSnapshotAsync<TState>(
        LedgerBlobs blobs, IEnumerable<SnapshotReference> snapshots, CancellationToken cancellationToken)
        where TState : class, ILedgerState<TState>
    {
        foreach (var snapshot in snapshots.Reverse())
        {
            try
            {
                return (new EntryChain(snapshot.Sequence, BlobHash.Of(snapshot.LastHash)), await SnapshotReader.ReadAsync<TState>(blobs, snapshot, cancellationToken));
            }
            catch (CorruptReplicasException)
            {
                // The snapshot or one of its chunks is lost too, so try an older snapshot.
            }
        }

        return (EntryChain.Start(blobs.Keys.Id), TState.Empty);
    }
}

/// <summary>The newest state that can be proven from what is left of a ledger.</summary>
/// <typeparam name="TState">The ledger's state.</typeparam>
/// <param name="State">The state, at the sequence of the head.</param>
/// <param name="Lost">The ranges of lost entries, oldest first.</param>
/// <param name="Skipped">How many remaining entries could not be applied, because they depend on lost ones.</param>
/// <param name="LastCommon">The last entry before the first that it lacks.</param>
internal sealed record SalvagedState<TState>(TState State, IReadOnlyList<LostEntries> Lost, long Skipped, long LastCommon)
{
    /// <summary>Whether the head is lost, so that the number of entries after <see cref="LastCommon"/> is unknown.</summary>
    public bool IsHeadLost { get; init; }

    /// <summary>Whether the head is undecided. The newest remaining head was used, and later changes are unknown.</summary>
    public bool IsHeadUndecided { get; init; }

    /// <summary>Whether no entry is lost, but the head has the digest of another state.</summary>
    public bool ContradictsHead { get; init; }

    /// <summary>The number of missing changes; <see langword="null"/> if it is unknown.</summary>
    public long? Missing => IsHeadLost || IsHeadUndecided ? null : Lost.Sum(run => run.Count) + Skipped;
}
