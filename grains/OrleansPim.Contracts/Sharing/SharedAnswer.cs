namespace OrleansPim.Contracts.Sharing;

/// <summary>The answer to a <see cref="SharedRead"/>. Unless the grant is <see cref="ShareStanding.Open"/> it tells nothing else.</summary>
/// <remarks>Items are as they are stored. Where the grant <see cref="ShareGrant.IsFiltered"/> they come with their bodies, by which the client library judges them.</remarks>
[GenerateSerializer, Immutable, Alias("pim.SharedAnswer")]
public sealed record SharedAnswer
{
    /// <summary>Whether the grant holds.</summary>
    [Id(0)]
    public required ShareStanding Standing { get; init; }

    /// <summary>The grant.</summary>
    [Id(1)]
    public ShareGrant? Grant { get; init; }

    /// <summary>The link as it would be offered now, with the epoch of the owner's ledger.</summary>
    [Id(2)]
    public ShareLink? Offer { get; init; }

    /// <summary>The collection; its sequence is also that of the last change of what the grant shows.</summary>
    [Id(3)]
    public CollectionInfo? Collection { get; init; }

    /// <summary>The page that was asked for.</summary>
    [Id(4)]
    public ItemPage? Page { get; init; }

    /// <summary>The items that were asked for; for a filtered grant also the first of those that have changed.</summary>
    [Id(5)]
    public IReadOnlyList<Item?>? Items { get; init; }

    /// <summary>What has changed.</summary>
    [Id(6)]
    public SyncPage? Sync { get; init; }

    /// <summary>Why <see cref="SharedRead.Trial"/> would be refused; <see langword="null"/> if it would not, or the silo is of an older release.</summary>
    [Id(55)]
    public ChangeRefusal? TrialRefusal { get; init; }
}
