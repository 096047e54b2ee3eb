using OrleansPim.Formats.Scheduling;
using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Limits;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Rfc6638Scheduling;

/// <summary>POST to the outbox: returns the busy time of other subscribers (RFC 6638 section 5).</summary>
internal sealed class FreeBusyPost(PimClient client, GatewayLimits limits, TimeProvider time) : IDavMethod
{
    public string Verb => "POST";

    public async Task HandleAsync(DavCall call)
    {
        var http = call.Http;
        OtherSites.Refuse(http.Request);
        if (http.Request.ContentType?.TrimStart().StartsWith(CalendarObject.MediaType, StringComparison.OrdinalIgnoreCase) != true)
            throw HttpRefusal.Refused(Preconditions.SupportedData(CollectionKind.Calendar), "The outbox accepts only text/calendar.");
        var body = await BodyReader.ReadAsync(http, FreeBusyRequest.MaximumLength, Preconditions.MaximumSize(CollectionKind.Calendar));
        var info = await call.Subscriber.GetInfoAsync(ReadConsistency.Bounded, call.Cancellation);
        var request = FreeBusyRequest.Read(body, new CalendarUser(info.Scheduling!.Address!, string.Empty, info.Id.Value));
        using var place = limits.BusySearches.Reserve(LimitHolder.Of(call.Subscriber.Id), 1);
        var search = new FreeBusySearch(client, call, request, time);

        // The response is streamed, so that only one person's periods are in memory.
        call.HasBegunAnswer = true;
        http.Response.ContentType = "application/xml; charset=utf-8";
        var output = new Utf8XmlWriter(http.Response.BodyWriter);
        output.Raw("<?xml version=\"1.0\" encoding=\"utf-8\"?>\n<c:schedule-response"u8);
        output.Raw(XmlNamespaces.Declarations);
        output.Raw(">"u8);
        foreach (var attendee in request.Attendees)
        {
            Write(output, attendee, await search.FindAsync(attendee));
            await output.FlushIfFullAsync(call.Cancellation);
        }

        output.Raw("</c:schedule-response>\n"u8);
        await output.FlushAsync(call.Cancellation);
    }

    private static void Write(Utf8XmlWriter output, Guest attendee, FreeBusyResult result)
    {
        output.Raw("<c:response><c:recipient><d:href>"u8);
        output.Text(attendee.Line.Value.Trim());
        output.Raw("</d:href></c:recipient><c:request-status>"u8);
        output.Text(result.Status);
        output.Raw("</c:request-status>"u8);
        if (result.Reply is { } reply)
        {
            output.Raw("<c:calendar-data>"u8);
            output.Text(reply);
            output.Raw("</c:calendar-data>"u8);
        }

        output.Raw("</c:response>\n"u8);
    }
}
