namespace OrleansPim.Replication.Stores;

/// <summary>The blobs that say whether a store may vote, and that lead to the keys. Each store has its own, which are neither copied nor encrypted.</summary>
internal static class StoreBlobs
{
    public static BlobKey Marker { get; } = new("marker");

    public static BlobKey Configuration { get; } = new("cluster/configuration");

    public static BlobKey Witness { get; } = new("cluster/witness");

    /// <summary>Whether a key is one of these, or <see cref="IRegionStore.Pulse"/>.</summary>
    public static bool Contains(BlobKey key) => key == Marker || key == Configuration || key == Witness || key == IRegionStore.Pulse;
}
