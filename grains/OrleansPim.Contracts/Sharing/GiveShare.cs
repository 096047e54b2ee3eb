namespace OrleansPim.Contracts.Sharing;

/// <summary>Creates a grant in the owner's ledger, or changes the recipient's existing grant for the collection.</summary>
/// <param name="Collection">A calendar or an address book.</param>
/// <param name="With">The recipient.</param>
/// <param name="Access">The recipient's access level.</param>
[GenerateSerializer, Immutable, Alias("pim.GiveShare")]
public sealed record GiveShare(
    [property: Id(0)] CollectionId Collection, [property: Id(1)] SubscriberId With, [property: Id(2)] ShareAccess Access) : ShareChange
{
    /// <summary>Gets the subscriber whose confirmed address or recycled number <see cref="With"/> is, if any. The client library sets it.</summary>
    /// <remarks>The owner sees only the address until the recipient accepts, and so does not learn whether the address has an account.</remarks>
    [Id(3)]
    public SubscriberId? Recipient { get; init; }
}
