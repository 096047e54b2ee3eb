namespace OrleansPim.Contracts.Subscribers;

/// <summary>The values of <see cref="AccountOrder.Kind"/>. They are stored, and later versions may add more.</summary>
public static class AccountOrderKinds
{
    /// <summary>Data was restored.</summary>
    public const string Restore = "restore";

    /// <summary>Changes or restores were undone.</summary>
    public const string Undo = "undo";

    /// <summary>A password was created for a device.</summary>
    public const string AddDevice = "add-device";

    /// <summary>A device was signed out.</summary>
    public const string RevokeDevice = "revoke-device";

    /// <summary>Not an action: reports in <see cref="AccountOrder.LastUsedAt"/> when a signed-out device was last used.</summary>
    public const string LastUse = "last-use";

    /// <summary>A signed-out device was reinstated.</summary>
    public const string ReturnDevice = "return-device";

    /// <summary>A one-time link was created.</summary>
    public const string SendLink = "send-link";

    /// <summary>One or all of the unused one-time links were revoked.</summary>
    public const string WithdrawLink = "withdraw-link";

    /// <summary>The name, phone number or e-mail address was changed.</summary>
    public const string Profile = "profile";

    /// <summary>The deleted account was restored.</summary>
    public const string ReturnAccount = "return-account";

    /// <summary>The account was suspended.</summary>
    public const string Suspend = "suspend";

    /// <summary>A device was suspended.</summary>
    public const string SuspendDevice = "suspend-device";

    /// <summary>The account's suspension was ended.</summary>
    public const string Resume = "resume";

    /// <summary>A device's suspension was ended.</summary>
    public const string ResumeDevice = "resume-device";

    /// <summary>The account was deleted.</summary>
    public const string DeleteAccount = "delete-account";

    /// <summary>The account was unlinked from its identity at the provider.</summary>
    public const string Unlink = "unlink";

    /// <summary>All devices were signed out, and all shares paused.</summary>
    public const string Secure = "secure";

    /// <summary>The plan was changed.</summary>
    public const string Plan = "plan";

    /// <summary>The account's number was changed, given to another account, or taken back.</summary>
    public const string Number = "number";

    /// <summary>Waiting invitations were discarded.</summary>
    public const string DropOutbox = "drop-outbox";

    /// <summary>Earlier admin actions were reversed.</summary>
    public const string UndoActions = "undo-actions";
}
