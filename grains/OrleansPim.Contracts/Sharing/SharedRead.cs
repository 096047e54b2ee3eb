namespace OrleansPim.Contracts.Sharing;

/// <summary>A read of somebody else's collection: what it is, and at most one of the three other things. The grant says which collection that is.</summary>
[GenerateSerializer, Immutable, Alias("pim.SharedRead")]
public sealed record SharedRead
{
    /// <summary>Who reads.</summary>
    [Id(0)]
    public required SharePass Pass { get; init; }

    /// <summary>How fresh it must be.</summary>
    [Id(1)]
    public ReadConsistency Consistency { get; init; }

    /// <summary>One page of it.</summary>
    [Id(2)]
    public ListRequest? List { get; init; }

    /// <summary>Items by name.</summary>
    [Id(3)]
    public IReadOnlyList<ItemName>? Names { get; init; }

    /// <summary>What has changed.</summary>
    [Id(4)]
    public SyncRequest? Sync { get; init; }

    /// <summary>A change to decide without committing it, before its content is uploaded; see <see cref="SharedAnswer.TrialRefusal"/>.</summary>
    [Id(55)]
    public ChangeRequest? Trial { get; init; }

    /// <summary>How many bytes the reader is about to upload. They count for the reader's rate limit until a committed change names them.</summary>
    [Id(56)]
    public int UploadLength { get; init; }
}
