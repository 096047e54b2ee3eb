namespace OrleansPim.Contracts.Subscribers;

/// <summary>Describes whether a subscriber's state can currently be trusted.</summary>
/// <param name="Exists">Whether the subscriber was ever provisioned.</param>
/// <param name="Sequence">The sequence number of the newest entry, or <see langword="null"/> if no entry is readable.</param>
/// <param name="Hold">The hold that causes devices to get 503, or <see langword="null"/> if they are served.</param>
[GenerateSerializer, Immutable, Alias("pim.SubscriberStanding")]
public sealed record SubscriberStanding(
    [property: Id(0)] bool Exists, [property: Id(1)] long? Sequence, [property: Id(2)] SubscriberHold? Hold)
{
    /// <summary>Gets a value indicating whether the account is deleted but still contains data, because the deletion was interrupted.</summary>
    [Id(3)]
    public bool IsLeaving { get; init; }

    /// <summary>Gets a value indicating whether the account is due to be reduced to its id.</summary>
    [Id(330)]
    internal bool AwaitsErasure { get; init; }

    /// <summary>Gets the hold for <see cref="HeldReason.TotalLoss"/>, if there is one. It refuses devices although the state can be trusted.</summary>
    [Id(4)]
    public SubscriberHold? TotalLossHold { get; init; }

    /// <summary>Gets a value indicating whether expired uploads still keep chunks from garbage collection.</summary>
    [Id(210)]
    public bool HasExpiredUploads { get; init; }

    /// <inheritdoc cref="SubscriberInfo.ListingPause"/>
    [Id(300)]
    public ListingPause? ListingPause { get; init; }
}
