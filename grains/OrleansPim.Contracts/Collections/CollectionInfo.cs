namespace OrleansPim.Contracts.Collections;

/// <summary>Describes a collection, without its items.</summary>
[GenerateSerializer, Immutable, Alias("pim.CollectionInfo")]
public sealed record CollectionInfo
{
    /// <summary>Gets the id of the collection.</summary>
    [Id(0)]
    public required CollectionId Id { get; init; }

    /// <summary>Gets the iCalendar components that a calendar accepts (<c>VEVENT</c>, <c>VTODO</c>, <c>VJOURNAL</c>). Empty for other kinds.</summary>
    [Id(1)]
    public required IReadOnlyList<string> Components { get; init; }

    /// <summary>
    /// Gets the client-settable properties by expanded name (<c>{namespace}local</c>). Values are XML fragments or text, as the gateway stored them.
    /// </summary>
    [Id(2)]
    public required IReadOnlyDictionary<string, string> Properties { get; init; }

    /// <summary>
    /// Gets the sequence number of the newest entry that changed the collection or one of its items. It changes whenever the contents do. For a photo folder,
    /// it includes subfolders.
    /// </summary>
    [Id(3)]
    public required long Sequence { get; init; }

    /// <summary>Gets the number of items.</summary>
    [Id(4)]
    public required int ItemCount { get; init; }

    /// <summary>Gets the creation time.</summary>
    [Id(5)]
    public required DateTimeOffset CreatedAt { get; init; }

    /// <summary>
    /// Gets the sequence number at which the collection was created. It distinguishes a recreated collection from an earlier one with the same name.
    /// </summary>
    [Id(6)]
    public required long CreatedSequence { get; init; }

    /// <summary>Gets the origin of the collection, or <see langword="null"/> if it is in the subscriber's own ledger.</summary>
    [Id(7)]
    public CollectionOrigin? Origin { get; init; }
}
