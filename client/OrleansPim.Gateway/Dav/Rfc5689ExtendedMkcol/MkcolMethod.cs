using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Dav.Rfc4918WebDav;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Rfc5689ExtendedMkcol;

/// <summary>MKCOL, plain (RFC 4918 section 9.3) or with properties (RFC 5689).</summary>
/// <remarks>The home in the URL decides what a plain MKCOL creates: an address book, a calendar or a photo folder.</remarks>
internal sealed class MkcolMethod : IDavMethod
{
    private static readonly PropertyName Mkcol = PropertyName.Dav("mkcol");

    public string Verb => "MKCOL";

    public async Task HandleAsync(DavCall call)
    {
        var target = CollectionCreation.TargetOf(call.Path);
        var body = await ReadBodyAsync(call);
        if (body is null)
        {
            await CollectionCreation.CommitAsync(call, target, null, []);
            call.Answer(StatusCodes.Status201Created);
            return;
        }
        var update = PropertyUpdate.Read(body, isCreation: true, DavPathKind.Collection);
        var components = CollectionCreation.ReadComponents(body, update, target.Kind);
        if (update.IsRefused)
        {
            await CreationAnswer.WriteRefusalAsync(call, "mkcol-response", XmlNamespaces.Dav, update);
            return;
        }
        await CollectionCreation.CommitAsync(call, target, update, components);
        call.Answer(StatusCodes.Status201Created);
    }

    private static async Task<DavElement?> ReadBodyAsync(DavCall call)
    {
        var bytes = await XmlRequestReader.ReceiveAsync(call.Http);
        if (bytes.IsEmpty)
            return null;
        var type = call.Http.Request.ContentType ?? string.Empty;
        if (type.Length > 0 && !type.Contains("xml", StringComparison.OrdinalIgnoreCase))
            throw Unsupported();
        try
        {
            var body = XmlRequestReader.Read(bytes);
            return body.Name == Mkcol ? body : throw Unsupported();
        }
        catch (HttpRefusal exception) when (type.Length == 0 && exception.Status == StatusCodes.Status400BadRequest)
        {
            // The request has no Content-Type, so a body that is not XML is unsupported rather than malformed.
            throw Unsupported();
        }
    }

    private static HttpRefusal Unsupported() => new(StatusCodes.Status415UnsupportedMediaType, "The body of a MKCOL request must be a mkcol XML element.");
}
