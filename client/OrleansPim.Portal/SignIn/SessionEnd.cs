namespace OrleansPim.Portal.SignIn;

/// <summary>Why a browser is not signed in.</summary>
internal enum SessionEnd
{
    Other,
    AccountDeleted,

    /// <summary>A sign-in link began the session, and its address is no longer the confirmed one.</summary>
    AddressChanged,
}
