using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger.Upkeep;
using OrleansPim.Replication.Register;

namespace OrleansPim.Replication.Ledger;

/// <summary>An open ledger: one append-only history, and the in-memory state that results from its entries.</summary>
/// <typeparam name="TState">The state that results from applying the entries.</typeparam>
/// <remarks>
/// This class opens and reads the ledger, and its <see cref="CommitPump{TState}"/> writes. Once the state is known to be outdated, or a commit's outcome is
/// unknown, the instance is dropped permanently (<see cref="IsDropped"/>; rule B5), and the caller must open the ledger again. Not thread-safe: all calls and
/// continuations run on one scheduler (a grain's).
/// </remarks>
internal sealed class Ledger<TState> : IAsyncDisposable
    where TState : class, ILedgerState<TState>
{
    /// <summary>The initial <see cref="Age"/> of a ledger that was opened from a kept head: so high that no read takes it for confirmed.</summary>
    private const long UnconfirmedSeconds = 24 * 60 * 60;

    private readonly LedgerSettings _settings;
    private readonly QuorumRegister _register;
    private readonly HeadRegister _heads;
    private readonly LedgerUpkeep<TState> _upkeep;
    private readonly CommitPump<TState> _pump;

    /// <summary>
    /// Wraps a head and state that were already read. After data loss, <paramref name="snapshot"/> holds the salvaged state, and the first commit references
    /// it.
    /// </summary>
    public Ledger(
        LedgerSettings settings, LedgerBlobs blobs, QuorumRegister register, HeadRegister heads, LedgerHead head, TState state, WrittenSnapshot? snapshot)
    {
        (_settings, Blobs, _register, _heads) = (settings, blobs, register, heads);
        _upkeep = new LedgerUpkeep<TState>(blobs, settings);
        _upkeep.Adopt(snapshot);
        _pump = new CommitPump<TState>(settings, blobs, heads, _upkeep, head, state);
    }

    /// <inheritdoc cref="CommitPump{TState}.Committed"/>
    public TState Committed => _pump.Committed;

    /// <inheritdoc cref="CommitPump{TState}.Decided"/>
    public TState Decided => _pump.Decided;

    /// <inheritdoc cref="CommitPump{TState}.Head"/>
    public LedgerHead Head => _pump.Head;

    /// <inheritdoc cref="CommitPump{TState}.Condemnations"/>
    public long Condemnations => _pump.Condemnations;

    /// <summary>The immutable blobs of this ledger.</summary>
    public LedgerBlobs Blobs { get; }

    /// <summary>Whether this instance must no longer be used.</summary>
    public bool IsDropped => _pump.Dropped is not null;

    /// <summary>Whether no commit and no confirmation is in flight.</summary>
    public bool IsIdle => _pump.Idle.IsCompleted;

    /// <inheritdoc cref="LedgerUpkeep{TState}.IsSnapshotting"/>
    public bool IsSnapshotting => _upkeep.IsSnapshotting;

    /// <summary>
    /// The last committed state, if the instance was dropped after fencing or an unknown outcome: that state is still a valid prefix of the history.
    /// <see langword="null"/> if the instance is in use, or was dropped for another reason.
    /// </summary>
    public LedgerMemory<TState>? Superseded =>
        _pump.Dropped is FencedException or OutcomeUnknownException ? new(Committed, Head.Chain) { Fence = _pump.Dropped as FencedException } : null;

    /// <summary>The time since a quorum last confirmed that the state is current, measured from the start of that round trip.</summary>
    public TimeSpan Age => _settings.Time.GetElapsedTime(_pump.ConfirmedAt);

    /// <summary>Opens the ledger.</summary>
    /// <param name="settings">The settings of all ledgers.</param>
    /// <param name="id">The ledger.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>The ledger; <see langword="null"/> if its head was never written.</returns>
    /// <exception cref="QuorumUnavailableException">The ledger cannot be read now.</exception>
    /// <exception cref="CorruptReplicasException">A blob that the head references is lost, or the history is inconsistent.</exception>
    public static Task<Ledger<TState>?> OpenAsync(LedgerSettings settings, LedgerId id, CancellationToken cancellationToken) =>
        OpenAsync(settings, id, new LedgerOpening<TState>(), cancellationToken);

    /// <summary>Opens the ledger with the given options.</summary>
    /// <inheritdoc cref="OpenAsync(LedgerSettings, LedgerId, CancellationToken)"/>
    public static async Task<Ledger<TState>?> OpenAsync(
        LedgerSettings settings, LedgerId id, LedgerOpening<TState> opening, CancellationToken cancellationToken)
    {
        if (opening.Kept is { } kept && await TryOpenKeptAsync(settings, id, kept, opening, cancellationToken) is { } unconfirmed)
            return unconfirmed;
        if (opening is { Earlier: { } earlier, BeforeLoad: not null })
            await opening.BeforeLoad(earlier);
        var blobs = settings.NewBlobs(id);
        var register = settings.NewRestingRegister(blobs.Keys.Head);
        try
        {
            var heads = new HeadRegister(register, blobs, settings) { IsNewIfMissing = opening.MayCreate };
            if (opening.IsUncontested)
                (register.Uncontested, register.LastRead) = (settings.RecentReads, opening.LastRead);
            if (opening.IsForChange)
                heads.BeginEndingTerm(opening.Earlier?.Term);
            var reused = opening.Leads ? null : register.LastRead?.Result;
            var confirmedAt = reused is null ? settings.Time.GetTimestamp() : register.LastRead!.BeganAt;
            var reading = reused is null ? heads.OpenAsync(forWriting: opening.Leads, cancellationToken) : Task.FromResult(heads.Read(reused.Value));
            var (found, known) = await PreloadAsync(settings, blobs, reading, opening, cancellationToken);
            if ((found ?? (opening.MayCreate ? LedgerHead.Empty(id) : null)) is not { } head)
                return null;
            if (opening.IsForChange)
                heads.BeginEndingTerm(head.Term);

            // The garbage collector fences a writer too, but only another activation adds entries.
            if (opening.Known is { Fence: { } fence } fenced && fenced.Chain != head.Chain)
                LedgerLog.Superseded(settings.Logger, id, fence);
            if (opening is { Earlier: null, BeforeLoad: not null })
                await opening.BeforeLoad(head);
            var state = await LoadAsync(settings, blobs, head, known, opening.MayBePartial, cancellationToken);
            var ledger = new Ledger<TState>(settings, blobs, register, heads, head, state, snapshot: null);
            ledger._pump.ConfirmedAt = register.AcquiredAsOf ?? confirmedAt;
            register = null;
            return ledger;
        }
        finally
        {
            if (register is not null)
                await register.DisposeAsync();
        }
    }

    /// <summary>Opens the ledger for writing. A ledger without a head opens as empty, and its first commit creates the head.</summary>
    /// <inheritdoc cref="OpenAsync(LedgerSettings, LedgerId, CancellationToken)"/>
    public static async Task<Ledger<TState>> OpenOrCreateAsync(LedgerSettings settings, LedgerId id, CancellationToken cancellationToken) =>
        (await OpenAsync(settings, id, new LedgerOpening<TState> { Leads = true, MayCreate = true }, cancellationToken))!;

    /// <inheritdoc cref="CommitPump{TState}.AppendAsync"/>
    public Task<Entry> AppendAsync(EntryDraft draft, CancellationToken cancellationToken) => AppendAsync(draft, null, cancellationToken);

    /// <inheritdoc cref="CommitPump{TState}.AppendAsync"/>
    public Task<Entry> AppendAsync(EntryDraft draft, Action<TState>? check, CancellationToken cancellationToken) =>
        _pump.AppendAsync(draft, check, cancellationToken);

    /// <inheritdoc cref="CommitPump{TState}.ConfirmAsync"/>
    public Task ConfirmAsync(CancellationToken cancellationToken) => _pump.ConfirmAsync(cancellationToken);

    /// <summary>Returns whether the state is that of a kept head, so that a bounded read needs no confirmation of its own.</summary>
    /// <remarks>Without confirmations, a leader would not notice a higher promise (rule B5). So its ballot rests, and its next write reads first.</remarks>
    public bool TryRelyOn(RegisterValue kept)
    {
        if (IsDropped || !IsIdle || !_heads.IsAt(kept) || _pump.IsUpkeepDue() || (_register.IsLeader && _register.Lagging > 0))
            return false;
        _register.Rest();
        return true;
    }

    /// <inheritdoc cref="CommitPump{TState}.Pause"/>
    public void Pause(TimeSpan duration) => _pump.Pause(duration);

    /// <summary>Replaces a partial state by the complete one. Commits continue meanwhile.</summary>
    /// <exception cref="FencedException">The instance is dropped: open the ledger again.</exception>
    /// <exception cref="ReplicationException">The state cannot be read, or cannot be trusted.</exception>
    public async Task CompleteAsync()
    {
        try
        {
            LedgerMemory<TState>? known = null;
            for (var head = Head; known?.Chain != head.Chain; head = Head)
                known = new LedgerMemory<TState>(await LoadAsync(_settings, Blobs, head, known, mayBePartial: false, CancellationToken.None), head.Chain);
            _pump.Replace(known!.State);
        }
        catch (QuorumUnavailableException)
        {
            // If the head is outdated, its blobs may have been collected, and every retry would fail. The confirmation then drops the instance.
            await ConfirmAsync(CancellationToken.None);
            throw;
        }
    }

    /// <summary>Replays the history, and returns the state after the entry at <paramref name="sequence"/>.</summary>
    /// <exception cref="ReplicationException">The history cannot be read, or cannot be trusted.</exception>
    public Task<TState> ReplayAsync(long sequence, CancellationToken cancellationToken)
    {
        var head = Head;
        return ReadAsync(
            _settings, Blobs, head, () => new LedgerReplay<TState>(Blobs, head, _settings.Logger).RunAsync(sequence, cancellationToken), cancellationToken);
    }

    /// <summary>Aggregates the entries after a sequence, oldest first.</summary>
    /// <exception cref="ReplicationException">The history cannot be read, or cannot be trusted.</exception>
    public Task<T> AggregateAsync<T>(long after, DateTimeOffset since, T seed, Func<T, Entry, T> next, CancellationToken cancellationToken) =>
        AggregateAsync(after, long.MaxValue, since, seed, next, cancellationToken);

    /// <summary>Aggregates the entries after one sequence and up to another, oldest first.</summary>
    /// <exception cref="ReplicationException">The history cannot be read, or cannot be trusted.</exception>
    public Task<T> AggregateAsync<T>(long after, long until, DateTimeOffset since, T seed, Func<T, Entry, T> next, CancellationToken cancellationToken)
    {
        var head = Head;
        return ReadAsync(
            _settings, Blobs, head, () => LedgerHistory.AggregateAsync(Blobs, head, after, until, since, seed, next, cancellationToken), cancellationToken);
    }

    /// <summary>Writes a snapshot of <see cref="Committed"/> now, which the next commit references. A failure is only logged.</summary>
    public Task SnapshotAsync() => _upkeep.SnapshotNowAsync(Committed, Head);

    /// <summary>Waits for commits, upkeep and lagging replicas, for at most <paramref name="timeout"/> in each step.</summary>
    public Task FlushAsync(TimeSpan timeout) => FlushAsync(Task.WhenAll(_pump.Idle, _upkeep.WhenIdleAsync()), timeout);

    /// <summary>Flushes before the ledger is closed. Also commits the results of upkeep, which would otherwise become garbage.</summary>
    public Task FinishAsync(TimeSpan timeout)
    {
        return FlushAsync(RunAsync(), timeout);

        async Task RunAsync()
        {
            await _pump.Idle;
            await _pump.IdleUpkeep.RunAsync();
        }
    }

    /// <inheritdoc cref="IdleUpkeep.Pending"/>
    public Task WhenUpkeepEndsAsync() => _pump.IdleUpkeep.Pending;

    /// <summary>Ends the leadership and drops the instance.</summary>
    public async ValueTask DisposeAsync()
    {
        await _pump.CloseAsync();
        await _register.DisposeAsync();
    }

    private async Task FlushAsync(Task work, TimeSpan timeout)
    {
        using var stop = new CancellationTokenSource();
        await Task.WhenAny(work, Task.Delay(timeout, _settings.Time, stop.Token));
        stop.CancelHere();
        await _register.FlushAsync(timeout);
        await Blobs.Blobs.Background.WhenIdleAsync(timeout, _settings.Time);
    }

    // The collector may have truncated the history since the head was kept. The caller then reads the current head.
    private static async Task<Ledger<TState>?> TryOpenKeptAsync(
        LedgerSettings settings, LedgerId id, RegisterValue kept, LedgerOpening<TState> opening, CancellationToken cancellationToken)
    {
        var (blobs, head) = (settings.NewBlobs(id), LedgerHead.Read(id, kept.Payload));
        if (opening.BeforeLoad is not null)
            await opening.BeforeLoad(head);
        if (await TryPreloadAsync(settings, blobs, head, opening.MayBePartial, cancellationToken) is not { } loaded)
            return null;
        var register = settings.NewRestingRegister(blobs.Keys.Head);
        register.Uncontested = settings.RecentReads;
        var heads = new HeadRegister(register, blobs, settings);
        var ledger = new Ledger<TState>(settings, blobs, register, heads, heads.Read(kept)!, loaded.State, snapshot: null);
        ledger._pump.ConfirmedAt = settings.Time.GetTimestamp() - (UnconfirmedSeconds * settings.Time.TimestampFrequency);
        return ledger;
    }

    private static Task<TState> LoadAsync(
        LedgerSettings settings, LedgerBlobs blobs, LedgerHead head, LedgerMemory<TState>? known, bool mayBePartial, CancellationToken cancellationToken)
    {
        var replay = new LedgerReplay<TState>(blobs, head, settings.Logger) { MayBePartial = mayBePartial };
        return ReadAsync(
            settings, blobs, head, () => known is null ? replay.RunAsync(cancellationToken) : replay.RunAsync(known, cancellationToken), cancellationToken);
    }

    // Failures are ignored: one that matters recurs, and is handled, when the current head is replayed.
    private static async Task<LedgerMemory<TState>?> TryPreloadAsync(
        LedgerSettings settings, LedgerBlobs blobs, LedgerHead earlier, bool mayBePartial, CancellationToken cancellationToken)
    {
        try
        {
            var replay = new LedgerReplay<TState>(blobs, earlier, settings.Logger) { MayBePartial = mayBePartial, IsHint = true };
            return new LedgerMemory<TState>(await replay.RunAsync(cancellationToken), earlier.Chain);
        }
        catch (ReplicationException)
        {
            return null;
        }
    }

    private static async Task<(LedgerHead? Head, LedgerMemory<TState>? Known)> PreloadAsync(
        LedgerSettings settings, LedgerBlobs blobs, Task<LedgerHead?> reading, LedgerOpening<TState> opening, CancellationToken cancellationToken)
    {
        if (opening.Earlier is not { } earlier)
            return (await reading, opening.Known);
        var loading = TryPreloadAsync(settings, blobs, earlier, opening.MayBePartial, cancellationToken);
        await Task.WhenAll(reading, loading);
        return (await reading, await loading);
    }

    private static async Task<T> ReadAsync<T>(
        LedgerSettings settings, LedgerBlobs blobs, LedgerHead head, Func<Task<T>> readAsync, CancellationToken cancellationToken)
    {
        try
        {
            return await readAsync();
        }
        catch (CorruptReplicasException exception)
        {
            await CollectedMeanwhile.ThrowAsync(settings, blobs.Keys, head, exception, cancellationToken);
            throw;
        }
    }
}
