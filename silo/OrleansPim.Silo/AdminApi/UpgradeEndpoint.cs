using OrleansPim.Contracts.Errors;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Stores;
using OrleansPim.Silo.Cluster;
using OrleansPim.Silo.Security.Actions;
using OrleansPim.Silo.Security.Roles;

namespace OrleansPim.Silo.AdminApi;

/// <summary>Lets operators finalize an upgrade.</summary>
internal static class UpgradeEndpoint
{
    public static void MapUpgrade(this IEndpointRouteBuilder routes) =>
        routes.MapPost("/upgrade/finalization", FinalizeAsync).NeedsToAct(OperatorRole.Operator);

    private static Task<IResult> FinalizeAsync(UpgradeWatch upgrade, AdminRequest admin, CancellationToken cancellationToken) =>
        admin.RunAsync(new ActionKind("finalize the upgrade"), async () =>
        {
            try
            {
                var report = await upgrade.FinalizeAsync(cancellationToken);
                return report.Finalized
                    ? TypedResults.Ok(report)
                    : TypedResults.Problem(report.Describe(), statusCode: StatusCodes.Status412PreconditionFailed);
            }
            catch (Exception exception) when (exception is ReplicationException or RegionUnavailableException)
            {
                throw new UnavailableException($"It is unknown whether the upgrade was finalized. Run the command again. {exception.Message}");
            }
        });
}
