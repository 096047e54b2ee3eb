using OrleansPim.Gateway.Dav.Checks;
using OrleansPim.Gateway.Dav.NextcloudFiles;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Dav.Rfc9110Http;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Dispatch;

/// <summary>One authenticated request to one address of the subscriber's own.</summary>
/// <param name="http">The request and its answer.</param>
/// <param name="path">What it addresses.</param>
/// <param name="subscriber">Calls on the subscriber.</param>
/// <param name="device">The device that asks.</param>
internal sealed class DavCall(HttpContext http, DavPath path, SubscriberClient subscriber, DeviceId device)
{
    public HttpContext Http { get; } = http;

    public DavPath Path { get; } = path;

    public SubscriberClient Subscriber { get; } = subscriber;

    public DeviceId Device { get; } = device;

    /// <summary>The data that the device reaches.</summary>
    public DeviceScope Scope { get; init; }

    /// <summary>The addresses by which a Nextcloud app asks; <see langword="null"/> for our own.</summary>
    public FilesMount? Mount { get; init; }

    /// <summary>Stops the work for this call. By default, it is cancelled when the request is aborted.</summary>
    public CancellationToken Cancellation { get => field.CanBeCanceled ? field : Http.RequestAborted; init; }

    /// <summary>Whether a streamed answer was begun, so that a failure can only be told by cutting the connection.</summary>
    public bool HasBegunAnswer { get; set; }

    /// <summary>
    /// The tag by which the <c>If</c> header was found to hold for the request's own item: a change is committed only if the item still has it.
    /// <see langword="null"/> if no tag of it was asked for.
    /// </summary>
    public ETag? JudgedTag { get; set; }

    /// <summary>Whether the client prefers a minimal answer (RFC 8144).</summary>
    public bool PrefersMinimal => PreferHeader.IsMinimal(Http.Request);

    /// <summary>Translates a URL of the request into our address.</summary>
    public string ToOwn(string url) => Mount?.ToOwn(url) ?? url;

    /// <summary>Translates one of our addresses for the response.</summary>
    public string ToShown(string href) => Mount?.ToShown(href) ?? href;

    /// <summary>Reads the request's XML.</summary>
    /// <returns><see langword="null"/> for an empty body.</returns>
    /// <exception cref="HttpRefusal">It is no XML, or beyond a limit.</exception>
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
