namespace OrleansPim.Portal.Items;

/// <summary>The summary of an item that the portal's lists show (not a hash). Immutable, and the same for every reader.</summary>
internal abstract record ItemDigest(CollectionId Collection, ItemName Name)
{
    /// <summary>The estimated memory of a digest without its strings, in bytes.</summary>
    protected const int Overhead = 400;

    /// <summary>About how much memory it takes, in bytes.</summary>
    public virtual int Size => Overhead;

    /// <summary>Whether an exception means that a body is malformed, or has dates out of range.</summary>
    public static bool IsMalformed(Exception exception) => exception is ContentFormatException or ArgumentOutOfRangeException or OverflowException;
}

/// <summary>The digests of all items in a subscriber's collections of one kind, as pages need them. Immutable.</summary>
internal interface IDigestList<TSelf>
    where TSelf : class, IDigestList<TSelf>
{
    static abstract CollectionKind Kind { get; }

    /// <param name="item">The item.</param>
    /// <param name="body">Empty for a photo, and for a body that is damaged in all regions. Such an item is still listed.</param>
    static abstract ItemDigest Digest(ItemInfo item, ReadOnlyMemory<byte> body);

    static abstract TSelf Arrange(IEnumerable<ItemDigest> digests);

    /// <summary>A stand-in for an item beyond the list's memory; <see langword="null"/> if the pages cannot say that items are missing.</summary>
    static virtual ItemDigest? Omit(ItemInfo item) => null;
}
