using OrleansPim.Replication.Regions;

namespace OrleansPim.Replication.Repair.Standing;

/// <summary>Checks that this process's settings list the deployment's regions. A process with other regions must serve nothing.</summary>
/// <remarks>
/// Settings do not change while a process lives, and processes with the former settings survive a replacement. So settings that were right once stay right,
/// until a resize adds a region that they lack. They may list five regions of which only three vote. Not thread-safe.
/// </remarks>
internal sealed class SettingsCheck(RegionSet regions, ConfigurationRegister configuration)
{
    /// <summary>The advice for settings that list too few regions.</summary>
    public const string OtherNumber =
        "Only `pim region resize` changes the number of regions, and every process must list all five until it has finished "
        + "(docs/operate/regions.md, \"Change the number of regions\").";

    private bool _areRight;
    private string? _sameStore;

    /// <summary>What is wrong with the settings, and what to do; <see langword="null"/> if nothing is known to be.</summary>
    /// <param name="known">The configuration, if it could be read.</param>
    /// <param name="findings">The results of the last inspection.</param>
    public string? FindFault(ClusterConfiguration? known, IReadOnlyList<MarkerFinding> findings)
    {
        var newest = configuration.Later ?? known;
        if (newest is not null && !regions.Covers(newest))
            return Describe([.. newest.Incarnations.Keys], isResizing: newest.Resize is not null);
        if (_areRight)
            return null;
        if ((_sameStore ??= FindSameStore(findings)) is { } sameStore)
            return sameStore;
        if ((newest?.Voters ?? configuration.Evidence.FindOthers(regions.Quorum)) is not { } named)
            return null;
        var isCovered = named.All(name => regions.Regions.Any(region => region.Name == name));
        if (named.Count == regions.Regions.Count ? AreOthers(named, findings, known) : !isCovered)
            return Describe(named, isResizing: false);

        // A store that shows another region's marker may yet turn out to be that region's store.
        _areRight = known is not null && !findings.Any(finding => finding is { State: MarkerState.Unusable, Marker: not null });
        return null;
    }

    private string Describe(IReadOnlyCollection<RegionName> named, bool isResizing) =>
        $"The deployment has the regions {Write(named)}{(isResizing ? " while their number changes" : "")}, "
        + $"but the settings list {Write(regions.Regions.Select(region => region.Name))}. "
        + "Using other regions would lose changes, so no requests are served. Configure the correct regions, and restart."
        + (named.Count > regions.Regions.Count ? $" {OtherNumber}" : "");

    // Whether the settings list wrong regions. One region that the deployment lacks is tolerated unless its marker is unusable: it may be about to replace
    // another, or have left long ago. It has no vote, and the others still need the quorum that the configuration requires.
    private bool AreOthers(IReadOnlyCollection<RegionName> named, IReadOnlyList<MarkerFinding> findings, ClusterConfiguration? known)
    {
        var strangers = findings.Where((finding, index) => !named.Contains(regions.Regions[index].Name) && !IsReplaced(regions.Regions[index].Name, finding, known)).ToList();
        return strangers.Count > 1 || strangers.Exists(finding => finding.State == MarkerState.Unusable);
    }

    private static bool IsReplaced(RegionName region, MarkerFinding finding, ClusterConfiguration? known) =>
        known?.Change?.New == region || known?.Former.Contains(region) == true
        || finding is { State: MarkerState.Retired } or { Marker.Role: MarkerRole.Newcomer };

    // Two regions that show the same marker, and the same version of the witness blob, are one store. A copy of a store has other blob versions.
    private string? FindSameStore(IReadOnlyList<MarkerFinding> findings)
    {
        for (var index = 0; index < findings.Count; index++)
        {
            if (findings[index] is not { State: MarkerState.Unusable, Marker: { } marker, Witness.Blob: { } blob })
                continue;
            for (var other = 0; other < findings.Count; other++)
            {
                if (findings[other] is { State: MarkerState.Found, Marker: { } own } && own == marker && findings[other].Witness.Blob == blob)
                    return $"The settings point the regions {regions.Regions[index].Name} and {regions.Regions[other].Name} to the same store, "
                        + $"which belongs to {marker.Region}. "
                        + "No requests are served, because losing that store would lose two regions. Correct the settings, delete nothing, and restart.";
            }
        }

        return null;
    }

    private static string Write(IEnumerable<RegionName> names) => string.Join(", ", names.Select(name => name.Value).Order(StringComparer.Ordinal));
}
