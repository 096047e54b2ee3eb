using OrleansPim.Gateway.Dav.Checks;
using OrleansPim.Gateway.Dav.NextcloudFiles;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Dav.Rfc9110Http;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Dispatch;

/// <summary>The context of one authenticated WebDAV request.</summary>
/// <param name="http">The request and its response.</param>
/// <param name="path">The parsed request path.</param>
/// <param name="subscriber">The subscriber's client.</param>
/// <param name="device">The authenticated device.</param>
internal sealed class DavCall(HttpContext http, DavPath path, SubscriberClient subscriber, DeviceId device)
{
    public HttpContext Http { get; } = http;

    public DavPath Path { get; } = path;

    public SubscriberClient Subscriber { get; } = subscriber;

    public DeviceId Device { get; } = device;

    /// <summary>The data that the device may access.</summary>
    public DeviceScope Scope { get; init; }

    /// <summary>The URL mapping for a Nextcloud app; <see langword="null"/> for native URLs.</summary>
    public FilesMount? Mount { get; init; }

    /// <summary>Stops the work for this call. By default, it is cancelled when the request is aborted.</summary>
    public CancellationToken Cancellation { get => field.CanBeCanceled ? field : Http.RequestAborted; init; }

    /// <summary>Whether a streamed response has started, so that a failure can be signalled only by aborting the connection.</summary>
    public bool HasBegunAnswer { get; set; }

    /// <summary>
    /// The ETag that the request's item had when the <c>If</c> header was evaluated. A change is committed only if the item still has it.
    /// <see langword="null"/> if no ETag condition applied to that item.
    /// </summary>
    public ETag? JudgedTag { get; set; }

    /// <summary>Whether the client prefers a minimal answer (RFC 8144).</summary>
    public bool PrefersMinimal => PreferHeader.IsMinimal(Http.Request);

    /// <summary>Translates a URL of the request into a native URL.</summary>
    public string ToOwn(string url) => Mount?.ToOwn(url) ?? url;

    /// <summary>Translates a native URL into the client's form, for the response.</summary>
    public string ToShown(string href) => Mount?.ToShown(href) ?? href;

    /// <summary>Reads the request's XML.</summary>
    /// <returns><see langword="null"/> for an empty body.</returns>
    /// <exception cref="HttpRefusal">The body is not well-formed XML, or exceeds a limit.</exception>
    public async Task<DavElement?> ReadXmlAsync()
    {
        var body = await XmlRequestReader.ReceiveAsync(Http);
        var xml = body.IsEmpty ? null : XmlRequestReader.Read(body);
        DavChecks.Refine(Http, xml);
        return xml;
    }

    /// <summary>Answers without a body.</summary>
    public void Answer(int status)
    {
        Http.Response.StatusCode = status;
        if (status != StatusCodes.Status204NoContent)
            Http.Response.ContentLength = 0;
    }
}
