using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Seals.Encryption;

namespace OrleansPim.Replication.Recovery;

/// <summary>Finds the key ring with which a forced recovery continues.</summary>
internal sealed class SurvivingKeys(RecordSeals seals, IReadOnlyList<SurvivingStore> stores)
{
    private readonly List<StoreMarker> _markers = [.. stores.Select(store => store.Marker).OfType<StoreMarker>()];

    /// <summary>Opens the rings that are left, and returns <paramref name="newest"/> with the latest of them.</summary>
    /// <param name="newest">The newest configuration.</param>
    /// <param name="all">The configurations of all stores. An older one may have the only wrap that the secret of an old copy opens.</param>
    /// <param name="nextVersion">A configuration version above all that may have been lost.</param>
    /// <exception cref="RecoveryRefusedException">The process lacks the active key (rule K3).</exception>
    public ClusterConfiguration Continue(ClusterConfiguration newest, IEnumerable<ClusterConfiguration> all, long nextVersion)
    {
        var keys = seals.DataKeys;
        foreach (var configuration in all.Append(newest))
            keys.Open(configuration.Keys, configuration.SecretsIn(_markers));
        var ring = keys.RingOf(newest.Deployment) is { } known && known.Generation > (newest.KeyRing?.Generation ?? -1) ? known : newest.KeyRing;

        // The ring is lost. The integrity key yields the data key without it, and the recovery must not copy the data in plaintext.
        if (ring?.Active is null && seals.Keys.Sealing is { } sealing && _markers.Exists(marker => marker.Secret is not null))
            ring = keys.Activate(newest.Deployment, KeyRing.Recreated(nextVersion), sealing);
        if (ring?.Active is { } active && keys.Find(newest.Deployment, active) is null)
            throw new RecoveryRefusedException($"{UnknownKey.DescribeDataKey(active)} Nothing was changed.");

        // Two regions open the data key, but the newest records would look like forgeries.
        if (ring?.Active is { } needed && seals.KeyIds.Count > 0 && seals.Keys.Find(needed) is null && !seals.IsLost(needed))
            throw new RecoveryRefusedException($"The newest data cannot be verified. {UnknownKey.Classify(seals, needed).Describe()}");
        return newest with { KeyRing = ring };
    }
}
