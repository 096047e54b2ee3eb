using System.ComponentModel;

namespace OrleansPim.Contracts.Access;

/// <summary>The result of a <see cref="ProviderSignIn"/>.</summary>
/// <param name="Refusal">The reason for a refusal, or <see langword="null"/> if the person is signed in.</param>
[GenerateSerializer, Immutable, Alias("pim.ProviderSignInResult")]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ProviderSignInResult([property: Id(0)] ProviderRefusal? Refusal)
{
    /// <summary>Gets, for a browser, the device <see cref="DeviceId.Provider"/>. Its sessions end when its stamp does.</summary>
    [Id(1)]
    public DeviceInfo? Device { get; init; }

    /// <summary>Gets, for an app, its password.</summary>
    [Id(2)]
    public DeviceCredential? Credential { get; init; }
}
