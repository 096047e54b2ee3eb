using OrleansPim.Client.Administration;
using OrleansPim.Replication.Seals;
using OrleansPim.Silo.Processes;
using OrleansPim.Silo.Security.Actions;
using OrleansPim.Silo.Security.Roles;

namespace OrleansPim.Silo.AdminApi.Debugging;

/// <summary>Collects debug bundles and changes log levels. A process that is not ready serves these routes too.</summary>
internal static class DebugEndpoints
{
    public static void AddDebugging(this IServiceCollection services) =>
        services.AddSingleton<KnownProcesses>().AddSingleton<BundleFiles>().AddSingleton<DebugAgent>().AddSingleton<DebugRelay>();

    public static void MapDebugging(this IEndpointRouteBuilder routes)
    {
        var debug = routes.MapGroup("/debug").WithMetadata(AnsweredBeforeStart.Mark);
        debug.MapPost("/bundle", ([AsParameters] Call call) => call.RunAsync(new DebugRequest(DebugOperation.Collect), "collect a debug bundle of"))
            .NeedsToAct(OperatorRole.Operator);
        debug.MapGet("/log-level", ([AsParameters] Call call) => call.RunAsync(new DebugRequest(DebugOperation.GetLogLevel), action: null))
            .Needs(OperatorRole.Viewer);
        debug.MapPut("/log-level", SetLevelAsync).NeedsToAct(OperatorRole.Operator);
        debug.MapDelete("/log-level", ([AsParameters] Call call) => call.RunAsync(new DebugRequest(DebugOperation.ResetLogLevel), "reset the log levels of"))
            .NeedsToAct(OperatorRole.Operator);
    }

    /// <summary>Maps the route on which the vault process takes the requests that silos pass on.</summary>
    public static void MapDebugTickets(this IEndpointRouteBuilder root, IServiceProvider node) => root.MapPost(DebugTicket.Route, async (HttpRequest http) =>
    {
        var (keys, now) = (node.GetRequiredService<RecordSeals>().Keys.Verifying, node.GetRequiredService<TimeProvider>().GetUtcNow());
        return DebugTicket.Verify($"{http.Headers[DebugTicket.Header]}", keys, now) is { } request
            ? Results.Json(await node.GetRequiredService<DebugAgent>().RunAsync(request, http.HttpContext.RequestAborted), BundleFiles.Json)
            : Results.Problem("Only a silo of this deployment may use this route.", statusCode: StatusCodes.Status403Forbidden);
    });

    private static Task<IResult> SetLevelAsync([AsParameters] Call call, string? level, string? category, int? minutes)
    {
        var request = new DebugRequest(
            DebugOperation.SetLogLevel, level ?? "", category ?? LogLevelOverride.DefaultCategory, minutes ?? LogLevelOverride.DefaultMinutes).Checked();
        return call.RunAsync(request, $"set the log level of {request.Category} to {request.Level} for {request.Minutes} minutes in");
    }

    private sealed record Call(string? Process, HttpContext Http, AdminRequest Admin, DebugRelay Relay)
    {
        public async Task<IResult> RunAsync(DebugRequest request, string? action)
        {
            var all = await Relay.ListAsync(Http.RequestAborted);
            var targets = all.Where(target => Process is null || target.Known.Name == Process).ToList();
            if (targets.Count == 0)
            {
                var names = string.Join(", ", all.Take(ProcessDiagnostics.MaximumProcesses).Select(target => target.Known.Name));
                return TypedResults.Problem($"No process has this name. Known processes: {names}.", statusCode: StatusCodes.Status404NotFound);
            }

            IResult Ask() => TypedResults.Json(Relay.AskAsync(targets, request, Http.RequestAborted), BundleFiles.Json);
            return action is null ? Ask() : await Admin.RunAsync(new ActionKind($"{action} {Process ?? "all processes"}"), Ask);
        }
    }
}
