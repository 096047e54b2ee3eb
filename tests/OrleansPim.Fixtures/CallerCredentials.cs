using OrleansPim.Contracts.Access;

namespace OrleansPim.Tests;

/// <summary>Lets a test call a grain as a signed-in client does.</summary>
internal static class CallerCredentials
{
    /// <summary>Attaches the credential to all later calls of the calling <see langword="async"/> method, until that method returns.</summary>
    public static void Announce(this CallerCredential credential) => (CallContext.Current with { Credential = credential }).Enter();
}
