using System.Security.Cryptography;
using System.Text;

namespace OrleansPim.Pages;

/// <summary>The one stylesheet.</summary>
public static class Stylesheet
{
    private static readonly byte[] Bytes = Read();

    /// <summary>Another one whenever the stylesheet is: with it in the address, browsers may keep it.</summary>
    public static string Version { get; } = Convert.ToHexStringLower(SHA256.HashData(Bytes), 0, 4);

    /// <summary>The rules, for a page that embeds them.</summary>
    public static string Text => Encoding.UTF8.GetString(Bytes);

    /// <summary>Answers a request for it.</summary>
    public static Task SendAsync(HttpContext http)
    {
        // While releases run beside each other, one may be asked for the stylesheet of another.
        http.Response.Headers.CacheControl = http.Request.Query["v"] == Version ? "public, max-age=31536000, immutable" : "no-cache";
        http.Response.Headers.XContentTypeOptions = "nosniff";
        return Results.Bytes(Bytes, "text/css; charset=utf-8").ExecuteAsync(http);
    }

    private static byte[] Read()
    {
        using var stream = typeof(Stylesheet).Assembly.GetManifestResourceStream("pages.css")!;
        var bytes = new byte[stream.Length];
        stream.ReadExactly(bytes);
        return bytes;
    }
}
