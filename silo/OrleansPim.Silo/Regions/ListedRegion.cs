using OrleansPim.Silo.Settings;
using OrleansPim.Stores.Azure;
using OrleansPim.Stores.S3;

namespace OrleansPim.Silo.Regions;

/// <summary>A region as the vault records it, without any credential.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Kind"><c>folder</c>, <c>azure</c>, <c>s3</c>, or <c>unknown</c> if the settings of the vault process lacked it.</param>
/// <param name="Location">Its address or its folder. The default folder is relative to the data folder.</param>
internal sealed record ListedRegion(string Name, string Kind, string Location)
{
    private const string Folder = "folder";

    /// <summary>Describes a configured region.</summary>
    public static ListedRegion Of(RegionOptions region) => region switch
    {
        { Azure: { } azure } => new(region.Name, "azure", AzureContainer.AddressOf(azure)),
        { S3: { } s3 } => new(region.Name, "s3", S3Location.AddressOf(s3)),
        _ => new(region.Name, Folder, string.IsNullOrEmpty(region.Path) ? $"regions/{region.Name}" : Path.GetFullPath(region.Path)),
    };

    /// <summary>Reads the result of <see cref="ToString"/>, or a bare name.</summary>
    public static ListedRegion Parse(string text) =>
        text.Split(' ', 3) is [var name, var kind, var location] ? new(name, kind, location) : new(text.Split(' ')[0], "unknown", "-");

    /// <summary>The settings of a folder; <see langword="null"/> for other storage, which needs a credential.</summary>
    public RegionOptions? ToFolder() => Kind == Folder ? new RegionOptions { Name = Name, Path = Path.IsPathRooted(Location) ? Location : null } : null;

    /// <summary>Whether it is known to be elsewhere than in the default folder.</summary>
    public bool HasOwnPlace => Kind is "azure" or "s3" || ToFolder() is { Path: not null };

    /// <summary>Whether it is a folder outside the default place, and this machine has a region there.</summary>
    public bool IsFolderWithRegion => ToFolder() is { Path: { } path } && HasRegion(path);

    /// <summary>Whether a folder contains a region's file.</summary>
    public static bool HasRegion(string folder) => File.Exists(Path.Combine(folder, "region.db"));

    public override string ToString() => $"{Name} {Kind} {Location}";
}
