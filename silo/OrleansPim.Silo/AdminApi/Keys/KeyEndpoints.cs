using OrleansPim.Contracts.Errors;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Repair.Encryption;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Stores;
using OrleansPim.Silo.Security.Actions;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.Silo.Vault;

namespace OrleansPim.Silo.AdminApi.Keys;

/// <summary>Lets operators rotate the integrity key.</summary>
internal static class KeyEndpoints
{
    /// <summary>Maps the routes of a process that holds ledgers.</summary>
    public static void MapKeys(this IEndpointRouteBuilder routes, IServiceProvider node)
    {
        routes.MapGet("/keys", () => TypedResults.Ok(node.GetRequiredService<KeyRotation>().Report())).Needs(OperatorRole.Viewer);
        routes.MapPost(
                "/keys/rotation",
                (bool? rewritePhotos, AdminRequest admin, CancellationToken stop) =>
                    RotateAsync(node.GetRequiredService<KeyRotation>(), rewritePhotos == true, admin, stop))
            .NeedsToAct(OperatorRole.Operator);
    }

    /// <summary>Maps the route on which the vault process tells the silos the id of its first key.</summary>
    public static void MapFirstKey(this IEndpointRouteBuilder root, IServiceProvider node) => root.MapGet(
        KeyHolders.VaultRoute,
        () => node.GetRequiredService<VaultKeeper>().State is { CompleteAt: null, IncompleteRuns: 0 }
            ? KeyHolders.NoBackup
            : node.GetRequiredService<RecordSeals>().Keys.FirstId);

    private static Task<IResult> RotateAsync(KeyRotation rotation, bool rewritesPhotos, AdminRequest admin, CancellationToken cancellationToken) =>
        admin.RunAsync(new ActionKind(rewritesPhotos ? "rotate the integrity key and rewrite all photos" : "rotate the integrity key"), async () =>
        {
            try
            {
                return await rotation.OrderAsync(rewritesPhotos, cancellationToken) is { } refusal
                    ? TypedResults.Problem(refusal, statusCode: StatusCodes.Status412PreconditionFailed)
                    : (IResult)TypedResults.Ok(rotation.Report());
            }
            catch (Exception exception) when (exception is ReplicationException or RegionUnavailableException)
            {
                throw new UnavailableException($"The keys of the other silos could not be checked: {exception.Message} {RotationCheck.Again}");
            }
        });
}
