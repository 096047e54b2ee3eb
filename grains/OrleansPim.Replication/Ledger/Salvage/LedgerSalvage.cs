using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger.Format;
using OrleansPim.Replication.Ledger.Upkeep;

namespace OrleansPim.Replication.Ledger.Salvage;

/// <summary>Goes on with a ledger of which something is lost in every region: from the newest whole snapshot, and all entries after it that are left.</summary>
/// <remarks>
/// Entries behind a gap are applied as well: most of them say all of what they change. One that needs what was lost is left out. The result is written as a
/// snapshot at the head, which the next commit names: from then on every release opens the ledger without what is lost, and only the way back in time has a gap.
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

    /// <summary>The same from the history that a person has chosen, if the head is lost.</summary>
    /// <param name="settings">What all ledgers share.</param>
    /// <param name="id">Which ledger.</param>
    /// <param name="newborn">The state to begin with where the first entries are lost and no snapshot is left.</param>
    /// <param name="history">The name of one that <see cref="ListAsync"/> finds; <see langword="null"/> for the longest that a quorum of regions holds alike.</param>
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

    /// <summary>Finds out what is left; changes nothing.</summary>
    /// <returns>What is left; <see langword="null"/> if nothing is.</returns>
    /// <inheritdoc cref="OpenAsync{TState}(LedgerSettings, LedgerId, TState, CancellationToken)"/>
    public static async Task<SalvagedState<TState>?> FindAsync<TState>(
        LedgerSettings settings, LedgerId id, TState newborn, CancellationToken cancellationToken)
        where TState : class, ILedgerState<TState>
    {
        var blobs = settings.NewBlobs(id);
        var (head, isUndecided) = await ReadHeadAsync(settings, blobs.Keys, cancellationToken);
        return (await FindAsync(settings, blobs, head, newborn, history: null, cancellationToken))?.Left is { } left ? left with { IsHeadUndecided = isUndecided } : null;
    }

    /// <summary>What a ledger without a head can go on from, the history that leads furthest first, each with its state; nothing if there is a head.</summary>
    /// <exception cref="ReplicationException">It cannot be told now.</exception>
    public static async Task<IReadOnlyList<(LeftHistory History, TState State)>> ListAsync<TState>(LedgerSettings settings, LedgerId id, CancellationToken cancellationToken)
        where TState : class, ILedgerState<TState> =>
        (await ReadHeadAsync(settings, new LedgerKeys(id), cancellationToken)).Head is null ? await HeadSalvage.ListAsync<TState>(settings, id, cancellationToken) : [];

    private static async Task<(LedgerHead? Head, bool IsUndecided)> ReadHeadAsync(LedgerSettings settings, LedgerKeys keys, CancellationToken cancellationToken)
    {
        await using var register = settings.NewRegister(keys.Head);
        var (value, isUndecided) = await ReadAsync(() => register.ReadAsync(cancellationToken).AsTask(), () => register.ReadRemainsAsync(cancellationToken).AsTask());
        return (value is null ? null : LedgerHead.Read(keys.Id, value.Payload), isUndecided);
    }

    // Where all regions answer and cannot tell which head is the newest, the newest that is left may lack what was acknowledged after it.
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
                // It, or one of its chunks, is lost as well: an older one.
            }
        }

        return (EntryChain.Start(blobs.Keys.Id), TState.Empty);
    }
}

/// <summary>The newest state that can be proven from what is left of a ledger.</summary>
/// <typeparam name="TState">What the entries add up to.</typeparam>
/// <param name="State">The state, at the sequence of the head.</param>
/// <param name="Lost">The entries that it lacks since they are lost, oldest first.</param>
/// <param name="Skipped">How many entries are there and could not be applied, since they change what only lost ones had made.</param>
/// <param name="LastCommon">The last entry before the first that it lacks.</param>
internal sealed record SalvagedState<TState>(TState State, IReadOnlyList<LostEntries> Lost, long Skipped, long LastCommon)
{
    /// <summary>Whether the head is lost, so that nobody knows how many entries came after <see cref="LastCommon"/>.</summary>
    public bool IsHeadLost { get; init; }

    /// <summary>Whether the regions cannot tell which head is the newest: this one is the newest that is left, and nobody knows what came after it.</summary>
    public bool IsHeadUndecided { get; init; }

    /// <summary>Whether no entry is lost, but the head has the digest of another state.</summary>
    public bool ContradictsHead { get; init; }

    /// <summary>How many changes it lacks; <see langword="null"/> if nobody can tell.</summary>
    public long? Missing => IsHeadLost || IsHeadUndecided ? null : Lost.Sum(run => run.Count) + Skipped;
}
