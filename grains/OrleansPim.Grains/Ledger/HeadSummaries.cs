using OrleansPim.Grains.Capacity;
using OrleansPim.Grains.State;
using OrleansPim.Grains.Subscribers;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Terms;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Register.Acquiring;

namespace OrleansPim.Grains.Ledger;

/// <summary>Reads a subscriber's summary from the silo's kept head, or with one quorum read of the head, while the ledger is not in memory.</summary>
/// <remarks>
/// A summary follows the same rules as a ledger: L1 for freshness and L2 for rollback. This class never reports a subscriber as unknown and never places a
/// hold. In any doubt it returns no summary (rule S1), and the caller opens the ledger. Not thread-safe: all calls on the grain's scheduler.
/// </remarks>
internal sealed class HeadSummaries(SubscriberLedger subscriber, MembershipWatch silos)
{
    private Task? _reading;
    private Admission? _admission;
    private Summary? _newest;
    private RecentRead? _lastRead;

    // Numbers the reads. A read keeps its result only if this number has not changed since the read started.
    private long _lastNumber;

    /// <summary>The head that was read last, without its tail. An opening loads its blobs while it reads the current head.</summary>
    public LedgerHead? LastHead { get; private set; }

    // A hold or a recovery needs the checks of an opening. A full restore is the exception, because each head that it writes is already released.
    private bool MayAnswer =>
        subscriber.Loader.Current is null && subscriber.Hold is null && subscriber.Settings.Regions.Recovery is null or { IsFromVault: true };

    /// <summary>Returns the state that the summary describes.</summary>
    /// <param name="consistency">How fresh the state must be.</param>
    /// <param name="needsProperties">Whether the caller reads the properties of collections, which an outline lacks.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns><see langword="null"/> if the caller must open the ledger.</returns>
    /// <exception cref="QuorumUnavailableException">The head cannot be read.</exception>
    /// <exception cref="UnavailableException">The silo is overloaded.</exception>
    public async ValueTask<SummaryRead?> TryReadAsync(ReadConsistency consistency, bool needsProperties, CancellationToken cancellationToken)
    {
        var startedBefore = _lastNumber;
        var hasTriedKept = false;
        while (MayAnswer)
        {
            // Rule L1 holds in two cases: (1) the read of the head started after this call; (2) the call is bounded, and that read is recent enough.
            if (_newest is { } newest && (newest.Number > startedBefore || IsFresh(newest, consistency)))
            {
                if (newest.State is { } state && !(state.IsOutline && needsProperties))
                    return new SummaryRead(state, LastHead);
                if (newest.HasHead)
                    subscriber.Instruments.SummaryMissed();
                break;
            }

            // A new summary could be ahead of the ledger that is being loaded. A later read from that ledger would then go back in time.
            if (subscriber.Loader.IsOpening)
                break;
            if (!hasTriedKept && _reading is not { IsCompleted: false })
            {
                hasTriedKept = true;
                await TakeKeptAsync(consistency);
                continue;
            }

            var priority = OpenPriority.Read.ForCaller();
            if (_reading is not { IsCompleted: false })
            {
                _reading = ReadAsync(++_lastNumber, priority);
                subscriber.Blobs.Blobs.Background.Add(_reading);
            }

            _admission?.Promote(priority);
            await _reading.WaitAsync(cancellationToken);
        }

        return null;
    }

    /// <summary>Returns the newest read of the head, so that an opening need not wait for the slowest region again.</summary>
    /// <param name="marks">The current high-water marks. A mark that is newer than the read must not be mistaken for data loss (rule L2).</param>
    public RecentRead? FindLastRead(List<LedgerSighting> marks) => MayAnswer && _newest is { } newest
        && (newest.State is { } state ? subscriber.Holds.Check(state, marks) is null : marks.SequenceEqual(newest.Marks!))
        ? _lastRead
        : null;

    /// <summary>Returns the kept head that the fresh summary is from, so that an opening need not read the head at all.</summary>
    /// <inheritdoc cref="FindLastRead"/>
    public RegisterValue? FindWholeHead(List<LedgerSighting> marks) =>
        MayAnswer && _newest is { Kept: { IsWhole: true } kept, State: { } state } newest && IsFresh(newest, ReadConsistency.Bounded)
        && subscriber.Holds.Check(state, marks) is null ? kept.Value : null;

    /// <summary>Returns the silo's kept head, if it is fresh enough for a read (rule T2).</summary>
    public ValueTask<ConfirmedHead?> FindKeptAsync(ReadConsistency consistency)
    {
        if (consistency != ReadConsistency.Bounded || subscriber.Settings.Keeper is not { } keeper)
            return default;
        var maximumAge = silos.FindMaximumAge(subscriber.Id);
        return maximumAge > TimeSpan.Zero ? keeper.FindAsync(subscriber.Blobs.Keys.Id, maximumAge) : default;
    }

    /// <summary>Discards the result of a running read, because an opening begins. The previous summary still answers while it is fresh.</summary>
    public void IgnoreReadInProgress() => _lastNumber++;

    /// <summary>Drops the summary, because an opening or an adopted ledger has superseded it.</summary>
    public void Clear()
    {
        (_newest, _lastRead, LastHead) = (null, null, null);
        IgnoreReadInProgress();
    }

    // The age is measured last, so a pause of the process only makes the summary look older.
    private bool IsFresh(Summary summary, ReadConsistency consistency) => summary.State is not null && consistency == ReadConsistency.Bounded
        && silos.FindMaximumAge(subscriber.Id) > subscriber.Settings.Time.GetElapsedTime(summary.ReadAt);

    private async Task ReadAsync(long number, OpenPriority priority)
    {
        using var admission = _admission = subscriber.Residency?.Admit(priority);
        if (admission is not null)
            await admission.BeforeHeadAsync();

        // Both are taken before the read, because its result may miss a commit that happens meanwhile.
        var (marks, readAt) = (subscriber.Marks.Read(), subscriber.Settings.Time.GetTimestamp());
        var (head, read) = await TryReadHeadAsync();
        if (number != _lastNumber)
            return;
        var state = head is null ? null : StateSummary.Read(head);
        var isAccepted = state is not null && TryAccept(state, marks);
        _newest = new Summary(isAccepted ? state : null, isAccepted ? null : marks, number, readAt, head is not null);
        (_lastRead, LastHead) = (read, head?.WithoutTail());
    }

    // A kept head that is behind a mark is merely outdated, so the caller reads the head. Its number is 0, because it satisfies no linearizable read.
    private async ValueTask TakeKeptAsync(ReadConsistency consistency)
    {
        var number = _lastNumber;
        if (await FindKeptAsync(consistency) is not { } confirmed || number != _lastNumber || subscriber.Loader.IsOpening)
            return;
        var head = confirmed.Kept.Read(subscriber.Blobs.Keys.Id);
        if (StateSummary.Read(head) is not { } state || !TryAccept(state, subscriber.Marks.ReadWithoutKept()))
            return;
        _newest = new Summary(state, null, Number: 0, confirmed.ConfirmedAt, HasHead: true) { Kept = confirmed.Kept };
        (_lastRead, LastHead) = (null, head.WithoutTail());
    }

    private bool TryAccept(SubscriberState summary, List<LedgerSighting> marks)
    {
        if (!MayAnswer || subscriber.Holds.Check(summary, marks) is not null)
            return false;
        subscriber.Marks.RecordSummary(summary);
        return true;
    }

    private async Task<(LedgerHead? Head, RecentRead? Read)> TryReadHeadAsync()
    {
        var keys = subscriber.Blobs.Keys;
        await using var register = subscriber.Settings.NewRegister(keys.Head);
        register.Uncontested = subscriber.Settings.RecentReads;
        try
        {
            if (await register.ReadAsync(CancellationToken.None) is not { } value)
                return default;
            subscriber.Settings.Keeper?.Compare(keys.Id, value);
            return (LedgerHead.Read(keys.Id, value.Payload), register.LastRead);
        }
        catch (CorruptReplicasException)
        {
            // The opening finds the same damage, logs it and puts the subscriber on hold.
            return default;
        }
    }

    /// <summary>The result of one read of the head.</summary>
    /// <param name="State">A state without items; <see langword="null"/> if the head has no summary that may be served.</param>
    /// <param name="Marks">The marks from before the read, if there is no state.</param>
    /// <param name="Number">The number of the read.</param>
    /// <param name="ReadAt">The timestamp at which the read began.</param>
    /// <param name="HasHead">Whether the read found a head.</param>
    private sealed record Summary(SubscriberState? State, List<LedgerSighting>? Marks, long Number, long ReadAt, bool HasHead)
    {
        /// <summary>The kept head that has replaced the read; <see langword="null"/> if the regions were read.</summary>
        public KeptHead? Kept { get; init; }
    }
}

/// <summary>A state that may lack its items.</summary>
/// <param name="State">The state. Use only the parts that a summary contains.</param>
/// <param name="Blobs">A head with the segments and snapshots of that state; <see langword="null"/> if there are none.</param>
internal readonly record struct SummaryRead(SubscriberState State, LedgerHead? Blobs);
