namespace OrleansPim.Gateway.Dav.Dispatch;

/// <summary>Recognizes the clients that need workarounds, by their User-Agent.</summary>
internal static class KnownClients
{
    private static readonly string[] AppleSystems = ["macOS/", "Mac OS X/", "Mac+OS+X/", "iOS/", "iPadOS/"];

    /// <summary>
    /// Thunderbird's address book discards an invalid sync token only after a 400. After any other error it keeps the token, and never gets another change.
    /// </summary>
    public static bool IsThunderbird(HttpRequest request) => NameOf(request).Contains("Thunderbird/", StringComparison.Ordinal);

    /// <summary>DAVx5 skips an item that is refused with 409, but stops syncing the whole collection after any other refusal.</summary>
    /// <remarks>A 409 does not suit all clients: Thunderbird treats it as an edit conflict, and asks its user which version to keep.</remarks>
    public static bool IsDavx5(HttpRequest request) =>
        NameOf(request) is var name && (name.Contains("DAVx5", StringComparison.OrdinalIgnoreCase) || name.Contains("dav4jvm", StringComparison.Ordinal));

    /// <summary>Apple Contacts reads only vCard 3.0, and stops syncing the whole collection if one card has another version.</summary>
    public static bool IsAppleContacts(HttpRequest request) =>
        NameOf(request) is var name && (Array.Exists(AppleSystems, system => name.StartsWith(system, StringComparison.Ordinal)) || name.Contains("AddressBook", StringComparison.Ordinal));

    private static string NameOf(HttpRequest request) => request.Headers.UserAgent.ToString();
}
