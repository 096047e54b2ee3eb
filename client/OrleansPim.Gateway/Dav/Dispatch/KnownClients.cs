namespace OrleansPim.Gateway.Dav.Dispatch;

/// <summary>Clients that need the same answer in another form, known by what they say of themselves.</summary>
internal static class KnownClients
{
    private static readonly string[] AppleSystems = ["macOS/", "Mac OS X/", "Mac+OS+X/", "iOS/", "iPadOS/"];

    /// <summary>Its address book begins anew after a 400 only: with any other answer to its sync token it keeps that, and never changes again.</summary>
    public static bool IsThunderbird(HttpRequest request) => NameOf(request).Contains("Thunderbird/", StringComparison.Ordinal);

    /// <summary>It goes on without an item that is answered 409, and gives up the whole collection after any other refusal.</summary>
    /// <remarks>Not for everybody: Thunderbird takes a 409 for a change by somebody else, and asks its user which one is to stay.</remarks>
    public static bool IsDavx5(HttpRequest request) =>
        NameOf(request) is var name && (name.Contains("DAVx5", StringComparison.OrdinalIgnoreCase) || name.Contains("dav4jvm", StringComparison.Ordinal));

    /// <summary>Its address book reads vCard 3.0 only, and gives up the whole collection for one of another version.</summary>
    public static bool IsAppleContacts(HttpRequest request) =>
        NameOf(request) is var name && (Array.Exists(AppleSystems, system => name.StartsWith(system, StringComparison.Ordinal)) || name.Contains("AddressBook", StringComparison.Ordinal));

    private static string NameOf(HttpRequest request) => request.Headers.UserAgent.ToString();
}
