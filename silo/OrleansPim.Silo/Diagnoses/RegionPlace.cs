using OrleansPim.Silo.Settings;
using OrleansPim.Stores.Azure;
using OrleansPim.Stores.S3;

namespace OrleansPim.Silo.Diagnoses;

/// <summary>The location of a region's store, as shown to operators.</summary>
/// <param name="Address">A full path, or the URL of a container or bucket without any secret.</param>
/// <param name="IsFolder">Whether it is a folder.</param>
internal sealed record RegionPlace(string Address, bool IsFolder)
{
    /// <summary>Whether it is an S3 bucket.</summary>
    public bool IsBucket { get; init; }

    /// <summary>The place of a configured region.</summary>
    /// <param name="region">Its checked options.</param>
    /// <param name="folder">Its folder, if it has one.</param>
    public static RegionPlace Of(RegionOptions region, string folder) => region switch
    {
        { Azure: { } azure } => new RegionPlace(AzureContainer.AddressOf(azure), IsFolder: false),
        { S3: { } s3 } => new RegionPlace(S3Location.AddressOf(s3), IsFolder: false) { IsBucket = true },
        _ => new RegionPlace(folder, IsFolder: true),
    };

    /// <inheritdoc/>
    public override string ToString() => $"{(IsFolder ? "folder" : IsBucket ? "bucket" : "container")} {Address}";
}
