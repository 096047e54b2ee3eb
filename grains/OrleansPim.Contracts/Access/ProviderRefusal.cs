using System.ComponentModel;

namespace OrleansPim.Contracts.Access;

/// <summary>Specifies why a <see cref="ProviderSignIn"/> was refused.</summary>
[GenerateSerializer, Alias("pim.ProviderRefusal")]
[EditorBrowsable(EditorBrowsableState.Never)]
public enum ProviderRefusal
{
    /// <summary>The subscriber does not exist, or the account is deleted.</summary>
    NoAccount = 0,

    /// <summary>The account is linked to another subject, the subject is a former or refused one, or staff have blocked the provider.</summary>
    OtherIdentity = 1,

    /// <summary>The token is older than the account, or the authentication is older than a revocation. The person must authenticate again.</summary>
    Outdated = 2,

    /// <summary>The account has the maximum number of devices.</summary>
    TooManyDevices = 3,

    /// <summary>The upgrade to version 0.6.0 is not finalized.</summary>
    UpgradePending = 4,
}
