using Microsoft.AspNetCore.Http.HttpResults;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Errors;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Recovery;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Repair;
using OrleansPim.Silo.Regions;
using OrleansPim.Silo.Security.Audit;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.Silo.Subscribers;

namespace OrleansPim.Silo.AdminApi;

/// <summary>The recovery of the whole deployment, for operators.</summary>
internal static class RecoveryEndpoints
{
    public static void MapRecovery(this IEndpointRouteBuilder routes)
    {
        routes.MapGet("/recovery", async (RecoveryReporter reporter, CancellationToken cancellationToken) =>
            TypedResults.Ok(await reporter.ReportAsync(cancellationToken))).WithMetadata(AnsweredBeforeStart.Mark).Needs(OperatorRole.Viewer);
        routes.MapPost("/recovery", BeginAsync).WithMetadata(AnsweredBeforeStart.Mark).Needs(OperatorRole.Operator, new OrderText("hold everybody and recover") { IsGrave = HoldsServed });
        routes.MapDelete("/recovery/{recovery:guid}", EndAsync).Needs(OperatorRole.Operator, new OrderText("end the recovery"));
        routes.MapPost("/recovery/subscribers", async (RecoveryRequest request, RecoveryRound round, CancellationToken cancellationToken) =>
            TypedResults.Ok(await round.RunAsync(request, cancellationToken)))
            .Needs(OperatorRole.Operator, new OrderText("release the held and accept their losses")
            {
                ForEverybody = "release everybody who is held and accept all losses",
                IsTold = true,
                IsGrave = OrderText.Always,
            });
    }

    // Where no quorum votes nobody is served, and nobody could approve it; where everybody is held already, it does nothing.
    private static bool HoldsServed(HandlerArguments arguments) =>
        arguments.Http.RequestServices is var node && node.GetRequiredService<RegionSupervisor>().HasQuorum && node.GetRequiredService<RegionSet>().Recovery is null;

    private static async Task<Results<Ok<RecoveryReport>, ProblemHttpResult>> BeginAsync(
        RegionRecoverer recoverer, RecoveryReporter reporter, CancellationToken cancellationToken)
    {
        try
        {
            return await recoverer.BeginAsync(RecoveryCause.Declared, cancellationToken) is { } refusal
                ? TypedResults.Problem(refusal, statusCode: StatusCodes.Status412PreconditionFailed)
                : TypedResults.Ok(await reporter.ReportAsync(cancellationToken));
        }
        catch (ReplicationException exception)
        {
            throw new UnavailableException($"Whether the recovery has begun cannot be told; ask again. {exception.Message}");
        }
    }

    private static async Task<Results<Ok<RecoveryReport>, ProblemHttpResult>> EndAsync(
        Guid recovery, RegionSet regions, RegionRecoverer recoverer, RecoveryRound round, RecoveryReporter reporter, CancellationToken cancellationToken)
    {
        // One that somebody declared while the regions voted may have been a mistake: without it everybody is served as before.
        if (regions.Recovery is { Cause: not RecoveryCause.Declared } current && current.Id == recovery && await round.FindHeldAsync(recovery, cancellationToken) is { } held)
        {
            return TypedResults.Problem(
                $"The recovery goes on: {held} Phones would be told lists that lack changes. See who may lack what with pim recover; pim recover --all serves everybody from what is left, and ends it.",
                statusCode: StatusCodes.Status412PreconditionFailed);
        }

        try
        {
            await recoverer.EndAsync(recovery, cancellationToken);
            reporter.End();
            return TypedResults.Ok(await reporter.ReportAsync(cancellationToken));
        }
        catch (ReplicationException exception)
        {
            throw new UnavailableException($"Whether the recovery has ended cannot be told; ask again. {exception.Message}");
        }
    }
}
