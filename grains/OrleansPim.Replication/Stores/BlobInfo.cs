namespace OrleansPim.Replication.Stores;

/// <summary>Represents one entry of a listing.</summary>
/// <param name="Key">The key of the blob.</param>
/// <param name="Version">The version of the blob at some moment during the listing.</param>
/// <param name="Length">The length of the blob, in bytes.</param>
public readonly record struct BlobInfo(BlobKey Key, BlobVersion Version, long Length);
