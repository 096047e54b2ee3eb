using Google.Protobuf;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Seals.Encryption;

namespace OrleansPim.Replication.Repair.Encryption;

/// <summary>Decides how a configuration's key ring changes. A method that changes nothing returns its argument.</summary>
/// <param name="seals">The process's keys.</param>
/// <param name="markers">The stores' authentic markers, from the latest inspection.</param>
internal sealed class KeyRingChanges(RecordSeals seals, IReadOnlyList<StoreMarker> markers)
{
    /// <summary>Updates the wraps (encrypted copies of the active key) for the current regions. Every change of the configuration includes this.</summary>
    /// <param name="after">The new configuration.</param>
    /// <param name="before">The one that it replaces. A region with another incarnation may have another secret.</param>
    public ClusterConfiguration Rewrap(ClusterConfiguration after, ClusterConfiguration? before = null)
    {
        if (after.KeyRing is not { Active: { } id } ring || seals.DataKeys.Find(after.Deployment, id) is not { } active)
            return after;
        if (before is not null && after.Incarnations.Except(before.Incarnations).Select(line => line.Key.Value).ToList() is { Count: > 0 } renewed)
            ring = ring.Without(renewed);
        return With(after, ring.Rewrapped(active, after.Incarnations.Keys.Select(name => name.Value), SecretsOf(after)));
    }

    /// <summary>Restarts the conversion when a region becomes a voter whose rebuild found unconverted blobs.</summary>
    /// <remarks>A conversion verifies only the voters, so the one that this rebuild started may have ended without the region.</remarks>
    public static ClusterConfiguration ReconvertForNewVoters(ClusterConfiguration after, ClusterConfiguration? before) =>
        before is not null && after.KeyRing is { Active: not null } ring
        && after.Voters.Except(before.Voters).Any(name => ring.RestartedFor.Contains(after.Incarnations.GetValueOrDefault(name).Value))
            ? With(after, ring.Reconverting())
            : after;

    /// <summary>Makes the changes that need no command: it activates a key if none is active, or if the active one is declared as lost.</summary>
    public ClusterConfiguration Update(ClusterConfiguration configuration)
    {
        // A secret or an envelope shows that the deployment was encrypted, even if a forced recovery has continued from an older configuration.
        if (configuration.KeyRing is null && (SecretsOf(configuration).Count > 0 || seals.DataKeys.HasDecrypted(configuration.Deployment)))
            configuration = configuration with { KeyRing = KeyRing.Recreated(configuration.Version) };
        var needsKey = configuration.KeyRing?.Active is not { } active || seals.IsLost(active);
        return needsKey && seals.Keys.Sealing is { } key ? Activate(configuration, key) : Rewrap(configuration);
    }

    /// <summary>Begins a rotation at an operator's command (rule K5). It changes nothing unless every pair of regions can then open the key.</summary>
    /// <param name="configuration">The current configuration.</param>
    /// <param name="key">One of the process's keys. If it is active already, at most the photos are rewritten.</param>
    /// <param name="rewritesPhotos">Whether the conversion includes the photos under earlier keys.</param>
    public ClusterConfiguration Rotate(ClusterConfiguration configuration, RecordKeyId key, bool rewritesPhotos)
    {
        if (configuration.KeyRing is not { Active: not null } before)
            return configuration;
        if (before.Active == key)
            return rewritesPhotos && before.KeepsPhotos ? With(configuration, before.RewritingPhotos()) : configuration;

        // Refuses a new key during a rotation, and a retired key. The caller may have checked both against an outdated ring, if its process was paused.
        if ((before.IsRotating && !before.HasUsed(key)) || before.Retired.Any(retired => retired.Id == key))
            return configuration;
        return Activate(configuration, key).KeyRing is { } after && after.Active == key
            ? With(configuration, after with
            {
                IsRotating = true,
                KeepsPhotos = !rewritesPhotos,
                SkipsPhotos = !rewritesPhotos && (before.IsConverted || before.SkipsPhotos),
            })
            : configuration;
    }

    /// <summary>Returns the markers of the incarnations that the configuration lists.</summary>
    public IEnumerable<StoreMarker> Listed(ClusterConfiguration configuration) => markers.Where(
        marker => marker.Deployment == configuration.Deployment && configuration.Incarnations.GetValueOrDefault(marker.Region) == marker.Incarnation);

    // The key becomes active as soon as every pair of regions can open it.
    private ClusterConfiguration Activate(ClusterConfiguration configuration, RecordKeyId key)
    {
        if (configuration is not { NeedsSecrets: true, KeyRing: { } ring } || ring.Active == key)
            return Rewrap(configuration);
        if (ring.Active is { } id)
        {
            if (seals.DataKeys.Find(configuration.Deployment, id) is not { } active)
                return Rewrap(configuration);
            ring = ring.Wrapping(active, seals.DataKeys.Find(configuration.Deployment, key)!);
        }

        var isEverySecretKnown = SecretsOf(configuration).Count == configuration.Incarnations.Count;
        return Rewrap(With(configuration, isEverySecretKnown ? seals.DataKeys.Activate(configuration.Deployment, ring, key) : ring));
    }

    private Dictionary<string, ByteString> SecretsOf(ClusterConfiguration configuration) => configuration.SecretsIn(Listed(configuration));

    private static ClusterConfiguration With(ClusterConfiguration configuration, KeyRing ring) =>
        ReferenceEquals(configuration.KeyRing, ring) ? configuration : configuration with { KeyRing = ring };
}
