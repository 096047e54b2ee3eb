using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Errors;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Recovery;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Repair;
using OrleansPim.Silo.Regions;
using OrleansPim.Silo.Security.Actions;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.Silo.Subscribers;

namespace OrleansPim.Silo.AdminApi;

/// <summary>Lets operators list, and give up, the data that ledgers refer to but no region has.</summary>
internal static class MissingDataEndpoints
{
    private static readonly ActionKind GiveUp = new("give up the data that is missing after a full restore", AuditRule.LogAndNotify, ApprovalRule.Always);

    public static void MapMissingData(this IEndpointRouteBuilder routes)
    {
        routes.MapGet("/missing", async (string? after, MissingDataRound round, CancellationToken cancellationToken) =>
            TypedResults.Ok(await round.FindAsync(after, cancellationToken))).Needs(OperatorRole.Operator);
        routes.MapPost("/missing/give-up", GiveUpAsync).NeedsToAct(OperatorRole.Operator);
    }

    private static async Task<IResult> GiveUpAsync(
        GiveUpRequest request, MissingDataRound round, RegionSet regions, RegionRecoverer recoverer, RegionScrubber scrubber, TimeProvider time,
        AdminRequest admin, CancellationToken cancellationToken)
    {
        var recoveries = regions.Recoveries;
        if (RecoveryReporter.ProgressOf(recoveries, time.GetUtcNow()) is { IsStopped: false, ReportedAt: not null })
        {
            return TypedResults.Problem(
                $"A restore process has reported within the last {RecoveryReporter.LongestSilence.TotalMinutes:0} minutes, and may still bring the data "
                + "back. Wait for its end. If it has stopped, try again after that time.",
                statusCode: StatusCodes.Status412PreconditionFailed);
        }

        // JSON can set the list to null.
        var ids = request.Subscribers ?? [];
        var kind = recoveries.Restore is { Cause: RecoveryCause.Restored }
            ? GiveUp with { Description = $"{GiveUp.Description}, and all subscribers that are not restored yet" }
            : GiveUp;
        return await admin.RunAsync(kind, ids, async () =>
        {
            await round.GiveUpAsync(ids, cancellationToken);
            scrubber.GiveUp(ids.Select(id => new LedgerId(id)));
            try
            {
                if (!request.EndsRestore || recoveries.Restore is not { } restore)
                    return TypedResults.NoContent();
                if (!await recoverer.EndRestoreAsync(restore.Id, recoveries.Latest?.Id, cancellationToken))
                    throw new UnavailableException("A recovery has just begun, so more data may be missing. Run the same command again.");
                round.ReleaseFolder();
                return TypedResults.NoContent();
            }
            catch (ReplicationException exception)
            {
                throw new UnavailableException($"It is unknown whether the restore has ended. Try again. {exception.Message}");
            }
        });
    }
}
