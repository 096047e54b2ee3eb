using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Encryption;
using OrleansPim.Replication.Repair.Listing;
using OrleansPim.Replication.Repair.Rebuild;
using OrleansPim.Replication.Repair.Standing;
using OrleansPim.Replication.Repair.Witness;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair;

/// <summary>Seals everything that a deployment has written, and demands seals once nothing is without one.</summary>
/// <remarks>
/// The order is the safety argument. First the configuration and the markers are sealed: whoever looks at them, or at any sealed record, seals what it writes from
/// then on. Then every record that has no seal of the present key is accepted again, which takes its token from whoever slept. Only when a whole
/// walk finds none that a quorum could miss, seals are demanded. Resumable at every step by beginning it again, in any process; done twice it changes nothing.
/// </remarks>
internal sealed class SealingRun(RegionSet regions, ConfigurationRegister configuration, RepairContext context)
{
    private const int MaximumPasses = 10;
    private static readonly BlobKey[] Witnesses = [WitnessRecord.Key, IRegionStore.Pulse];

    /// <summary>Long enough for every process to look at the markers, and for each witness to be raised.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(5);

    private long _done;

    /// <summary>How many records were looked at.</summary>
    public long Done => Interlocked.Read(ref _done);

    /// <summary>Does it, or goes on with it.</summary>
    /// <exception cref="ReplicationException">A region does not answer now, or others write all the time.</exception>
    /// <exception cref="RegionUnavailableException">A region does not answer now.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await RaiseAsync(SealStage.Sealing, cancellationToken);
        await MarkAsync(cancellationToken);
        await RotateDataKeyAsync(cancellationToken);
        for (var pass = 1; ; pass++)
        {
            await context.Clock.DelayAsync(Pause, cancellationToken);
            if (await SealWitnessesAsync(cancellationToken) + await SealAllAsync(cancellationToken) == 0)
                break;
            if (pass == MaximumPasses)
                throw new QuorumUnavailableException($"Some records still have no MAC after {MaximumPasses} passes. Run the command again to continue.");
        }

        await RaiseAsync(SealStage.Demanded, cancellationToken);
        await MarkAsync(cancellationToken);
    }

    private async Task RaiseAsync(SealStage stage, CancellationToken cancellationToken)
    {
        await configuration.LookAsync(cancellationToken);
        await configuration.ChangeAsync(
            before => before is null ? throw new CorruptReplicasException("The configuration is missing.")
                : before.SealStage >= stage ? before : before with { SealStage = stage },
            cancellationToken);

        // In every single region, and under a seal: without one it would not count any more.
        foreach (var region in regions.Regions)
            await configuration.RefillAsync(region.Name, cancellationToken);
    }

    // The operator removes the other integrity keys next, so the first one alone must open the key ring.
    private async Task RotateDataKeyAsync(CancellationToken cancellationToken)
    {
        if (configuration.Known?.KeyRing?.Active is not { } active || active == regions.Seals.KeyIds[0])
            return;
        var ring = await new KeyRingKeeper(regions, configuration, context).RotateAsync(mayReuse: true, cancellationToken);
        if (ring?.Active != regions.Seals.KeyIds[0])
            throw new QuorumUnavailableException("The data key could not be changed, because not every region's marker was read. Run the command again.");
    }

    private async Task MarkAsync(CancellationToken cancellationToken)
    {
        foreach (var region in regions.Regions)
        {
            var store = new TimedRegionStore(region.Store, context.Clock);
            if (await store.ReadAsync(StoreMarker.Key, cancellationToken) is not { } found || StoreMarker.TryRead(found.Content.Span, region.Seals) is not { } marker)
                throw new QuorumUnavailableException($"Region {region.Name} has lost its marker. Wait until it is rebuilt.");
            var bytes = marker.ToBytes(region.Seals.Sealer);
            if (!bytes.AsSpan().SequenceEqual(found.Content.Span) && await store.TryWriteAsync(StoreMarker.Key, bytes, found.Version, cancellationToken) is null)
                throw new QuorumUnavailableException($"Another process concurrently wrote the marker of region {region.Name}.");
        }
    }

    private async Task<int> SealAllAsync(CancellationToken cancellationToken)
    {
        var found = 0;
        var walk = new KeyWalk(regions, context);
        using var pace = new RebuildPace();
        while (await walk.NextAsync(cancellationToken) is { } stretch)
        {
            await pace.ForEachAsync([.. stretch.Keys.Where(key => BlobCatalog.MethodOf(key) == RepairMethod.Register)], context.Time, async key =>
            {
                var name = new RegisterName(key);
                if (!await IsSealedAsync(name, cancellationToken))
                {
                    Interlocked.Increment(ref found);
                    await SealAsync(name, cancellationToken);
                }

                Interlocked.Increment(ref _done);
            }, cancellationToken);
            await walk.RestAsync(cancellationToken);
        }

        return found;
    }

    private async Task SealAsync(RegisterName name, CancellationToken cancellationToken)
    {
        try
        {
            await using var register = new QuorumRegister(name, regions, context.Ids, context.Time, context.Options, context.Logger);
            await register.HealAsync(context.Clock.ReplicaTimeout, cancellationToken);
        }
        catch (CorruptReplicasException exception) when (!exception.IsTooNew)
        {
            // Nobody can accept it again before a person has decided it, and all others must not wait for that.
            foreach (var region in regions.Regions)
                await SealInPlaceAsync(region, name, cancellationToken);
        }
    }

    // The same record, under the token of what was read: it says what it said, and whoever changed it meanwhile comes with the next pass.
    private async Task SealInPlaceAsync(Region region, RegisterName name, CancellationToken cancellationToken)
    {
        var store = new TimedRegionStore(region.Store, context.Clock);
        if (await store.ReadAsync(name.Key, cancellationToken) is { } found && RegisterRecordCodec.TryRead(found.Content, name, region.Seals, out var record) == RecordDamage.None)
            await store.TryWriteAsync(name.Key, RegisterRecordCodec.ToBytes(record!, region.Seals.Sealer), found.Version, cancellationToken);
    }

    // What is no vote of the store's present incarnation is nobody's, sealed or not. Of one that does not answer nothing can be said.
    private async Task<bool> IsSealedAsync(RegisterName name, CancellationToken cancellationToken)
    {
        foreach (var region in regions.Regions)
        {
            if (await new TimedRegionStore(region.Store, context.Clock).ReadAsync(name.Key, cancellationToken) is { } found
                && RegisterRecordCodec.TryRead(found.Content, name, region.Seals, out var record) == RecordDamage.None
                && record!.Incarnation == region.Standing.Incarnation
                && !RegisterRecordCodec.IsSealedNow(found.Content.Span, region.Seals))
                return false;
        }

        return true;
    }

    // As every raise, under the token of what was read; all regions vote, or it was not ordered.
    private async Task<int> SealWitnessesAsync(CancellationToken cancellationToken)
    {
        var found = 0;
        foreach (var (region, key) in regions.Regions.SelectMany(region => Witnesses.Select(key => (region, key))))
        {
            var store = new TimedRegionStore(region.Store, context.Clock);
            if (await store.ReadAsync(key, cancellationToken) is not { } blob || WitnessRecord.TryRead(blob.Content.Span, region.Seals, out _) is not { } record
                || WitnessRecord.IsSealedNow(blob.Content.Span, region.Seals))
                continue;
            found++;
            var next = record with { Counter = record.Counter + 1, RaiseId = context.Ids.NextId() };
            await store.TryWriteAsync(key, next.ToBytes(region.Seals.Sealer), blob.Version, cancellationToken);
        }

        return found;
    }
}
