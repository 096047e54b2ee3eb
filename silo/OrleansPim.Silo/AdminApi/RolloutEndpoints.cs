using System.Globalization;
using OrleansPim.Client.Administration;
using OrleansPim.Silo.Rollouts;
using OrleansPim.Silo.Security.Actions;
using OrleansPim.Silo.Security.Roles;

namespace OrleansPim.Silo.AdminApi;

/// <summary>Starts, shows, advances and aborts the staged rollout of a cluster.</summary>
internal static class RolloutEndpoints
{
    public static void MapRollout(this IEndpointRouteBuilder routes)
    {
        routes.MapGet("/rollout", GetAsync).Needs(OperatorRole.Viewer);
        routes.MapPost("/rollout", StartAsync).NeedsToAct(OperatorRole.Operator);
        routes.MapPost("/rollout/advance", AdvanceAsync).NeedsToAct(OperatorRole.Operator);
        routes.MapPost("/rollout/abort", AbortAsync).NeedsToAct(OperatorRole.Operator);
    }

    private static Task<IResult> GetAsync(HttpContext http, CancellationToken cancellationToken) => RunAsync(http, _ => Task.CompletedTask, cancellationToken);

    private static Task<IResult> StartAsync(RolloutRequest request, HttpContext http, AdminRequest admin, CancellationToken cancellationToken)
    {
        request = RolloutControl.Check(request);
        var steps = string.Join(", ", request.Steps.Select(step => step.ToString(CultureInfo.InvariantCulture)));
        return admin.RunAsync(
            new ActionKind($"start the rollout of version {request.Version} in steps of {steps} %"),
            request.Subscribers,
            () => RunAsync(http, control => control.StartAsync(request, cancellationToken), cancellationToken));
    }

    private static Task<IResult> AdvanceAsync(bool? force, HttpContext http, AdminRequest admin, CancellationToken cancellationToken) => admin.RunAsync(
        new ActionKind(force == true ? "advance the rollout without evidence" : "advance the rollout"),
        () => RunAsync(http, control => control.AdvanceAsync(force == true, cancellationToken), cancellationToken));

    private static Task<IResult> AbortAsync(bool? forget, HttpContext http, AdminRequest admin, CancellationToken cancellationToken) => admin.RunAsync(
        new ActionKind(forget == true ? "delete the rollout" : "abort the rollout"),
        () => RunAsync(http, control => control.AbortAsync(forget == true, cancellationToken), cancellationToken));

    private static async Task<IResult> RunAsync(HttpContext http, Func<RolloutControl, Task> action, CancellationToken cancellationToken)
    {
        try
        {
            var control = http.RequestServices.GetService<RolloutControl>()
                ?? throw new RolloutRefusedException("A single node has no second version to compare with. Staged rollouts need a cluster.");
            await action(control);
            return TypedResults.Ok(await control.ReportAsync(cancellationToken));
        }
        catch (RolloutRefusedException refusal)
        {
            return TypedResults.Problem(refusal.Message, statusCode: StatusCodes.Status412PreconditionFailed);
        }
    }
}
