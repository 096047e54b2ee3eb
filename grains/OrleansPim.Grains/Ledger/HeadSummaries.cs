using OrleansPim.Grains.Capacity;
using OrleansPim.Grains.State;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Grains.Ledger;

/// <summary>Reads a subscriber's summary with one quorum read of the head, for as long as the ledger is not open.</summary>
/// <remarks>
/// A summary is as fresh as any other read, and passes the same check for rollback. In every doubtful case the answer is "no summary": the
/// caller then opens the ledger, which decides whether the subscriber is unknown or on hold. Not thread-safe: all calls on the grain's scheduler.
/// </remarks>
internal sealed class HeadSummaries(SubscriberLedger subscriber, MembershipWatch silos)
{
    private Task? _reading;
    private Summary? _newest;

    // Counts the reads that were started. A result is kept only if its number is still the newest.
    private long _started;

    /// <summary>The blobs of the head that was read last, which an opening can load while it reads the head again.</summary>
    public LedgerHead? Earlier { get; private set; }

    /// <summary>The state of the summary.</summary>
    /// <returns><see langword="null"/> if the ledger has to answer.</returns>
    /// <exception cref="QuorumUnavailableException">The head cannot be read now.</exception>
    /// <exception cref="UnavailableException">The silo is overloaded.</exception>
    public async ValueTask<SummaryRead?> TryReadAsync(ReadConsistency consistency, CancellationToken cancellationToken)
    {
        var startedBefore = _started;
        while (subscriber.MayUseSummary)
        {
            if (_newest is { } newest && (newest.Number > startedBefore || IsFresh(newest, consistency)))
                return newest.State is null ? null : new SummaryRead(newest.State, Earlier);

            // A newer summary could be ahead of the ledger that is being loaded, and later reads would go back.
            if (subscriber.IsOpening)
                break;
            if (_reading is not { IsCompleted: false })
            {
                _reading = ReadAsync(++_started);
                subscriber.Blobs.Blobs.Background.Add(_reading);
            }

            await _reading.WaitAsync(cancellationToken);
        }

        return null;
    }

    /// <summary>An opening begins. The summary that was read before it goes on answering while it is fresh.</summary>
    public void IgnoreReadInProgress() => _started++;

    /// <summary>Drops the summary: the ledger is open, and may change.</summary>
    public void Forget()
    {
        (_newest, Earlier) = (null, null);
        IgnoreReadInProgress();
    }

    private bool IsFresh(Summary summary, ReadConsistency consistency) => summary.State is not null
        && consistency == ReadConsistency.Bounded && !silos.IsSettling
        && subscriber.Settings.Time.GetElapsedTime(summary.ReadAt) < SubscriberLedger.MaximumStaleness;

    private async Task ReadAsync(long number)
    {
        using var admission = subscriber.Residency?.Admit(OpenPriority.Read);
        if (admission is not null)
            await admission.BeforeHeadAsync();

        // Both before the read: what is committed meanwhile is newer than the result, and proves nothing against it.
        var (recalled, readAt) = (subscriber.Recall(), subscriber.Settings.Time.GetTimestamp());
        var head = await TryReadHeadAsync();
        if (number != _started)
            return;
        var state = head is null ? null : StateSummary.Read(head);
        _newest = new Summary(state is not null && subscriber.TryAccept(state, recalled) ? state : null, number, readAt);
        Earlier = head?.WithoutTail();
    }

    private async Task<LedgerHead?> TryReadHeadAsync()
    {
        var keys = subscriber.Blobs.Keys;
        await using var register = subscriber.Settings.NewRegister(keys.Head);
        try
        {
            return await register.ReadAsync(CancellationToken.None) is { } value ? LedgerHead.Read(keys.Id, value.Payload) : null;
        }
        catch (CorruptReplicasException)
        {
            // The opening meets the same damage, logs it and puts the subscriber on hold.
            return null;
        }
    }

    /// <summary>The result of one read of the head.</summary>
    /// <param name="State">A state without items; <see langword="null"/> if the head has no summary that may be served.</param>
    /// <param name="Number">Which read it was.</param>
    /// <param name="ReadAt">The timestamp at which the read began.</param>
    private sealed record Summary(SubscriberState? State, long Number, long ReadAt);
}

/// <summary>A state that may lack its items.</summary>
/// <param name="State">Ask it only for what a summary holds.</param>
/// <param name="Blobs">A head with the segments and snapshots of that state; <see langword="null"/> if there are none.</param>
internal readonly record struct SummaryRead(SubscriberState State, LedgerHead? Blobs);
