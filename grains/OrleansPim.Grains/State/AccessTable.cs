using Google.Protobuf;
using OrleansPim.Grains.State.Format;
using static OrleansPim.Grains.State.AccessEvents;

namespace OrleansPim.Grains.State;

/// <summary>Every kind of credential of an account: its source, its rights, and the events that end it. Pure.</summary>
/// <remarks>
/// <para>
/// The deciders take a device's rights from <see cref="Owns"/>, and report each event to <see cref="End"/>. Three events need no report, because each
/// credential stores a value that they change: its device's stamp, the <see cref="AccessViews.MailStamp">mail stamp</see> and the epoch. These bindings also
/// hold if an older version commits the event.
/// </para>
/// <para>AccessPropertyTests compares the table with the grain's behaviour, and with docs/reference/sign-in.md.</para>
/// </remarks>
internal static class AccessTable
{
    private const AccessEvents OfLinks = Expiry | Withdrawal | NewEpoch | Deletion;

    /// <summary>One row for each <see cref="CredentialKind"/>, in that order.</summary>
    public static IReadOnlyList<AccessRule> Rules { get; } =
    [
        new(CredentialKind.InitialPassword, "an operator or a program", Rights.Owner, Revoked),
        new(CredentialKind.AccountPassword, "an account link or a recovery code", Rights.Owner, Revoked | NewAccountPassword),
        new(CredentialKind.PhonePassword, "a phone link, or a token of the identity provider", Rights.Data, Revoked),
        new(CredentialKind.StaffPassword, "staff, or another staff password", Rights.Data, Revoked | SourceEnded),
        new(CredentialKind.ProviderDevice, "a token of the identity provider", Rights.Owner, Revoked),
        new(CredentialKind.Session, "a password, or the provider device", Rights.OfSource, SourceEnded | Expiry | Deletion),
        new(CredentialKind.RememberedBrowser, "a session", Rights.OfSource, Revoked | SourceEnded | Expiry | NewEpoch | Deletion),
        new(CredentialKind.PhoneLink, "a session, or staff", Rights.Data, SourceEnded | OfLinks),
        new(CredentialKind.AccountLink, "an owner's session, or staff", Rights.Owner, SourceEnded | NewAccountPassword | OfLinks),
        new(CredentialKind.RecoveryCode, "an owner's session", Rights.Owner, SourceEnded),
        new(CredentialKind.ConfirmationLink, "an owner's session", Rights.None, AddressChange | Recovery | OfLinks),
        new(CredentialKind.ConfirmedAddress, "an owner's session", Rights.Owner, SourceEnded | AddressChange | Recovery),
        new(CredentialKind.SignInLink, "the confirmed address", Rights.Owner, SourceEnded | AddressChange | NewAccountPassword | OfLinks),
        new(CredentialKind.MailSession, "the confirmed address and its password", Rights.OfSource, SourceEnded | AddressChange | Expiry | Deletion),
    ];

    public static AccessRule RuleOf(CredentialKind kind) => Rules[(int)kind];

    /// <summary>Whether a device has the owner's rights.</summary>
    public static bool Owns(this DeviceInfo? device) => device is not null && RuleOf(KindOf(device)).Rights == Rights.Owner;

    /// <summary>Removes the stored credentials that end with these events.</summary>
    /// <param name="access">The record to change.</param>
    /// <param name="events">What the entry does.</param>
    /// <param name="endsConfirmation">Whether the entry ends the password that confirmed the address, or its owner's rights.</param>
    public static void End(StoredAccess access, AccessEvents events, bool endsConfirmation = false)
    {
        var endsMail = endsConfirmation || Ends(CredentialKind.ConfirmedAddress, events);
        if (endsMail)
            (access.EmailConfirmation, access.MailGeneration) = (ByteString.Empty, access.MailGeneration + 1);
        if (Ends(CredentialKind.RecoveryCode, events) || (endsMail && access.RecoveryMailStamp != 0))
            access.RecoveryCodes.Clear();
        var links = access.Links.ToList();
        access.Links.Clear();
        foreach (var link in links)
        {
            var kind = KindOf(link);
            var isMailed = kind is CredentialKind.SignInLink or CredentialKind.ConfirmationLink;
            if (!Ends(kind, events) && !(endsMail && (isMailed || link.MailStamp != 0)))
                access.Links.Add(link);
            else if (isMailed && !events.HasFlag(Withdrawal))
                access.Links.Add(new StoredLink(link) { Hash = ByteString.Empty }); // It still counts towards the limit of mails.
        }
    }

    private static bool Ends(CredentialKind kind, AccessEvents events) => (RuleOf(kind).EndsWith & events) != 0;

    private static CredentialKind KindOf(DeviceInfo device) => device switch
    {
        { IsByStaff: true } => CredentialKind.StaffPassword,
        { Kind: DeviceKind.Phone } => CredentialKind.PhonePassword,
        { Kind: DeviceKind.Account } => CredentialKind.AccountPassword,
        { Kind: DeviceKind.Provider } => CredentialKind.ProviderDevice,
        _ => CredentialKind.InitialPassword,
    };

    private static CredentialKind KindOf(StoredLink link) => link.Purpose switch
    {
        AccessViews.BrowserPurpose => CredentialKind.RememberedBrowser,
        (int)LinkPurpose.SignIn or AccessViews.UsedSignInPurpose => CredentialKind.SignInLink,
        (int)LinkPurpose.ConfirmEmail => CredentialKind.ConfirmationLink,
        (int)LinkPurpose.Account => CredentialKind.AccountLink,
        _ => CredentialKind.PhoneLink,
    };
}

/// <summary>A row of the <see cref="AccessTable"/>.</summary>
/// <param name="Kind">The credential.</param>
/// <param name="Source">What it derives from, in the words of the documentation.</param>
/// <param name="Rights">The most that its holder can do, or obtain with it.</param>
/// <param name="EndsWith">Each of these events ends it.</param>
internal sealed record AccessRule(CredentialKind Kind, string Source, Rights Rights, AccessEvents EndsWith);

/// <summary>The kinds of credential.</summary>
internal enum CredentialKind
{
    InitialPassword,
    AccountPassword,
    PhonePassword,
    StaffPassword,
    ProviderDevice,
    Session,
    RememberedBrowser,
    PhoneLink,
    AccountLink,
    RecoveryCode,
    ConfirmationLink,
    ConfirmedAddress,
    SignInLink,
    MailSession,
}

/// <summary>What a credential allows. Each level up to <see cref="Owner"/> includes the ones before it.</summary>
internal enum Rights
{
    None,

    /// <summary>Read and change all data and shares, and add or sign out phones.</summary>
    Data,

    /// <summary>Also delete the account, and create or end the credentials that have this level.</summary>
    Owner,

    /// <summary>The rights that its password has at the time.</summary>
    OfSource,
}

/// <summary>The events that end credentials.</summary>
[Flags]
internal enum AccessEvents
{
    None = 0,

    /// <summary>The credential itself is signed out or revoked.</summary>
    Revoked = 1,

    /// <summary>The password or the confirmed address from which it derives ends.</summary>
    SourceEnded = 2,

    /// <summary>The profile's e-mail address changes.</summary>
    AddressChange = 4,

    /// <summary>An account password is issued, by any means.</summary>
    NewAccountPassword = 8,

    /// <summary>An account password is issued by a recovery code or by a link of staff.</summary>
    Recovery = 16,

    /// <summary>Its lifetime is over.</summary>
    Expiry = 32,

    /// <summary>Staff withdraw the open links.</summary>
    Withdrawal = 64,

    /// <summary>A loss is accepted, or the account is restored from the vault.</summary>
    NewEpoch = 128,

    /// <summary>The account is deleted. Other credentials work again if it is reinstated.</summary>
    Deletion = 256,
}
