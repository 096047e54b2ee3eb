namespace OrleansPim.Client.Administration;

/// <summary>An account as the carrier API shows it: status, plan and storage use, without any content.</summary>
/// <param name="Id">The permanent id, which is also the user name.</param>
/// <param name="Number">The digits of the phone number. Without one it is the id, or empty if the id is a number that the account has given up.</param>
/// <param name="Status">The status.</param>
/// <param name="CreatedAt">When the account was provisioned.</param>
/// <param name="Plan">The plan.</param>
/// <param name="UsedBytes">The bytes that count towards the quota.</param>
/// <param name="Suspension">The suspension, if there is one.</param>
/// <param name="Deletion">The deletion, if the account is deleted.</param>
/// <param name="IsRecycled">Whether the number has passed to another account.</param>
/// <param name="IsOnHold">Whether the account was created after a loss, and waits for the data of its devices.</param>
public sealed record Account(
    string Id, string Number, AccountStatus Status, DateTimeOffset CreatedAt, AccountPlan Plan, long UsedBytes, AccountSuspension? Suspension,
    AccountDeletion? Deletion, bool IsRecycled, bool IsOnHold)
{
    /// <summary>Whether the devices get no listings after a restore or a recovery, until the owner confirms that their data is saved.</summary>
    public bool AreListingsPaused { get; init; }

    /// <summary>The phone of the profile if it differs from <see cref="Number"/>. Nobody signs in with it.</summary>
    public string? OtherNumber { get; init; }
}
