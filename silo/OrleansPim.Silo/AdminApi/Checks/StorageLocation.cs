using OrleansPim.Silo.Settings;
using OrleansPim.Stores.Azure;
using OrleansPim.Stores.S3;

namespace OrleansPim.Silo.AdminApi.Checks;

/// <summary>The disk volume or storage account of a region, the vault or the data folder.</summary>
/// <param name="Name">What the location stores, such as "region alpha".</param>
internal sealed record StorageLocation(string Name)
{
    private const string MountTable = "/proc/self/mountinfo";

    /// <summary>For a folder: the device of its file system as <c>major:minor</c>, or an empty string if it is unknown.</summary>
    public string? Device { get; init; }

    public AzureRegionStoreOptions? Azure { get; init; }

    public S3RegionStoreOptions? S3 { get; init; }

    // Major number 0 means that the file system has no block device of its own, like an overlay or a network share.
    private bool IsBlockDevice => Device is [not '0', ..];

    public static List<StorageLocation> OfRegions(NodeOptions node) =>
    [
        .. node.Regions.Select(region => region.IsFolder
            ? OfFolder($"region {region.Name}", node.PathOf(region))
            : new StorageLocation($"region {region.Name}") { Azure = region.Azure, S3 = region.S3 }),
    ];

    public static StorageLocation OfVault(NodeSettings settings) => settings.Vault.IsFolder
        ? OfFolder("the vault", VaultPath.Of(settings.Node, settings.Vault))
        : new StorageLocation("the vault") { Azure = settings.Vault.Azure, S3 = settings.Vault.S3?.ToStoreOptions() };

    public static StorageLocation OfFolder(string name, string folder)
    {
        try
        {
            return new StorageLocation(name) { Device = FindDevice(ResolveLinks(new DirectoryInfo(folder)), File.ReadLines(MountTable)) };
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The folder is gone, or the system is not Linux.
            return new StorageLocation(name) { Device = "" };
        }
    }

    /// <summary>Finds a path's device in lines of the format of proc_pid_mountinfo(5): that of the innermost and newest mount.</summary>
    public static string FindDevice(string path, IEnumerable<string> mounts) => mounts.Select(line => line.Split(' '))
        .Where(fields => VaultPath.IsInside(path, fields[4].Replace(@"\040", " ", StringComparison.Ordinal).TrimEnd('/')))
        .OrderBy(fields => fields[4].Length)
        .LastOrDefault()?[2] ?? "";

    /// <summary>Passes only if the two locations of every pair are known to differ.</summary>
    public static CheckFinding CheckPairs(IEnumerable<(StorageLocation One, StorageLocation Other)> pairs)
    {
        var names = pairs.ToLookup(pair => pair.One.IsSharedWith(pair.Other), pair => $"{pair.One.Name} and {pair.Other.Name}");
        return names[true].Any() ? CheckFinding.Fail($"These share a volume or an account: {string.Join("; ", names[true])}.")
            : names[null].Any() ? CheckFinding.Unverified($"These may share a volume or an account: {string.Join("; ", names[null])}.")
            : CheckFinding.Pass("No volume or account is shared.");
    }

    // Returns null if it is unknown whether the two share a volume or an account.
    private bool? IsSharedWith(StorageLocation other) => (this, other) switch
    {
        ({ Azure: { } one }, { Azure: { } two }) =>
            string.Equals(AzureContainer.AccountOf(one), AzureContainer.AccountOf(two), StringComparison.OrdinalIgnoreCase),
        ({ S3: { } one }, { S3: { } two }) => S3Location.MayShareAccount(one, two) ? null : false,
        ({ Device: { Length: > 0 } one }, { Device: { } two }) when one == two => true,
        ({ Device: not null }, { Device: not null }) => IsBlockDevice && other.IsBlockDevice ? false : null,
        _ => false,
    };

    private static string ResolveLinks(DirectoryInfo folder)
    {
        if (folder.Parent is not { } parent)
            return folder.FullName;
        var resolved = new DirectoryInfo(Path.Combine(ResolveLinks(parent), folder.Name));
        if (!resolved.Exists)
            throw new DirectoryNotFoundException(resolved.FullName);
        return resolved.ResolveLinkTarget(returnFinalTarget: false) is { } target ? ResolveLinks(new DirectoryInfo(target.FullName)) : resolved.FullName;
    }
}
