using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Dav.NextcloudFiles;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Dav.Rfc9110Http;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Rfc4918WebDav;

/// <summary>Streams a 207 Multi-Status response (RFC 4918 section 13).</summary>
/// <remarks>
/// A started response is either completed or its connection is aborted. A client must never mistake a partial listing for a complete one,
/// because it treats absent items as deleted.
/// </remarks>
internal sealed class MultistatusWriter
{
    private readonly DavCall _call;
    private readonly Utf8XmlWriter _output;

    private MultistatusWriter(DavCall call)
    {
        _call = call;
        _output = new Utf8XmlWriter(call.Http.Response.BodyWriter);
    }

    /// <summary>Starts the response. After this call, no other response can be sent.</summary>
    public static MultistatusWriter Begin(DavCall call, PropertySelection? selection = null)
    {
        call.HasBegunAnswer = true;
        var response = call.Http.Response;
        response.StatusCode = StatusCodes.Status207MultiStatus;
        response.ContentType = "application/xml; charset=utf-8";
        PreferHeader.Confirm(response, selection?.IsMinimal ?? false, selection?.IsWithoutRoot ?? false);
        var writer = new MultistatusWriter(call);
        writer._output.Raw("<?xml version=\"1.0\" encoding=\"utf-8\"?>\n<d:multistatus"u8);
        writer._output.Raw(XmlNamespaces.Declarations);
        if (call.Mount is not null)
            writer._output.Raw(NextcloudProperties.Declarations);
        writer._output.Raw(">"u8);
        return writer;
    }

    /// <summary>Writes one resource with the properties that were asked for.</summary>
    public ValueTask WriteAsync(DavResource resource, PropertySelection selection, PropertyContext context)
    {
        _output.Raw("<d:response><d:href>"u8);
        resource.WriteHref(_output, _call.Mount);
        _output.Raw("</d:href>"u8);
        new PropertyStatusWriter(_output, resource, context).Write(selection);
        _output.Raw("</d:response>\n"u8);
        return _output.FlushIfFullAsync(_call.Cancellation);
    }

    /// <summary>Writes one resource with a status of its own.</summary>
    public ValueTask WriteStatusAsync(string href, int status, Precondition? precondition = null)
    {
        _output.Raw("<d:response><d:href>"u8);
        _output.Text(_call.ToShown(href));
        _output.Raw("</d:href>"u8);
        HttpStatus.Write(_output, status);
        if (precondition is not null)
            ErrorBody.WriteElement(_output, precondition);
        _output.Raw("</d:response>\n"u8);
        return _output.FlushIfFullAsync(_call.Cancellation);
    }

    /// <summary>Writes a file of which only the length is known, or without a length a collection.</summary>
    public ValueTask WriteLengthAsync(string href, long? length)
    {
        _output.Raw("<d:response><d:href>"u8);
        _output.Text(href);
        _output.Raw("</d:href><d:propstat><d:prop>"u8);
        _output.Raw(length is null
            ? "<d:resourcetype><d:collection/></d:resourcetype>"
            : FormattableString.Invariant($"<d:resourcetype/><d:getcontentlength>{length}</d:getcontentlength>"));
        _output.Raw("</d:prop>"u8);
        HttpStatus.Write(_output, StatusCodes.Status200OK);
        _output.Raw("</d:propstat></d:response>\n"u8);
        return _output.FlushIfFullAsync(_call.Cancellation);
    }

    /// <summary>Writes one resource with the outcomes of a property update.</summary>
    public void WriteOutcomes(string href, IEnumerable<IGrouping<int, PropertyOutcome>> outcomes)
    {
        _output.Raw("<d:response><d:href>"u8);
        _output.Text(_call.ToShown(href));
        _output.Raw("</d:href>"u8);
        PropertyOutcome.Write(_output, outcomes);
        _output.Raw("</d:response>"u8);
    }

    /// <summary>Lets the caller write its own <c>response</c> elements, such as nested ones.</summary>
    public void WriteExpanded(Action<Utf8XmlWriter> write) => write(_output);

    /// <summary>Ends the response.</summary>
    /// <param name="syncToken">The token for the client's next sync; <see langword="null"/> if the response has none.</param>
    public ValueTask EndAsync(string? syncToken = null)
    {
        if (syncToken is not null)
        {
            _output.Raw("<d:sync-token>"u8);
            _output.Text(syncToken);
            _output.Raw("</d:sync-token>"u8);
        }
        _output.Raw("</d:multistatus>\n"u8);
        return _output.FlushAsync(_call.Cancellation);
    }
}
