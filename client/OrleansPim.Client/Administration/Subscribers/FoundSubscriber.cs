namespace OrleansPim.Client.Administration;

/// <summary>A subscriber found by a search.</summary>
/// <param name="Id">The subscriber id.</param>
/// <param name="Profile">The current profile or, for a subscriber on hold, the last known one. Its phone is the account's number.</param>
/// <param name="IsDeleted">Whether the account is deleted. While it can return, its profile has the former name, address and phone.</param>
/// <param name="IsHeld">Whether the subscriber is on hold and cannot be served.</param>
public sealed record FoundSubscriber(string Id, SubscriberProfile Profile, bool IsDeleted, bool IsHeld)
{
    /// <summary>The phone of the stored profile if it differs from the account's number.</summary>
    public string? OtherNumber { get; init; }
}
