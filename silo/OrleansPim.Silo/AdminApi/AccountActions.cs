using OrleansPim.Client;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Silo.Security.Actions;
using OrleansPim.Silo.Security.Audit;

namespace OrleansPim.Silo.AdminApi;

/// <summary>The actions on accounts that several routes, or the admin API and the support desk, have in common.</summary>
internal static class AccountActions
{
    /// <summary>The rules for every kind of restore. Each route replaces the description with its own.</summary>
    public static ActionKind Restore { get; } = new("restore the account", AuditRule.LogAndNotify, ApprovalRule.OverLimitPerList);

    public static ActionKind AcceptLoss { get; } = new("accept the loss of what is missing", AuditRule.LogAndNotify, ApprovalRule.Always);

    // An operator who can change the e-mail address can have a link sent to it.
    public static ActionKind Profile { get; } = Access("change the profile", AccountOrderKinds.Profile);

    public static ActionKind Delete { get; } =
        new("delete the account", AuditRule.LogAndNotify, ApprovalRule.AlwaysAndOverLimit) { Category = AccountOrderKinds.DeleteAccount };

    public static ActionKind Return { get; } =
        new("bring the deleted account back", AuditRule.LogAndNotify, ApprovalRule.OverLimitUnlessOwner) { Category = AccountOrderKinds.ReturnAccount };

    public static ActionKind Suspend { get; } = Access("suspend the account", AccountOrderKinds.Suspend);

    public static ActionKind Secure { get; } = Access("secure the account: sign all devices out, and pause all shares", AccountOrderKinds.Secure);

    public static ActionKind Unlink { get; } = Access("unlink the account from its single sign-on identity", AccountOrderKinds.Unlink);

    public static ActionKind Resume { get; } = new("end the suspension of the account", AuditRule.LogAndNotify) { Category = AccountOrderKinds.Resume };

    public static ActionKind ReissueLink { get; } =
        Access("make a new link for the account, if it has never had a device", AccountOrderKinds.SendLink);

    public static ActionKind AddDevice(string device) =>
        Access($"make a password for the device {device}", AccountOrderKinds.AddDevice) with { Device = device };

    public static ActionKind RevokeDevice(string device) => Access($"revoke the device {device}", AccountOrderKinds.RevokeDevice) with { Device = device };

    public static ActionKind ReturnDevice(string device) =>
        Access($"let the revoked device {device} in again", AccountOrderKinds.ReturnDevice) with { Device = device };

    /// <summary>A change of the phone number. Whoever has the number can link the account through the identity provider.</summary>
    public static ActionKind Number(string description, SubscriberInfo before) => Access(description, AccountOrderKinds.Number) with
    {
        Before = AccountSnapshot.Of(before) with
        {
            Number = before.IsRecycled ? string.Empty : RecycledNumbers.NumberOf(before),
            Phone = AccountPhone.Of(before).Unassigned,
            Identity = before.SignIn?.ProviderIdentity,
        },
    };

    /// <summary>An action that changes who has access to an account.</summary>
    public static ActionKind Access(string description, string category) =>
        new(description, AuditRule.LogAndNotify, ApprovalRule.OverLimit) { Category = category };
}
