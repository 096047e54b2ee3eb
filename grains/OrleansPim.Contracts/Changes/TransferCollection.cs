namespace OrleansPim.Contracts.Changes;

/// <summary>Copies or moves a whole collection within the subscriber: its items, its properties and, for photos, its subfolders.</summary>
/// <remarks>
/// The transfer is one atomic commit regardless of size: 100,000 items take as long as one. Items keep their ETags, UIDs and properties. Tombstones are not
/// transferred, and all existing sync tokens of the destination become too old. The change is refused with <see cref="RefusalReason.DefaultCollection"/> for a
/// default collection, and with <see cref="RefusalReason.LimitReached"/> if a copy would exceed the subscriber's limits.
/// </remarks>
[GenerateSerializer, Immutable, Alias("pim.TransferCollection")]
public sealed record TransferCollection : Change
{
    /// <summary>Gets the destination. It must be of the same kind, and must neither be inside <see cref="Change.Collection"/> nor contain it.</summary>
    [Id(0)]
    public required CollectionId Destination { get; init; }

    /// <summary>Gets a value indicating whether an existing destination may be replaced, with all its contents.</summary>
    [Id(1)]
    public bool Overwrite { get; init; }

    /// <summary>Gets a value indicating whether the source is kept.</summary>
    [Id(2)]
    public bool Copy { get; init; }

    /// <summary>Gets a value indicating whether a copy gets only the properties of the source, without its contents. Not allowed for a move.</summary>
    [Id(3)]
    public bool WithoutItems { get; init; }
}
