using OrleansPim.Silo.Security.Actions;

namespace OrleansPim.Silo.Desk.Frame;

/// <summary>Why a request is not answered as it wished.</summary>
/// <param name="Name">Names its heading <c>desk.trouble.NAME</c>, and the text below it.</param>
/// <param name="Status">The HTTP status.</param>
internal sealed record Trouble(string Name, int Status)
{
    public static Trouble OtherSite { get; } = new("other-site", StatusCodes.Status403Forbidden);

    public static Trouble Unreadable { get; } = new("unreadable", StatusCodes.Status400BadRequest);

    public static Trouble NoPage { get; } = new("no-page", StatusCodes.Status404NotFound);

    public static Trouble NoReason { get; } = new("no-reason", StatusCodes.Status400BadRequest) { MayPass = true };

    public static Trouble Held { get; } = new("held", StatusCodes.Status503ServiceUnavailable) { MayPass = true };

    /// <summary>Whether the same may be tried again.</summary>
    public bool MayPass { get; init; }

    /// <summary>Whether another token is the way out.</summary>
    public bool AsksForToken { get; init; }

    /// <summary>What stands in the place of its text.</summary>
    public object? Value { get; init; }

    /// <summary>What the administration says of it, in English.</summary>
    public string? Detail { get; init; }

    /// <summary>An order that does not fit the account as it is now.</summary>
    public static Trouble Conflict(string name) => new(name, StatusCodes.Status409Conflict);
}

/// <summary>Shows as a page whatever the administration would answer as JSON: the refusals of its gate and its filters, and faults.</summary>
internal sealed class TroubleWriter : IProblemDetailsWriter
{
    /// <inheritdoc/>
    public bool CanWrite(ProblemDetailsContext context) => DeskEndpoints.IsFor(context.HttpContext);

    /// <inheritdoc/>
    public async ValueTask WriteAsync(ProblemDetailsContext context)
    {
        var (visit, problem) = (new DeskVisit(context.HttpContext), context.ProblemDetails);
        var status = problem.Status ?? context.HttpContext.Response.StatusCode;
        var trouble = status switch
        {
            StatusCodes.Status401Unauthorized => new Trouble(ExplainStranger(visit), status) { AsksForToken = true },
            StatusCodes.Status403Forbidden => new Trouble("role", status) { AsksForToken = true, Detail = problem.Detail },
            StatusCodes.Status404NotFound => new Trouble("nobody", status),
            _ when problem.Extensions.TryGetValue(AdminActions.ApprovalMember, out var approval) =>
                new Trouble("second-person", status) { MayPass = true, Value = approval },
            StatusCodes.Status503ServiceUnavailable => new Trouble("not-now", status) { MayPass = true, Detail = problem.Detail },
            >= StatusCodes.Status500InternalServerError => new Trouble("fault", status) { Detail = problem.Detail },
            _ => new Trouble("refused", status) { Detail = problem.Detail },
        };
        await visit.Show(trouble).ExecuteAsync(context.HttpContext);
    }

    private static string ExplainStranger(DeskVisit visit) => visit.Form.ContainsKey(DeskDoor.TokenField) ? "wrong-token"
        : visit.Http.Request.Cookies.ContainsKey(DeskCookie.Name) || visit.Http.Request.Headers.Authorization.Count > 0 ? "ended"
        : visit.Query(DeskDoor.Entered).Length > 0 ? "no-cookie"
        : "stranger";
}
