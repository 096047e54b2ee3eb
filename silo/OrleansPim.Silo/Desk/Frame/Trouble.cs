using OrleansPim.Silo.Security.Actions;

namespace OrleansPim.Silo.Desk.Frame;

/// <summary>An error that the support desk shows as a page.</summary>
/// <param name="Name">Names its heading <c>desk.trouble.NAME</c>, and the text below it.</param>
/// <param name="Status">The HTTP status.</param>
internal sealed record Trouble(string Name, int Status)
{
    public static Trouble OtherSite { get; } = new("other-site", StatusCodes.Status403Forbidden);

    public static Trouble Unreadable { get; } = new("unreadable", StatusCodes.Status400BadRequest);

    public static Trouble NoPage { get; } = new("no-page", StatusCodes.Status404NotFound);

    public static Trouble NoReason { get; } = new("no-reason", StatusCodes.Status400BadRequest) { MayPass = true };

    public static Trouble Held { get; } = new("held", StatusCodes.Status503ServiceUnavailable) { MayPass = true };

    /// <summary>Whether the request may be retried.</summary>
    public bool MayPass { get; init; }

    /// <summary>Whether signing in with another token can resolve the error.</summary>
    public bool AsksForToken { get; init; }

    /// <summary>The value for the placeholder in the text.</summary>
    public object? Value { get; init; }

    /// <summary>The admin API's error detail, in English.</summary>
    public string? Detail { get; init; }

    /// <summary>The error for an action that conflicts with the account's current state.</summary>
    public static Trouble Conflict(string name) => new(name, StatusCodes.Status409Conflict);
}

/// <summary>Renders the admin API's problem responses (refusals and server errors) as HTML pages for desk requests.</summary>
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
