namespace OrleansPim.Contracts.Access;

/// <summary>The state that the web portal needs to sign a subscriber in and to welcome them. Contains no secrets.</summary>
/// <param name="Browsers">The remembered browsers, oldest first.</param>
/// <param name="IsEmailConfirmed">Whether an owner has confirmed the profile's e-mail address, so that it may receive sign-in links.</param>
/// <param name="IsWelcomeDismissed">Whether the subscriber has dismissed the welcome.</param>
[GenerateSerializer, Immutable, Alias("pim.SignInInfo")]
public sealed record SignInInfo(
    [property: Id(0)] IReadOnlyList<RememberedBrowser> Browsers, [property: Id(1)] bool IsEmailConfirmed, [property: Id(2)] bool IsWelcomeDismissed);
