using OrleansPim.Contracts.Subscribers;
using OrleansPim.Silo.Security.Audit;

namespace OrleansPim.Silo.AdminApi;

/// <summary>What can be ordered for one account: one wording and one set of limits for each, whether by a route or at the support desk.</summary>
internal static class AccountOrders
{
    public static OrderText Restore { get; } = new("make everything as it was at {to}")
    {
        Words = RestoreQuery.Describe,
        Kind = AccountOrderKinds.Restore,
        IsTold = true,
        HurtsMany = true,
        IsForLists = true,
    };

    public static OrderText Undelete { get; } = new("bring back what a mass deletion took") { Kind = AccountOrderKinds.Restore, IsTold = true };

    public static OrderText AddDevice { get; } = new("make a password for the device {device}") { Kind = AccountOrderKinds.AddDevice, IsTold = true, HurtsMany = true };

    public static OrderText RevokeDevice { get; } = new("revoke the device {device}") { Kind = AccountOrderKinds.RevokeDevice, IsTold = true, HurtsMany = true };

    public static OrderText ReturnDevice { get; } = new("let the revoked device {device} in again") { Kind = AccountOrderKinds.ReturnDevice, IsTold = true, HurtsMany = true };

    // Whoever can change the e-mail address can have a link sent to it.
    public static OrderText Profile { get; } = new("change the profile") { Kind = AccountOrderKinds.Profile, IsTold = true, HurtsMany = true };

    public static OrderText ReturnAccount { get; } = new("bring the deleted account back") { Kind = AccountOrderKinds.ReturnAccount, IsTold = true };
}
