using OrleansPim.Silo.Settings;
using OrleansPim.Stores.Azure;

namespace OrleansPim.Silo.Diagnoses;

/// <summary>Where a region's store lies, as a person finds it.</summary>
/// <param name="Address">A whole path, or the address of a container without its signature.</param>
/// <param name="IsFolder">Whether it is a folder.</param>
internal sealed record RegionPlace(string Address, bool IsFolder)
{
    /// <summary>The place of a configured region.</summary>
    /// <param name="region">Its checked options.</param>
    /// <param name="folder">Its folder, if it has one.</param>
    public static RegionPlace Of(RegionOptions region, string folder) =>
        region.Azure is { } azure ? new RegionPlace(AzureContainer.AddressOf(azure), IsFolder: false) : new RegionPlace(folder, IsFolder: true);

    /// <inheritdoc/>
    public override string ToString() => $"{(IsFolder ? "folder" : "container")} {Address}";
}
