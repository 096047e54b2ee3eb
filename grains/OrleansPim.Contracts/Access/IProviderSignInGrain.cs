using System.ComponentModel;

namespace OrleansPim.Contracts.Access;

/// <summary>The method of <see cref="ISubscriberGrain"/> for sign-in through an identity provider. It throws as that interface documents.</summary>
[Alias("pim.IProviderSignInGrain")]
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IProviderSignInGrain : IGrainWithStringKey
{
    /// <summary>Signs in a person whom the identity provider has authenticated. The first sign-in links the account to that person. Safe to repeat.</summary>
    /// <remarks>The caller vouches for the identity, so a call with a <see cref="CallerCredential"/> is refused.</remarks>
    [Alias("SignInByProvider")]
    Task<ProviderSignInResult> SignInByProviderAsync(ProviderSignIn request, CancellationToken cancellationToken);
}
