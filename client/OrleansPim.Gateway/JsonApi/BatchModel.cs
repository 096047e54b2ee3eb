using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.JsonApi;

/// <summary>Changes that are committed together or not at all.</summary>
/// <param name="RequestId">A random UUID. A retry with the same id takes effect once and returns the first response.</param>
/// <param name="Changes">1 to 100, applied in order.</param>
internal sealed record BatchModel(Guid RequestId, IReadOnlyList<ChangeModel?> Changes);

/// <summary>One change of a batch. A member that its op does not use is an error.</summary>
internal sealed record ChangeModel
{
    /// <summary>put, delete and move change an item. The other ops change a collection or photo folder.</summary>
    [OneOf<ChangeOp>]
    public required string Op { get; init; }

    /// <summary>addressBook, calendar or photos.</summary>
    [OneOf<CollectionKind>]
    public required string Kind { get; init; }

    /// <summary>The collection's name. For photos, a folder path, which is empty for the root folder.</summary>
    public required string Collection { get; init; }

    /// <summary>The item's name. Required for put, delete and move.</summary>
    public string? Name { get; init; }

    /// <summary>For put, the body as text.</summary>
    public string? Body { get; init; }

    /// <summary>For put, the body in Base64, instead of "body".</summary>
    public string? BodyBase64 { get; init; }

    /// <summary>For put, the media type of a photo.</summary>
    public string? ContentType { get; init; }

    /// <summary>For put, delete and move, the ETag that the item must have, with or without quotes.</summary>
    public string? IfMatch { get; init; }

    /// <summary>For put, whether to commit only if no item has this name.</summary>
    public bool MustNotExist { get; init; }

    /// <summary>For put and delete in a calendar, whether to send invitations, cancellations or replies. The stored body may then differ.</summary>
    public bool Schedule { get; init; }

    /// <summary>For move, the destination collection, by default the same one. For moveCollection, the new name or folder path.</summary>
    public string? ToCollection { get; init; }

    /// <summary>For move, the item's new name, by default the same one.</summary>
    public string? ToName { get; init; }

    /// <summary>For move, whether to replace an item at the destination.</summary>
    public bool Overwrite { get; init; }

    /// <summary>For createCollection and updateCollection, the name that apps show. An empty string removes it.</summary>
    public string? DisplayName { get; init; }

    /// <summary>For createCollection and updateCollection, #RRGGBB or #RRGGBBAA. An empty string removes it.</summary>
    public string? Color { get; init; }

    /// <summary>For createCollection, the components that a calendar accepts: VEVENT, VTODO, VJOURNAL. The default is the first two.</summary>
    public IReadOnlyList<string>? Components { get; init; }

    /// <summary>For deleteCollection, whether to commit only if neither the collection nor a subfolder contains an item.</summary>
    public bool MustBeEmpty { get; init; }
}

/// <summary>A batch that is committed: durable on a quorum of regions.</summary>
/// <param name="Sequence">The sequence of the ledger entry that contains the batch.</param>
/// <param name="Outcomes">One for each change, in order.</param>
internal sealed record BatchResultModel(long Sequence, IReadOnlyList<OutcomeModel> Outcomes);

/// <summary>What one change did.</summary>
/// <param name="Created">Whether the item or collection did not exist before.</param>
/// <param name="ETag">The stored item's ETag; null if the change stores no item.</param>
internal sealed record OutcomeModel(bool Created, string? ETag);
