using Orleans.Concurrency;
using Orleans.Placement;
using OrleansPim.Contracts.Identity;
using OrleansPim.Grains.Verification;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Silo.Subscribers.Garbage;

/// <summary>Does the reading of <c>pim gc</c> on any silo. It keeps no state, and needs no permission to delete.</summary>
[Reentrant, RandomPlacement]
internal sealed class GarbageScoutGrain(LedgerSettings settings) : Grain, IGarbageScoutGrain
{
    /// <inheritdoc/>
    public async Task<GarbageFinding> FindAsync(string id, GarbageQuestion question, CancellationToken cancellationToken)
    {
        RegionTraffic.AttributeTo(TrafficCause.Gc);
        return await new GarbageSchedule(settings).FindAsync(SubscriberId.Parse(id), question, cancellationToken);
    }
}

/// <summary>One of the workers over which <c>pim gc</c> spreads its reading.</summary>
[Alias("pim.GarbageScout")]
internal interface IGarbageScoutGrain : IGrainWithIntegerKey
{
    /// <inheritdoc cref="GarbageSchedule.FindAsync"/>
    [Alias("Find"), ResponseTimeout("00:02:00")]
    Task<GarbageFinding> FindAsync(string id, GarbageQuestion question, CancellationToken cancellationToken);
}
