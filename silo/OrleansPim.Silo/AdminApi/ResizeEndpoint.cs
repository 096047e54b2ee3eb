using OrleansPim.Contracts.Errors;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Repair.Resizing;
using OrleansPim.Silo.Processes;
using OrleansPim.Silo.Security.Actions;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.StatusPage;

namespace OrleansPim.Silo.AdminApi;

/// <summary>Changes the number of regions, for operators.</summary>
internal static class ResizeEndpoint
{
    public static void MapResize(this IEndpointRouteBuilder routes) => routes.MapPost("/resize", ResizeAsync).NeedsToAct(OperatorRole.Operator);

    private static Task<IResult> ResizeAsync(
        string to, RegionResizer resizer, RegionSupervisor supervisor, StatusReader reporter, IGrainFactory grains, NodeSettings settings,
        TimeProvider time, AdminRequest admin, CancellationToken cancellationToken) =>
        admin.RunAsync(new ActionKind($"change the regions to {to}", Approval: ApprovalRule.Always), async () =>
        {
            var names = to.Split(',');
            var refusal = names.All(RegionName.IsValid) ? null : "Name the regions as the settings do, separated by commas.";
            if (supervisor.Configuration is { Resize: null } && supervisor.Statuses.Count == RegionResize.Stores)
            {
                var check = new ResizeCheck(grains.GetGrain<IProcessListGrain>(0), settings.Node.Role, time);
                refusal ??= await check.FindObstacleAsync(cancellationToken);
            }

            try
            {
                refusal ??= await resizer.OrderAsync([.. names.Select(name => new RegionName(name))], cancellationToken);
            }
            catch (ReplicationException exception)
            {
                throw new UnavailableException($"It is unknown whether the change of the regions has started. Run the command again. {exception.Message}");
            }

            return refusal is null
                ? (IResult)TypedResults.Ok(reporter.Report())
                : TypedResults.Problem(refusal, statusCode: StatusCodes.Status412PreconditionFailed);
        });
}
