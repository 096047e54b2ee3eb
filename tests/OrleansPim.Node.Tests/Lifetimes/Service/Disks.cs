using OrleansPim.Tests.Cli;

namespace OrleansPim.Tests.Lifetimes.Service;

/// <summary>The folders of a deployment with a disk for each region and one for the vault, and what disasters do to them.</summary>
/// <param name="root">The folder that contains them all.</param>
internal sealed class Disks(string root)
{
    /// <summary>The regions' names, in the order of the settings.</summary>
    public static IReadOnlyList<string> Regions { get; } = ["alpha", "beta", "gamma"];

    public string Data => Path.Combine(root, "data");

    /// <summary>Contains the data folders of a cluster's processes.</summary>
    public string Machines => Path.Combine(root, "machines");

    public string Vault => Path.Combine(root, "disk4", "vault");

    public IReadOnlyList<string> Packs => [.. FilesOf(Path.Combine(Vault, "packs")).Where(IsPack).Order(StringComparer.Ordinal)];

    public bool HasUnmounted => Enumerable.Range(0, Regions.Count).Any(region => Directory.Exists(UnmountedDisk(region)));

    private string Snapshot => Path.Combine(root, "snapshot");

    public static void Delete(string folder)
    {
        if (Directory.Exists(folder))
            Directory.Delete(folder, recursive: true);
    }

    public static HashSet<string> FilesOf(string folder) => Directory.Exists(folder) ? [.. Directory.GetFiles(folder, "*", SearchOption.AllDirectories)] : [];

    /// <summary>Inverts 16 bytes in the middle of a file.</summary>
    public static void Damage(string path)
    {
        var bytes = File.ReadAllBytes(path);
        foreach (ref var one in bytes.AsSpan(bytes.Length / 2, 16))
            one ^= 0xFF;
        File.Delete(path);
        File.WriteAllBytes(path, bytes);
    }

    public string Region(int region) => Path.Combine(Disk(region), Regions[region]);

    /// <summary>Copies all folders, in place of an earlier snapshot.</summary>
    public void TakeSnapshot()
    {
        Delete(Snapshot);
        string[] folders = [Data, Machines, Vault, .. Enumerable.Range(0, Regions.Count).Select(Region)];
        foreach (var folder in folders.Where(Directory.Exists))
            NewerRegionsTests.Copy(folder, CopyOf(folder));
    }

    /// <summary>Replaces a folder by its copy in the snapshot.</summary>
    public void PutBack(string folder)
    {
        Delete(folder);
        if (Directory.Exists(CopyOf(folder)))
            NewerRegionsTests.Copy(CopyOf(folder), folder);
    }

    /// <summary>Leaves an empty mount point.</summary>
    public void Unmount(int region)
    {
        Directory.CreateDirectory(Disk(region));
        Directory.Move(Disk(region), UnmountedDisk(region));
        Directory.CreateDirectory(Disk(region));
    }

    public bool IsUnmounted(int region) => Directory.Exists(UnmountedDisk(region));

    /// <summary>Mounts a disk, which hides what was written to its mount point.</summary>
    public void Mount(int region)
    {
        Delete(Disk(region));
        Directory.Move(UnmountedDisk(region), Disk(region));
    }

    public void DiscardUnmounted(int region) => Delete(UnmountedDisk(region));

    private static bool IsPack(string path) => path.EndsWith(".pack", StringComparison.Ordinal);

    private string Disk(int region) => Path.Combine(root, $"disk{region + 1}");

    private string UnmountedDisk(int region) => $"{Disk(region)}-unmounted";

    private string CopyOf(string folder) => Path.Combine(Snapshot, Path.GetRelativePath(root, folder));
}
