using System.Collections.Frozen;
using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Rfc3253Reports;

/// <summary>REPORT: questions too special for PROPFIND (RFC 3253 section 3.6), told apart by their root element.</summary>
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
/// <remarks>Thread-safe; one for a process.</remarks>
internal interface IReport
{
    /// <summary>The root element that asks for it.</summary>
    PropertyName Name { get; }

    /// <summary>Answers one request.</summary>
    /// <exception cref="HttpRefusal">The request is refused.</exception>
    /// <exception cref="PimException">The grain could not answer.</exception>
    Task HandleAsync(DavCall call, DavElement body);
}
