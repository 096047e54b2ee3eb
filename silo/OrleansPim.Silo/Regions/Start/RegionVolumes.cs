using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Regions.Start;

/// <summary>Records the volume of each region's folder, so that a disk which is not mounted is not taken for a lost one.</summary>
/// <remarks>A volume is known by its mount point. Device numbers may change with each boot, and a replaced disk is mounted at the same place.</remarks>
internal static class RegionVolumes
{
    private const int MaximumLinks = 16;

    /// <summary>The mount point for each folder outside the data folder. A folder without a region keeps the one that was recorded.</summary>
    public static Dictionary<string, string> Describe(NodeOptions node, IReadOnlyDictionary<string, string>? recorded)
    {
        var volumes = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var folder in node.Regions.Where(region => region.IsFolder && !string.IsNullOrEmpty(region.Path)).Select(node.PathOf))
        {
            if ((ListedRegion.HasRegion(folder) ? FindMountPoint(folder) : recorded?.GetValueOrDefault(folder)) is { } mountPoint)
                volumes[folder] = mountPoint;
        }

        return volumes;
    }

    /// <summary>Returns why a missing region must not be created in its folder; <see langword="null"/> if it may be.</summary>
    public static string? FindObstacle(NodeOptions node, RegionOptions region)
    {
        var folder = node.PathOf(region);
        var isOrdered = node.Role.RunsOnce() && node.Recreate.Contains(region.Name);
        if (isOrdered || ListedRegion.HasRegion(folder) || new NodeMemoryFile(node.DataPath).TryRead()?.Volumes?.GetValueOrDefault(folder) is not { } recorded)
            return null;

        // A volume that is not mounted uncovers the one above it. Any other change is a new disk.
        if (FindMountPoint(folder) is not { } found || found == recorded || !Contains(found, recorded))
            return null;
        return $"Its disk is not mounted: {folder} was on the volume {recorded}, and would now be on {found}. Mount the disk, or a new one in its place. "
            + $"To use the present volume instead, run `pim region init --recreate {region.Name}`.";
    }

    // The folder need not exist. Returns null if the system does not list its volumes.
    private static string? FindMountPoint(string folder)
    {
        try
        {
            var path = Path.TrimEndingDirectorySeparator(ResolveLinks(Path.GetFullPath(folder), MaximumLinks)) + Path.DirectorySeparatorChar;
            return Environment.GetLogicalDrives().Where(mountPoint => Contains(mountPoint, path)).MaxBy(mountPoint => mountPoint.Length);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static string ResolveLinks(string path, int remaining)
    {
        if (Path.GetDirectoryName(path) is not { } parent)
            return path;
        var resolvedParent = ResolveLinks(parent, remaining);
        var resolved = Path.Combine(resolvedParent, Path.GetFileName(path));
        return remaining > 0 && new FileInfo(resolved).LinkTarget is { } target
            ? ResolveLinks(Path.GetFullPath(target, resolvedParent), remaining - 1)
            : resolved;
    }

    private static bool Contains(string mountPoint, string path) =>
        path.StartsWith(Path.EndsInDirectorySeparator(mountPoint) ? mountPoint : mountPoint + Path.DirectorySeparatorChar, StringComparison.Ordinal);
}
