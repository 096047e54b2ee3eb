namespace OrleansPim.Portal.SignIn;

/// <summary>Names a browser for the list of devices. The name consists only of fixed words, so no text of the client is stored. Pure.</summary>
internal static class BrowserName
{
    // The order matters: Edge also claims to be Chrome, Chrome to be Safari, and Android to be Linux.
    private static readonly (string Token, string Name)[] Browsers =
    [
        ("Edg", "Edge"), ("OPR/", "Opera"), ("SamsungBrowser/", "Samsung Internet"), ("Firefox/", "Firefox"), ("FxiOS/", "Firefox"),
        ("Chrome/", "Chrome"), ("CriOS/", "Chrome"), ("Safari/", "Safari"),
    ];

    private static readonly (string Token, string Name)[] Systems =
    [
        ("iPhone", "iPhone"), ("iPad", "iPad"), ("Android", "Android"), ("Windows", "Windows"), ("Macintosh", "Mac"), ("CrOS", "ChromeOS"), ("Linux", "Linux"),
    ];

    /// <summary>A name such as "Firefox, Windows"; empty if neither part is known.</summary>
    public static string Of(string userAgent) => string.Join(", ", Find(Browsers, userAgent).Concat(Find(Systems, userAgent)));

    private static IEnumerable<string> Find((string Token, string Name)[] known, string userAgent) =>
        known.Where(one => userAgent.Contains(one.Token, StringComparison.Ordinal)).Select(one => one.Name).Take(1);
}
