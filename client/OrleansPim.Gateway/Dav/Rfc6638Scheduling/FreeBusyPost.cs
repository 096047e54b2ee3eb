using OrleansPim.Client.Invitations;
using OrleansPim.Formats.Scheduling;
using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Limits;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Rfc6638Scheduling;

/// <summary>POST to the outbox: returns the busy time of other subscribers (RFC 6638 section 5).</summary>
internal sealed class FreeBusyPost(GatewayLimits limits, TimeProvider time) : IDavMethod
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
        var search = new BusySearch(call.Subscriber, request.Range, RequestBudget.Of(http), time);

        // The response is streamed, so that only one person's periods are in memory.
        call.HasBegunAnswer = true;
        http.Response.ContentType = "application/xml; charset=utf-8";
        var output = new Utf8XmlWriter(http.Response.BodyWriter);
        output.Raw("<?xml version=\"1.0\" encoding=\"utf-8\"?>\n<c:schedule-response"u8);
        output.Raw(XmlNamespaces.Declarations);
        output.Raw(">"u8);
        foreach (var attendee in request.Attendees)
        {
            Write(output, attendee, await FindAsync(search, request, attendee, call.Cancellation));
            await output.FlushIfFullAsync(call.Cancellation);
        }

        output.Raw("</c:schedule-response>\n"u8);
        await output.FlushAsync(call.Cancellation);
    }

    /// <returns>The <c>REQUEST-STATUS</c> (RFC 5546 section 3.6), and with a success the busy time as iCalendar text.</returns>
    private async Task<(string Status, string? Reply)> FindAsync(BusySearch search, FreeBusyRequest request, Guest attendee, CancellationToken stop)
    {
        const string Unavailable = "5.1;Service unavailable";
        try
        {
            return await search.FindAsync(attendee.IsValid ? attendee.Key : null, stop) switch
            {
                (_, { } busy) => ("2.0;Success", busy.ToReply(time.GetUtcNow().UtcDateTime, request.Uid, request.Organizer, attendee.Line.Value.Trim())),
                (BusyStatus.Unknown, _) => ("3.7;Invalid calendar user", null),
                _ => (Unavailable, null),
            };
        }
        catch (HttpRefusal)
        {
            // The memory budget has refused this person's calendars. The response has begun, so it is too late for an HTTP error.
            return (Unavailable, null);
        }
    }

    private static void Write(Utf8XmlWriter output, Guest attendee, (string Status, string? Reply) result)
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
