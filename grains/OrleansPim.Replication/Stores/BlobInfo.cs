namespace OrleansPim.Replication.Stores;

/// <summary>Represents one entry of a listing.</summary>
/// <param name="Key">The key of the blob.</param>
/// <param name="Version">The version of the blob at some moment during the listing.</param>
/// <param name="Length">The length of the blob, in bytes.</param>
public readonly record struct BlobInfo(BlobKey Key, BlobVersion Version, long Length)
{
    /// <summary>When this version was written, by the store's clock; <see langword="null"/> if the store does not say. No safety rule depends on it.</summary>
    internal DateTimeOffset? ModifiedAt { get; init; }

    /// <summary>Compares the key, the version and the length.</summary>
    public bool Equals(BlobInfo other) => (Key, Version, Length) == (other.Key, other.Version, other.Length);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Key, Version, Length);
}
