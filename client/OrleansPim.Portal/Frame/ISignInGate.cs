namespace OrleansPim.Portal.Frame;

/// <summary>What <see cref="PortalRoutes"/> needs from the sign-in layer, whose own pages are built on those routes.</summary>
internal interface ISignInGate
{
    /// <summary>Answers a request that has a session or signs in. Any other request gets the sign-in page.</summary>
    Task<IResult> PassAsync(Guest guest, Func<Visit, Task<IResult>> answer);

    /// <summary>Returns the page that asks for a password; <see langword="null"/> if the session meets the need.</summary>
    IResult? Demand(Visit visit, Need need);

    /// <summary>Returns the subscriber of the request's session; <see langword="null"/> if it has no valid session.</summary>
    Task<SubscriberId?> FindSubscriberAsync(Guest guest);
}

/// <summary>The authentication that a form requires.</summary>
internal enum Need
{
    /// <summary>To be signed in.</summary>
    Session,

    /// <summary>To have entered a password, or authenticated at the identity provider, within <see cref="Session.Freshness"/>.</summary>
    Password,

    /// <summary>The same, with a password that owns the account.</summary>
    Owner,

    /// <summary>The same, and not by a sign-in link. A subscriber without a password would be locked out when the session ends with the old address.</summary>
    OwnerPassword,
}
