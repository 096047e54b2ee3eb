using Google.Protobuf;
using OrleansPim.Grains.Items;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.State;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Grains.Scheduling;

/// <summary>What the parts of scheduling in one activation share.</summary>
/// <remarks>Not thread-safe: all calls on the grain's scheduler.</remarks>
internal sealed class SchedulingContext(SubscriberLedger subscriber, SubscriberChanges changes, ContentChunks chunks)
{
    /// <summary>The most times that a change is prepared, because other changes keep outdating its preparation.</summary>
    public const int MaximumPreparations = 8;

    public SubscriberLedger Subscriber => subscriber;

    public SubscriberChanges Changes => changes;

    public TimeProvider Time => subscriber.Settings.Time;

    /// <summary>Reads and writes bodies.</summary>
    public EventBodies Bodies { get; } = new(subscriber, chunks);

    /// <summary>The silo's settings and services; <see langword="null"/> if it schedules nothing.</summary>
    public ISchedulingOutlet? Outlet { get; set; }

    /// <summary>The silo's shard of the outbox index; <see langword="null"/> outside a silo. Set it before the first call.</summary>
    public SiloShard? Shard { get; set; }

    public bool IsEnabled => Outlet is { IsEnabled: true };

    /// <inheritdoc cref="SchedulingInfo.HasIdentities"/>
    public bool HasIdentities => IsEnabled && subscriber.Settings.Regions.RequiresReader6;

    /// <summary>Whether notices are stored. Version 0.5.0 cannot read them.</summary>
    public bool HasNotices => subscriber.Settings.Regions.RequiresReader6;

    /// <summary>Whether the outbox sends notices. It does so also while scheduling is off.</summary>
    public bool SendsNotices => HasNotices && Outlet is { SendsNotices: true };

    /// <summary>How long a deletion is held; zero if nothing is. Version 0.5.0 would send a held job.</summary>
    public TimeSpan Wait => Outlet is { } outlet && subscriber.Settings.Regions.RequiresReader6 ? outlet.Wait : TimeSpan.Zero;

    /// <summary>Whether the activation has ended, so that nothing may open its ledger any more.</summary>
    public bool IsEnded { get; set; }

    /// <summary>Whether the activation is about to end, so that a pass only records its results and releases the lease.</summary>
    public bool IsStopping { get; set; }

    /// <summary>The id of the deployment's latest recovery or full restore; empty if it had none.</summary>
    public ByteString Recovery => subscriber.Settings.Regions.Recoveries.Latest is { } recovery ? FormerEpochs.ToBytes(recovery.Id) : ByteString.Empty;

    /// <summary>The error for a change that was outdated <see cref="MaximumPreparations"/> times. Nothing was committed.</summary>
    public static UnavailableException Contended() => new("The event kept changing while its messages were prepared. Try again.");

    public Guid NextId() => subscriber.Settings.Ids.NextId();

    /// <exception cref="UnavailableException">The activation has ended.</exception>
    public void ThrowIfEnded()
    {
        if (IsEnded)
            throw new UnavailableException("The activation has ended.");
    }

    /// <summary>Commits a change that must read or write bodies before it can be decided.</summary>
    /// <param name="requestId">The idempotency key.</param>
    /// <param name="device">The author of the entry.</param>
    /// <param name="prepare">
    /// Reads the ledger's <see cref="Ledger{TState}.Decided"/> state, stores content, and returns the decider. The decider returns <see langword="null"/> if
    /// the state no longer fits the preparation, which is then repeated.
    /// </param>
    /// <param name="cancellationToken">Stops the wait, not the commit.</param>
    public async Task<T> CommitAsync<T>(
        RequestId requestId, DeviceId device, Func<Preparation, Task<Func<SubscriberState, DateTimeOffset, Decision<T>?>>> prepare,
        CancellationToken cancellationToken)
    {
        var arrivedAt = Time.GetTimestamp();
        for (var attempt = 0; attempt < MaximumPreparations; attempt++)
        {
            ThrowIfEnded();
            var preparation = new Preparation(await changes.OpenAsync(arrivedAt, cancellationToken));
            var decide = await prepare(preparation);
            ThrowIfEnded();
            try
            {
                return await changes.RunAsync(
                    requestId, device, (state, time) => decide(state, time) ?? throw new OutdatedPreparationException(), arrivedAt, preparation.Condemnations,
                    cancellationToken);
            }
            catch (OutdatedPreparationException)
            {
                // Nothing was committed.
            }
        }

        throw Contended();
    }
}

/// <summary>The state that a change is prepared against.</summary>
/// <param name="State">It may include uncommitted entries, and may lack the bodies.</param>
/// <param name="Condemnations">The ledger's count of condemnations before any content of the change was written (rule G4).</param>
internal sealed record Preparation(SubscriberState State, long Condemnations)
{
    public Preparation(Ledger<SubscriberState> ledger)
        : this(ledger.Decided, ledger.Condemnations)
    {
    }
}
