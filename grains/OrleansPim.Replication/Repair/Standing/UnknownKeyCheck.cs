using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Seals;

namespace OrleansPim.Replication.Repair.Standing;

/// <summary>Decides what a store under an integrity key that this process lacks means for the other stores (rule V3a).</summary>
/// <remarks>
/// <para>The process cannot verify anything in such a store. The cases, in order:</para>
/// <para>1. It names another deployment or region, or is not a voter. It is no evidence.</para>
/// <para>2. It is under an earlier key (<see cref="UnknownKey"/>), or is behind even by its own counters. It is an old copy, and is rebuilt.</para>
/// <para>3. An operator has quarantined it, and so accepted the loss of whatever only it has.</para>
/// <para>4. It is under the former key of an unfinished rotation. It is not newer.</para>
/// <para>
/// 5. This process has verified it before. It was then no newer than the others, and the process itself detects a later rollback of those. So an attacker who
/// can write one region stops no process that has verified that region. An empty store, such as an unmounted disk, verifies nothing.
/// </para>
/// <para>
/// 6. Otherwise the others may be copies from before a rotation, and this store may have acknowledged changes that they lack. The process gives no store a
/// vote. So it also raises no counter, and the rollback can still be proven once the key is supplied.
/// </para>
/// <para>Not thread-safe.</para>
/// </remarks>
internal sealed class UnknownKeyCheck(RegionSet regions)
{
    private readonly HashSet<RegionName> _verified = [];
    private readonly Dictionary<RegionName, UnknownKeyStore> _stores = [];

    /// <summary>Returns the key of a store of this deployment that is neither verified nor an old copy; otherwise <see langword="null"/>.</summary>
    public static UnknownKey? KeyOf(MarkerFinding finding, ClusterConfiguration known) =>
        !finding.IsProven && finding.Claim?.Deployment == known.Deployment ? finding.Unknown : null;

    /// <summary>Returns the stores of the cases 4 to 6. A store that stops responding, or no longer shows its marker, stays what it was.</summary>
    /// <param name="known">The configuration.</param>
    /// <param name="findings">From the last inspection.</param>
    public IReadOnlyList<UnknownKeyStore> Evaluate(ClusterConfiguration known, IReadOnlyList<MarkerFinding> findings)
    {
        foreach (var (name, finding) in regions.Regions.Select(region => region.Name).Zip(findings))
        {
            if (KeyOf(finding, known) is { } key)
                _stores[name] = new UnknownKeyStore(name, key, MayBeNewer: key.MayBeNewer && !_verified.Contains(name));
            else if (finding.IsProven && (finding.Marker ?? finding.Claim) is { } marker && marker.Deployment == known.Deployment && marker.Region == name)
                Verify(name);
            if (!known.MayVote(name) || known.IsSpare(name) || known.Withholds(name))
                _stores.Remove(name);
        }

        return [.. _stores.Values];
    }

    private void Verify(RegionName name)
    {
        _verified.Add(name);
        _stores.Remove(name);
    }
}

/// <summary>A voter's store under an integrity key that this process lacks.</summary>
/// <param name="Region">Its region.</param>
/// <param name="Key">The key.</param>
/// <param name="MayBeNewer">Whether the process must serve nothing until it has the key or the store is quarantined.</param>
internal sealed record UnknownKeyStore(RegionName Region, UnknownKey Key, bool MayBeNewer);
