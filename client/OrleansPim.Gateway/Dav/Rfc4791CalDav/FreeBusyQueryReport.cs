using System.Text;
using OrleansPim.Client.Invitations;
using OrleansPim.Formats.Rfc5545ICalendar;
using OrleansPim.Formats.Scheduling;
using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Dav.Rfc3253Reports;
using OrleansPim.Gateway.Dav.Rfc6638Scheduling;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Limits;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Rfc4791CalDav;

/// <summary>free-busy-query: when a calendar is busy, without saying why (RFC 4791 section 7.10).</summary>
internal sealed class FreeBusyQueryReport(TimeProvider time) : IReport
{
    private static readonly PropertyName Range = PropertyName.CalDav("time-range");

    public PropertyName Name { get; } = PropertyName.CalDav("free-busy-query");

    public async Task HandleAsync(DavCall call, DavElement body)
    {
        var collection = await ReportTarget.CollectionAsync(call, CollectionKind.Calendar);
        if (SchedulingBoxes.Of(call) is not null)
            throw HttpRefusal.Refused(Preconditions.SupportedReport, "Scheduling messages have no busy time. Query a calendar, or POST to the outbox.");
        var range = TimeRangeElement.Read(body.Find(Range) ?? throw HttpRefusal.BadRequest("A free-busy-query must have a time-range."));
        if (range.Start == DateTime.MinValue || range.End == DateTime.MaxValue)
            throw HttpRefusal.BadRequest("The time-range of a free-busy-query must have a start and an end.");
        var budget = new StepBudget(StepBudget.ForRequest);
        var (busy, floating) = (new BusyTime(range, budget), await FloatingClock.ReadAsync(call, body, budget));
        if (!await BusySearch.AddAsync(busy, call.Subscriber, collection, floating, bytes: null, RequestBudget.Of(call.Http), call.Cancellation))
            throw HttpRefusal.NotFound();

        // Whoever is told of a part of it takes the rest for free time.
        if (!busy.CanBeTold)
            throw HttpRefusal.Refused(Preconditions.NumberOfMatches, "There are too many events in this range. Request a shorter range.");
        var answer = Encoding.UTF8.GetBytes(busy.ToFreeBusy(time.GetUtcNow().UtcDateTime));
        call.Http.Response.ContentType = "text/calendar; charset=utf-8";
        call.Http.Response.ContentLength = answer.Length;
        await call.Http.Response.Body.WriteAsync(answer, call.Cancellation);
    }
}
