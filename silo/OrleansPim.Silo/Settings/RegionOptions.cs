using OrleansPim.Stores.Azure;
using OrleansPim.Stores.S3;

namespace OrleansPim.Silo.Settings;

/// <summary>One region: a name, and a folder unless it is stored in Azure or S3.</summary>
internal sealed class RegionOptions
{
    /// <summary>Its name, <c>Pim:Regions:N:Name</c> or <c>Pim:Standby:Name</c>: 1 to 32 characters from <c>a-z 0-9 -</c>.</summary>
    public string Name { get; set; } = string.Empty;

    /// <summary>Its folder, <c>Pim:Regions:N:Path</c>, relative to the current directory; <c>regions/{name}</c> in the data folder by default.</summary>
    public string? Path { get; set; }

    /// <summary>Its container, <c>Pim:Regions:N:Azure:...</c>; <see langword="null"/> for an embedded store.</summary>
    public AzureRegionStoreOptions? Azure { get; set; }

    /// <summary>Its bucket, <c>Pim:Regions:N:S3:...</c>; <see langword="null"/> for an embedded store.</summary>
    public S3RegionStoreOptions? S3 { get; set; }

    /// <summary>Whether it is an embedded store. Otherwise it is at a provider, where every request costs money and there is no disk to measure.</summary>
    public bool IsFolder => Azure is null && S3 is null;

    /// <summary>How many bytes it is meant to hold, <c>Pim:Regions:N:Capacity</c>, for the forecast alone; at least 1 MiB, by default as many as its disk takes.</summary>
    public long? Capacity { get; set; }
}
