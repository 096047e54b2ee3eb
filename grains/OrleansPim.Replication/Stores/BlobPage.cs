namespace OrleansPim.Replication.Stores;

/// <summary>Represents one page of a listing, ordered by key.</summary>
/// <param name="Blobs">The blobs of this page. It may be empty even if more pages follow.</param>
/// <param name="After">The key after which the next page starts, or <see langword="null"/> if this is the last page.</param>
public sealed record BlobPage(IReadOnlyList<BlobInfo> Blobs, BlobKey? After);
