using OrleansPim.Silo.Security.Actions;

namespace OrleansPim.Silo.AdminApi;

/// <summary>A request to the admin API that changes state. A handler takes it as a parameter, names its action, and passes its work.</summary>
internal sealed class AdminRequest(HttpContext http, AdminActions actions)
{
    /// <summary>Called by ASP.NET Core to bind the parameter.</summary>
    public static ValueTask<AdminRequest?> BindAsync(HttpContext http) => new(new AdminRequest(http, http.RequestServices.GetRequiredService<AdminActions>()));

    /// <summary>Runs an action that names no subscriber.</summary>
    public Task<IResult> RunAsync(ActionKind kind, Func<Task<IResult>> work) => RunAsync(kind, [], work);

    /// <summary>Runs an action that names no subscriber, and whose work does not wait.</summary>
    public Task<IResult> RunAsync(ActionKind kind, Func<IResult> work) => RunAsync(kind, [], () => Task.FromResult(work()));

    /// <summary>Runs an action for these subscribers.</summary>
    public Task<IResult> RunAsync(ActionKind kind, IReadOnlyList<string> subscribers, Func<Task<IResult>> work) =>
        RunAsync(kind, subscribers, isDryRun: false, work);

    /// <summary>Runs an action for these subscribers. In a dry run, the work must change nothing.</summary>
    public Task<IResult> RunAsync(ActionKind kind, IReadOnlyList<string> subscribers, bool isDryRun, Func<Task<IResult>> work)
    {
        var reason = Uri.UnescapeDataString(http.Request.Headers[AdminAction.ReasonHeader].ToString()).Trim();
        return actions.RunAsync(AdminAction.Of(http, kind, subscribers, reason) with { IsDryRun = isDryRun }, work, http.RequestAborted);
    }
}
