using System.Globalization;
using System.Security.Cryptography;
using OrleansPim.Gateway.JsonApi;
using OrleansPim.Portal.Frame;

namespace OrleansPim.Portal.News;

/// <summary>The one script of the pages, and the events that it listens to. No page needs either.</summary>
internal sealed class NewsEndpoints(EventStreams streams) : IPortalArea
{
    private static readonly byte[] Script = Read();
    private static readonly string Version = Convert.ToHexStringLower(SHA256.HashData(Script), 0, 4);

    /// <summary>Another one whenever the script is, so that browsers may keep it.</summary>
    public static string ScriptAddress { get; } = $"/news.js?v={Version}";

    /// <summary>Where a page hears of what changes after it was made.</summary>
    public static string EventsOf(Visit visit) => string.Create(CultureInfo.InvariantCulture, $"/events?since={visit.Info.Sequence}");

    public void Map(PortalRoutes routes)
    {
        routes.GetOpen("/news.js", guest => Task.FromResult(SendScript(guest)));
        routes.Get("/events", visit => streams.OpenAsync(
            visit.Http, visit.Subscriber, visit.Device, long.TryParse(visit.Query("since"), NumberStyles.None, CultureInfo.InvariantCulture, out var since) ? since : null));
    }

    private static IResult SendScript(Guest guest)
    {
        // While releases run beside each other, one may be asked for the script of another.
        guest.Http.Response.Headers.CacheControl = guest.Query("v") == Version ? "public, max-age=31536000, immutable" : "no-cache";
        guest.Http.Response.Headers.XContentTypeOptions = "nosniff";
        return Results.Bytes(Script, "text/javascript; charset=utf-8");
    }

    private static byte[] Read()
    {
        using var stream = typeof(NewsEndpoints).Assembly.GetManifestResourceStream("news.js")!;
        var bytes = new byte[stream.Length];
        stream.ReadExactly(bytes);
        return bytes;
    }
}
