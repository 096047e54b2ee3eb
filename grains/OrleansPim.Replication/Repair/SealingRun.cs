using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Pacing;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Encryption;
using OrleansPim.Replication.Repair.Listing;
using OrleansPim.Replication.Repair.Standing;
using OrleansPim.Replication.Repair.Witness;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair;

/// <summary>Seals all that a deployment has written with one key, and demands seals once nothing is without one. This is also the key rotation.</summary>
/// <remarks>
/// The order is the safety argument. First the key becomes active in the configuration, and the markers are sealed with it. A process that reads them, or any
/// record with that seal, seals its writes with the key from then on (<see cref="ProcessKeys"/>). Then every record without that seal is accepted again, which
/// invalidates the tokens of paused processes. Only when a whole walk finds no such record are seals demanded, and the former keys retired. Any process
/// resumes at any step by beginning again; a second run changes nothing.
/// </remarks>
internal sealed class SealingRun(RegionSet regions, ConfigurationRegister configuration, RepairContext context, SealingOrder order)
{
    private const int MaximumPasses = 10;
    private static readonly BlobKey[] Witnesses = [WitnessRecord.Key, IRegionStore.Pulse];

    /// <summary>Long enough for every process to inspect the markers, and for each rollback detection counter (witness) to be raised.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(5);

    private long _done;

    /// <summary>The number of records that have been checked.</summary>
    public long Done => Interlocked.Read(ref _done);

    /// <summary>What the operator has asked for.</summary>
    public SealingOrder Order => order;

    /// <summary>Runs or resumes the sealing.</summary>
    /// <exception cref="ReplicationException">A region does not answer now, or others write all the time.</exception>
    /// <exception cref="RegionUnavailableException">A region does not answer now.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await RaiseAsync(SealStage.Sealing, cancellationToken);
        await ActivateAsync(cancellationToken);
        await MarkAsync(cancellationToken);
        var walked = await SealRecordsAsync(cancellationToken);
        await RaiseAsync(SealStage.Demanded, cancellationToken);
        await MarkAsync(cancellationToken);
        if (regions.Seals.Keys.Sealing != order.Key)
            throw new QuorumUnavailableException($"Integrity key {regions.Seals.Keys.Sealing} has become active instead of {order.Key}.");
        if (order.RetiresOthers || configuration.Known?.KeyRing is { IsRotating: true })
            await ChangeAsync(before => Finish(before, walked), cancellationToken);
        if (order.RetiresOthers)
            EncryptionLog.Rotated(context.Logger, order.Key);
    }

    // Returns the standings of the stores before the pass that found nothing.
    private async Task<Dictionary<RegionName, RegionStanding>> SealRecordsAsync(CancellationToken cancellationToken)
    {
        for (var pass = 1; pass <= MaximumPasses; pass++)
        {
            await context.Clock.DelayAsync(Pause, cancellationToken);
            var standings = regions.Regions.ToDictionary(region => region.Name, region => region.Standing);
            if (await SealWitnessesAsync(cancellationToken) + await SealAllAsync(cancellationToken) == 0)
                return standings;
        }

        throw new QuorumUnavailableException(
            $"Some records still have no MAC of integrity key {order.Key} after {MaximumPasses} passes. Check that all processes have that key.");
    }

    // The walk says nothing about a store that was rebuilt, or has joined, since it began.
    private ClusterConfiguration Finish(ClusterConfiguration before, Dictionary<RegionName, RegionStanding> walked)
    {
        if (before.KeyRing is not { } ring || ring.Active != order.Key)
            throw new QuorumUnavailableException($"Integrity key {order.Key} is no longer active.");
        if (before.Change is not null || before.Resize is not null || !regions.AllVote
            || !before.Incarnations.All(line => walked.GetValueOrDefault(line.Key) is { HasVote: true } standing && standing.Incarnation == line.Value))
            throw new QuorumUnavailableException("A region was rebuilt or changed meanwhile, and may have records under the former key.");
        return before with { KeyRing = (order.RetiresOthers ? ring.Retiring(regions.Seals.Keys.All) : ring) with { IsRotating = false } };
    }

    private Task RaiseAsync(SealStage stage, CancellationToken cancellationToken) =>
        ChangeAsync(before => before.SealStage >= stage ? before : before with { SealStage = stage }, cancellationToken);

    // A full restore records its progress in the configuration, so a change may lose a race.
    private Task ChangeAsync(Func<ClusterConfiguration, ClusterConfiguration> change, CancellationToken cancellationToken) => RetryAsync(
        async () =>
        {
            await configuration.LookAsync(cancellationToken);
            await configuration.ChangeAsync(before => change(before ?? throw new CorruptReplicasException("The configuration is missing.")), cancellationToken);

            // Every region needs a sealed copy, because an unsealed one no longer counts.
            foreach (var region in regions.Regions)
                await configuration.RefillAsync(region.Name, cancellationToken);
        },
        cancellationToken);

    // Without a ring, the markers are the record of the active key.
    private async Task ActivateAsync(CancellationToken cancellationToken)
    {
        var keeper = new KeyRingKeeper(regions, configuration, context);
        if (configuration.Known?.KeyRing?.Active is not { } active)
            regions.Seals.Keys.NoteUse(order.Key);
        else if (active != order.Key || order.RewritesPhotos)
            await RetryAsync(() => keeper.RotateAsync(order.Key, order.RewritesPhotos, cancellationToken), cancellationToken);
    }

    private async Task RetryAsync(Func<Task> work, CancellationToken cancellationToken) => await new BoundedRetry(context).RunAsync(
        async () =>
        {
            await work();
            return true;
        },
        cancellationToken);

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
        var window = RequestWindow.ForBackground();
        while (await walk.NextAsync(cancellationToken) is { } stretch)
        {
            await window.ForEachAsync([.. stretch.Keys.Where(key => BlobCatalog.MethodOf(key) == RepairMethod.Register)], context.Time, async key =>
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
            // An operator must decide this register first, and the others must not wait for that.
            foreach (var region in regions.Regions)
                await SealInPlaceAsync(region, name, cancellationToken);
        }
        catch (ReplicationException exception) when (exception is QuorumUnavailableException { IsLostRace: true } or FencedException)
        {
            // Another process is writing it. The next pass checks the seal.
        }
    }

    // Rewrites the same record under the version that was read. The next pass checks a record that has changed meanwhile.
    private async Task SealInPlaceAsync(Region region, RegisterName name, CancellationToken cancellationToken)
    {
        var store = new TimedRegionStore(region.Store, context.Clock);
        if (await store.ReadAsync(name.Key, cancellationToken) is { } found && RegisterRecordCodec.TryRead(found.Content, name, region.Seals, out var record) == RecordDamage.None)
            await store.TryWriteAsync(name.Key, RegisterRecordCodec.ToBytes(record!, region.Seals.Sealer), found.Version, cancellationToken);
    }

    // Only votes of the store's current incarnation need a seal. A store that does not respond cannot be judged.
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

    // Seals each witness by raising its counter, conditional on the version that was read, like every raise. A sealing starts only while all regions vote.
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

/// <summary>What a <see cref="SealingRun"/> is to do.</summary>
/// <param name="Key">The key that is to seal.</param>
/// <param name="RetiresOthers">Whether the process's other keys are retired at the end.</param>
/// <param name="RewritesPhotos">Whether photos under earlier keys are converted too.</param>
internal sealed record SealingOrder(RecordKeyId Key, bool RetiresOthers = false, bool RewritesPhotos = false);
