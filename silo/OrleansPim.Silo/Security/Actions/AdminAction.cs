using OrleansPim.Client.Administration;
using OrleansPim.Silo.Security.Audit;
using OrleansPim.Silo.Security.Roles;

namespace OrleansPim.Silo.Security.Actions;

/// <summary>A change that an operator requests, through the admin API or at the support desk.</summary>
/// <param name="Actor">The operator.</param>
/// <param name="Kind">What is done, and the rules for it.</param>
/// <param name="Subscribers">The subscribers as the request names them, valid or not.</param>
/// <param name="Reason">The operator's reason; empty if none was given.</param>
/// <param name="Request">The request's method, path and query, for the audit log.</param>
internal sealed record AdminAction(Caller Actor, ActionKind Kind, IReadOnlyList<string> Subscribers, string Reason, string Request)
{
    /// <summary>The header in which the admin API takes the reason, percent-encoded.</summary>
    public const string ReasonHeader = "Pim-Reason";

    /// <summary>Whether the work only reports what it would do. A dry run is not checked, limited, approved or logged.</summary>
    public bool IsDryRun { get; init; }

    /// <summary>Whether the subscribers see the reason.</summary>
    public bool IsReasonTold { get; init; }

    /// <summary>The <see cref="ListDigest.Header"/> of a list that takes several requests; empty if the subscribers are the whole list.</summary>
    public string ListParts { get; init; } = "";

    /// <summary>The action of the operator who sent a request.</summary>
    public static AdminAction Of(HttpContext http, ActionKind kind, IReadOnlyList<string> subscribers, string reason) =>
        new(Caller.Of(http), kind, subscribers, reason, AuditRecord.LineOf(http.Request)) { ListParts = http.Request.Headers[ListDigest.Header].ToString() };
}
