namespace OrleansPim.Replication.Figures;

/// <summary>Represents the number of blobs of a kind that needs an operator's attention, with some of their names.</summary>
/// <param name="Count">The number of blobs.</param>
/// <param name="Names">At most <see cref="MaximumNames"/> human-readable names, in which subscribers appear as aliases.</param>
public sealed record BlobSample(long Count, IReadOnlyList<string> Names)
{
    /// <summary>The maximum number of names in a sample. Further blobs are only counted.</summary>
    public const int MaximumNames = 3;

    /// <summary>Gets the empty sample.</summary>
    public static BlobSample None { get; } = new(0, []);

    /// <summary>Determines whether another sample has the same count and names.</summary>
    public bool Equals(BlobSample? other) => other is not null && Count == other.Count && Names.SequenceEqual(other.Names);

    /// <inheritdoc/>
    public override int GetHashCode() => Count.GetHashCode();

    /// <summary>Returns the names, followed by an ellipsis if there are more blobs.</summary>
    public override string ToString() => string.Join(", ", Names) + (Count > Names.Count ? ", ..." : string.Empty);

    /// <summary>The same with one more.</summary>
    internal BlobSample With(string name) => new(Count + 1, Names.Count < MaximumNames ? [.. Names, name] : Names);

    /// <summary>Both together.</summary>
    internal BlobSample With(BlobSample other) => new(Count + other.Count, [.. Names.Concat(other.Names).Take(MaximumNames)]);
}
