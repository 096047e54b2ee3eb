using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Standing;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Seals.Encryption;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Encryption;

/// <summary>Keeps a secret and an intact configuration in every store, and the key ring up to date with the stores and the integrity keys.</summary>
/// <remarks>
/// Encryption begins in three steps, each of which any process may take or repeat. 1. The configuration gets an empty ring, which older versions cannot read
/// (rule K4). 2. Each marker gets a secret. 3. A key becomes active, in the same write that wraps it for all pairs of regions (rule K2).
/// </remarks>
internal sealed class KeyRingKeeper(RegionSet regions, ConfigurationRegister configuration, RepairContext context)
{
    /// <summary>The most ring updates per minute. Without a limit, a store that keeps changing its marker would keep the configuration busy.</summary>
    private const int MaximumUpdates = 6;

    private readonly Queue<long> _updatedAt = new();
    private string? _failure;

    /// <summary>Takes step 1. The caller has checked that no older process runs.</summary>
    public static ClusterConfiguration Request(ClusterConfiguration before) => before.KeyRing is null ? before with { KeyRing = KeyRing.Requested } : before;

    /// <summary>Takes the steps that are due after an inspection. It sends no request if none is. One call at a time.</summary>
    public async Task KeepAsync(CancellationToken cancellationToken)
    {
        if (configuration.Known is not { } known || !regions.Seals.MayWrite)
            return;
        try
        {
            // While a region has no vote, the rebuild or the resize copies the configuration to its store, so it is not healed here.
            if (regions.AllVote)
                await configuration.HealIfDueAsync(cancellationToken);
            var changes = configuration.KeyChanges;
            if (!ReferenceEquals(changes.Update(known), known) && MayUpdate())
                await ActivateAsync(before => configuration.KeyChanges.Update(before), cancellationToken);
            foreach (var marker in changes.Listed(known).Where(marker => known.NeedsSecrets && marker.Secret is null))
                await AddSecretAsync(marker, cancellationToken);
            _failure = null;
        }
        catch (Exception exception) when (exception is ReplicationException or RegionUnavailableException)
        {
            // The next inspection tries again.
            if (_failure != exception.Message)
                EncryptionLog.RingNotUpdated(context.Logger, _failure = exception.Message);
        }
    }

    /// <inheritdoc cref="KeyRingChanges.Rotate"/>
    /// <exception cref="ReplicationException">The key is not active, or the outcome is unknown.</exception>
    public async Task RotateAsync(RecordKeyId key, bool rewritesPhotos, CancellationToken cancellationToken)
    {
        await configuration.LookAsync(cancellationToken);
        if (await ActivateAsync(before => configuration.KeyChanges.Rotate(before, key, rewritesPhotos), cancellationToken) is var active && active != key)
        {
            throw new QuorumUnavailableException(
                $"Integrity key {active} is still active, not {key}: a region's marker could not be read, or another rotation has begun.");
        }
    }

    /// <summary>Records that all blobs are under a ring's active key, unless another key has become active since.</summary>
    /// <remarks>A failure is logged, and the caller calls again while the ring is not marked.</remarks>
    public async Task RecordConversionAsync(KeyRing converted, CancellationToken cancellationToken)
    {
        try
        {
            var after = await ChangeAsync(
                before => before.KeyRing is { IsConverted: false } ring && ring.Stamp == converted.Stamp
                    ? before with { KeyRing = ring with { IsConverted = true, MayLackKeys = false, SkipsPhotos = ring.KeepsPhotos } }
                    : before,
                cancellationToken);
            if (after.KeyRing is { IsConverted: true, Active: { } key } marked)
                EncryptionLog.Converted(context.Logger, key, marked.KeepsPhotos ? ", except older photos, which stay under earlier keys" : string.Empty);
        }
        catch (ReplicationException exception)
        {
            EncryptionLog.RingNotUpdated(context.Logger, exception.Message);
        }
    }

    // Returns the key that is active afterwards.
    private async Task<RecordKeyId?> ActivateAsync(Func<ClusterConfiguration, ClusterConfiguration> change, CancellationToken cancellationToken)
    {
        var generation = configuration.Known?.KeyRing?.Generation;
        var ring = (await ChangeAsync(change, cancellationToken)).KeyRing;
        if (ring is { Active: { } key } && ring.Generation != generation)
            EncryptionLog.KeyActivated(context.Logger, key);
        return ring?.Active;
    }

    private bool MayUpdate()
    {
        while (_updatedAt.TryPeek(out var oldest) && context.Clock.ElapsedSince(oldest) >= TimeSpan.FromMinutes(1))
            _updatedAt.Dequeue();
        if (_updatedAt.Count == MaximumUpdates)
            return false;
        _updatedAt.Enqueue(context.Clock.Timestamp);
        return true;
    }

    private Task<ClusterConfiguration> ChangeAsync(Func<ClusterConfiguration, ClusterConfiguration> change, CancellationToken cancellationToken) =>
        configuration.ChangeAsync(before => change(before ?? throw new CorruptReplicasException("The configuration is missing.")), cancellationToken);

    // The write is conditional, and changes nothing else. If it loses a race, the next inspection sees the winner's marker.
    private async Task AddSecretAsync(StoreMarker seen, CancellationToken cancellationToken)
    {
        var region = regions.Regions.Single(region => region.Name == seen.Region);
        var store = new TimedRegionStore(region.Store, context.Clock);
        if (await store.ReadAsync(StoreMarker.Key, cancellationToken) is { } found && StoreMarker.TryRead(found.Content.Span, region.Seals) == seen)
        {
            var marker = seen with { Secret = StoreMarker.NewSecret() };
            await store.TryWriteAsync(StoreMarker.Key, marker.ToBytes(region.Seals.Sealer), found.Version, cancellationToken);
        }
    }
}
