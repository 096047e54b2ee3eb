using System.Collections.Frozen;
using System.Security.Cryptography;

namespace OrleansPim.Portal.Frame;

/// <summary>Serves the portal's embedded <c>.js</c> files. They only add convenience: every page works without them.</summary>
internal sealed class PortalScripts : IPortalArea
{
    private static readonly FrozenDictionary<string, Script> Scripts = typeof(PortalScripts).Assembly.GetManifestResourceNames()
        .Where(name => name.EndsWith(".js", StringComparison.Ordinal))
        .ToFrozenDictionary(name => name, Read, StringComparer.Ordinal);

    /// <summary>The URL of a script, by its file name. The URL changes with the content, so browsers may cache it.</summary>
    public static string AddressOf(string name) => $"/scripts/{name}?v={Scripts[name].Version}";

    public void Map(PortalRoutes routes)
    {
        routes.GetOpen("/scripts/{name}", guest => Task.FromResult(Send(guest, (string)guest.Http.Request.RouteValues["name"]!)));

        // Pages of version 0.2.0 use this URL.
        routes.GetOpen("/news.js", guest => Task.FromResult(Send(guest, "news.js")));
    }

    private static IResult Send(Guest guest, string name)
    {
        if (!Scripts.TryGetValue(name, out var script))
            return Results.NotFound();

        // During an upgrade, a gateway may be asked for the script of another version.
        guest.Http.Response.Headers.CacheControl = guest.Query("v") == script.Version ? "public, max-age=31536000, immutable" : "no-cache";
        guest.Http.Response.Headers.XContentTypeOptions = "nosniff";
        return Results.Bytes(script.Bytes, "text/javascript; charset=utf-8");
    }

    private static Script Read(string name)
    {
        using var stream = typeof(PortalScripts).Assembly.GetManifestResourceStream(name)!;
        var bytes = new byte[stream.Length];
        stream.ReadExactly(bytes);
        return new Script(bytes, Convert.ToHexStringLower(SHA256.HashData(bytes), 0, 4));
    }

    private sealed record Script(byte[] Bytes, string Version);
}
