namespace OrleansPim.Contracts.Access;

/// <summary>Specifies what a one-time link does.</summary>
[GenerateSerializer, Alias("pim.LinkPurpose")]
public enum LinkPurpose
{
    /// <summary>A password for an additional phone.</summary>
    Phone = 0,

    /// <summary>The account password, which replaces the previous one.</summary>
    Account = 1,

    /// <summary>Signs a browser in as the owner, and issues no password. Only a confirmed e-mail address can get such a link.</summary>
    SignIn = 2,

    /// <summary>Confirms the profile's e-mail address, and issues no password. Only an owner can request or use such a link.</summary>
    ConfirmEmail = 3,
}
