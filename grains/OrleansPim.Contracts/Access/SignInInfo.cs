namespace OrleansPim.Contracts.Access;

/// <summary>The state that the web portal needs to sign a subscriber in and to welcome them. Contains no secrets.</summary>
/// <param name="Browsers">The remembered browsers, oldest first.</param>
/// <param name="IsEmailConfirmed">Whether an owner has confirmed the profile's e-mail address, so that it may receive sign-in links.</param>
/// <param name="IsWelcomeDismissed">Whether the subscriber has dismissed the welcome.</param>
[GenerateSerializer, Immutable, Alias("pim.SignInInfo")]
public sealed record SignInInfo(
    [property: Id(0)] IReadOnlyList<RememberedBrowser> Browsers, [property: Id(1)] bool IsEmailConfirmed, [property: Id(2)] bool IsWelcomeDismissed)
{
    /// <summary>Gets a value that changes when the e-mail address changes or its confirmation ends. It is 0 from a silo before 0.5.0.</summary>
    [Id(53)]
    public long MailStamp { get; init; }

    /// <summary>Gets a value indicating whether the subscriber entered the e-mail address and it is not confirmed, so that it may be a stranger's.</summary>
    [Id(54)]
    public bool IsEmailUnverified { get; init; }

    /// <summary>
    /// Gets a value indicating whether no browser should be remembered, because the upgrade is not finalized. A sign-out on version 0.2.0 would not end it.
    /// </summary>
    [Id(55)]
    public bool IsRememberingOff { get; init; }

    /// <summary>Gets the <see cref="ProviderSignIn.GetIdentity"/> that the account is linked to, or <see langword="null"/> if there is none.</summary>
    [Id(56)]
    public Guid? ProviderIdentity { get; init; }

    /// <summary>Gets a value indicating whether a sign-out is stored, which needs a finalized upgrade to 0.8.0.</summary>
    [Id(62)]
    public bool CanEndSessions { get; init; }

    /// <summary>Determines whether a credential with this <see cref="CallerCredential.MailStamp"/> is still valid.</summary>
    public bool HasMailStamp(long stamp) => stamp == 0 || MailStamp == 0 || stamp == MailStamp;
}
