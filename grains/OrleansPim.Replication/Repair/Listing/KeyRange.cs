using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Listing;

/// <summary>A contiguous part of the key space.</summary>
/// <param name="After">The exclusive lower bound, or <see langword="null"/> to start at the first key.</param>
/// <param name="Last">The inclusive upper bound, or <see langword="null"/> to continue to the last key.</param>
internal readonly record struct KeyRange(BlobKey? After, BlobKey? Last)
{
    /// <summary>The whole key space.</summary>
    public static KeyRange Everything => default;

    /// <summary>Whether a key above the lower bound is in the range.</summary>
    public bool Reaches(BlobKey key) => Last is not { } last || key.CompareTo(last) <= 0;

    /// <summary>Whether a listing has covered the range.</summary>
    /// <param name="cursor">The key after which the listing continues, or <see langword="null"/> if it has ended.</param>
    public bool EndsAt(BlobKey? cursor) => cursor is not { } key || (Last is { } last && key.CompareTo(last) >= 0);
}
