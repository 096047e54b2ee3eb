namespace OrleansPim.Contracts.Sharing;

/// <summary>Somebody else's collection in a subscriber's home, or the invitation to it.</summary>
/// <remarks>It gives no right. What it says of the collection is a copy, for the time in which the owner cannot be read.</remarks>
[GenerateSerializer, Immutable, Alias("pim.ShareLink")]
public sealed record ShareLink
{
    /// <summary>Which share.</summary>
    [Id(0)]
    public required ShareId Id { get; init; }

    /// <summary>Whose collection it is.</summary>
    [Id(1)]
    public required SubscriberId Owner { get; init; }

    /// <summary>The name in the owner's profile, or else the owner's id.</summary>
    [Id(2)]
    public required string OwnerName { get; init; }

    /// <summary>Its address in the owner's home.</summary>
    [Id(3)]
    public required CollectionId Collection { get; init; }

    /// <summary>What the owner calls it.</summary>
    [Id(4)]
    public required string Name { get; init; }

    /// <summary>What a calendar accepts.</summary>
    [Id(5)]
    public IReadOnlyList<string> Components { get; init; } = [];

    /// <summary>What was granted.</summary>
    [Id(6)]
    public required ShareAccess Access { get; init; }

    /// <summary>What the subscriber has said.</summary>
    [Id(7)]
    public required ShareState State { get; init; }

    /// <summary>The subscriber's own name, colour and order for it, as in <see cref="CollectionInfo.Properties"/>.</summary>
    [Id(8)]
    public IReadOnlyDictionary<string, string> Properties { get; init; } = new Dictionary<string, string>();

    /// <summary>When it came into its state.</summary>
    [Id(9)]
    public required DateTimeOffset ChangedAt { get; init; }

    /// <summary>The epoch of the owner's ledger in which the grant was seen.</summary>
    [Id(10)]
    public required Guid Epoch { get; init; }

    /// <summary>The entry in which it was seen there.</summary>
    [Id(11)]
    public required long Sequence { get; init; }

    /// <summary>Whether a program of the subscriber has dismissed the notification of the invitation, which can still be answered.</summary>
    [Id(55)]
    public bool IsDismissed { get; init; }

    /// <summary>For how long one that was declined or left can be taken after all.</summary>
    public static TimeSpan Grace { get; } = TimeSpan.FromDays(30);

    /// <summary>Its address in the subscriber's home.</summary>
    public CollectionId Address => Id.AddressIn(Collection.Kind);

    /// <summary>What the subscriber shows to the owner's grain.</summary>
    public SharePass PassOf(SubscriberId holder) => new(Id, holder, Epoch, Sequence);
}
