using System.Collections.Frozen;
using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Rfc3253Reports;

/// <summary>REPORT: dispatches a request to the report that its root element names (RFC 3253 section 3.6).</summary>
internal sealed class ReportMethod(IEnumerable<IReport> reports) : IDavMethod
{
    private readonly FrozenDictionary<PropertyName, IReport> _reports = reports.ToFrozenDictionary(report => report.Name);

    public string Verb => "REPORT";

    public async Task HandleAsync(DavCall call)
    {
        var body = await call.ReadXmlAsync() ?? throw HttpRefusal.BadRequest("A REPORT request must have a body.");
        if (!_reports.TryGetValue(body.Name, out var report))
            throw HttpRefusal.Refused(Preconditions.SupportedReport, "This report is not supported.");
        await report.HandleAsync(call, body);
    }
}

/// <summary>Serves one kind of REPORT.</summary>
/// <remarks>Thread-safe; a singleton.</remarks>
internal interface IReport
{
    /// <summary>The root element of this report's requests.</summary>
    PropertyName Name { get; }

    /// <summary>Answers one request.</summary>
    /// <exception cref="HttpRefusal">The request is refused.</exception>
    /// <exception cref="PimException">The grain could not answer.</exception>
    Task HandleAsync(DavCall call, DavElement body);
}
