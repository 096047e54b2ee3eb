using Microsoft.AspNetCore.Http.HttpResults;
using OrleansPim.Client.Administration;
using OrleansPim.Clustering.Membership;
using OrleansPim.Contracts.Errors;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Stores;
using OrleansPim.Silo.Monitoring;
using OrleansPim.Silo.Monitoring.Health;
using OrleansPim.Silo.Security.Actions;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.Silo.StatusPage;

namespace OrleansPim.Silo.AdminApi;

/// <summary>Admin routes that report on regions and repair them.</summary>
internal static class RegionEndpoints
{
    /// <summary>Maps the route that returns the state of the regions and the rest of the status page.</summary>
    public static void MapRegions(this IEndpointRouteBuilder routes) => routes
        .MapGet("/regions", static (StatusReader reader) => TypedResults.Ok(reader.Report()))
        .WithMetadata(AnsweredBeforeStart.Mark).Needs(OperatorRole.Viewer);

    /// <summary>Maps the repair routes. Only processes that host ledgers have them.</summary>
    public static void MapRepair(this IEndpointRouteBuilder routes)
    {
        routes.MapPost("/regions/{name}/quarantine", QuarantineAsync).WithMetadata(AnsweredBeforeStart.Mark).NeedsToAct(OperatorRole.Operator);
        routes.MapPost("/regions/{name}/rebuild", RebuildAsync).NeedsToAct(OperatorRole.Operator);
        routes.MapPost("/regions/{name}/admit", AdmitAsync).NeedsToAct(OperatorRole.Operator);
        routes.MapPost("/seals", SealAsync).NeedsToAct(OperatorRole.Operator);
        routes.MapPost("/regions/{name}/replacement", ReplaceAsync).NeedsToAct(OperatorRole.Operator);
        routes.MapDelete("/regions/{name}/replacement", GiveUpReplacementAsync).NeedsToAct(OperatorRole.Operator);
        routes.MapResize();
        routes.MapCompaction();
        routes.MapGet("/scrub", (RegionScrubber scrubber, RegionReporter reporter) => TypedResults.Ok(Report(scrubber.Progress, reporter)))
            .Needs(OperatorRole.Viewer);
        routes.MapPost("/scrub", ScrubAsync).NeedsToAct(OperatorRole.Operator);
    }

    private static Task<IResult> QuarantineAsync(
        string name,
        RegionSet regions,
        RegionSupervisor supervisor,
        StatusReader reporter,
        Readiness readiness,
        AdminRequest admin,
        CancellationToken cancellationToken)
    {
        // While this region keeps all subscribers on hold, nothing has a vote. So no approval can be stored, and a silo cannot finish its start.
        var endsHold = Find(regions, name) is { } held && supervisor.CausesKeyHold(held.Name);
        if (!endsHold && !readiness.IsStarted)
            throw new UnavailableException(ProblemFilter.NotStarted);
        var approval = endsHold ? ApprovalRule.Never : ApprovalRule.Always;
        return admin.RunAsync(new ActionKind($"take the vote of region {name} away", Approval: approval), async () =>
        {
            if (Find(regions, name) is not { } region)
                return Unknown(name);
            try
            {
                return Answer(await supervisor.QuarantineAsync(region.Name, cancellationToken), reporter);
            }
            catch (Exception exception) when (exception is ReplicationException or RegionUnavailableException)
            {
                throw new UnavailableException(
                    $"It is unknown whether region {name} still has its vote. Run the command again. {exception.Message}");
            }
        });
    }

    private static Task<IResult> RebuildAsync(
        string name, bool? admit, RegionSet regions, RegionSupervisor supervisor, StatusReader reporter, AdminRequest admin) =>
        admin.RunAsync(new ActionKind($"rebuild region {name}"), () => Find(regions, name) is { } region
            ? Answer(supervisor.OrderRebuild(region.Name, admit ?? true), reporter)
            : Unknown(name));

    private static Task<IResult> AdmitAsync(string name, RegionSet regions, RegionSupervisor supervisor, StatusReader reporter, AdminRequest admin) =>
        admin.RunAsync(new ActionKind($"give region {name} its vote"), () => Find(regions, name) is { } region
            ? Answer(supervisor.OrderAdmission(region.Name), reporter)
            : Unknown(name));

    private static Task<IResult> SealAsync(
        RegionSealer sealer, OlderSilos olderSilos, StatusReader reporter, AdminRequest admin, CancellationToken cancellationToken) =>
        admin.RunAsync(new ActionKind("seal all records"), async () =>
        {
            try
            {
                return Answer(sealer.Order(await olderSilos.FindAsync(cancellationToken)), reporter);
            }
            catch (Exception exception) when (exception is ReplicationException or RegionUnavailableException)
            {
                throw new UnavailableException($"Nothing was started, because the check for running silos of an older version failed: {exception.Message}");
            }
        });

    private static Task<IResult> ReplaceAsync(
        string name, string by, RegionReplacer replacer, StatusReader reporter, AdminRequest admin, CancellationToken cancellationToken) =>
        admin.RunAsync(new ActionKind($"replace region {name} by {by}", Approval: ApprovalRule.Always), async () =>
            ChangeOf(name, by) is { } change
                ? Answer(await replacer.OrderAsync(change, cancellationToken), reporter)
                : Unknown($"{name} or {by}"));

    private static Task<IResult> GiveUpReplacementAsync(
        string name, string by, RegionReplacer replacer, StatusReader reporter, AdminRequest admin, CancellationToken cancellationToken) =>
        admin.RunAsync(new ActionKind($"give up the replacement of region {name} by {by}"), async () =>
        {
            if (ChangeOf(name, by) is not { } change)
                return Unknown($"{name} or {by}");
            try
            {
                return Answer(await replacer.GiveUpAsync(change, cancellationToken), reporter);
            }
            catch (ReplicationException exception)
            {
                throw new UnavailableException($"The replacement of region {name} by {by} was not canceled: {exception.Message}");
            }
        });

    private static RegionChange? ChangeOf(string old, string by) =>
        RegionName.IsValid(old) && RegionName.IsValid(by) ? new RegionChange(new RegionName(old), new RegionName(by)) : null;

    private static Task<IResult> ScrubAsync(RegionScrubber scrubber, RegionReporter reporter, AdminRequest admin) =>
        admin.RunAsync(new ActionKind("compare all regions"), () =>
        {
            scrubber.Request();
            return TypedResults.Ok(Report(scrubber.Progress, reporter));
        });

    private static Results<Ok<RegionsReport>, ProblemHttpResult> Answer(string? refusal, StatusReader reporter) => refusal is null
        ? TypedResults.Ok(reporter.Report())
        : TypedResults.Problem(refusal, statusCode: StatusCodes.Status412PreconditionFailed);

    private static ProblemHttpResult Unknown(string name) =>
        TypedResults.Problem($"There is no region named {name}.", statusCode: StatusCodes.Status404NotFound);

    private static Region? Find(RegionSet regions, string name) =>
        regions.Regions.FirstOrDefault(region => string.Equals(region.Name.Value, name, StringComparison.Ordinal));

    private static ScrubReport Report(ScrubProgress progress, RegionReporter reporter) => new(
        progress.Stage.ToString().ToLowerInvariant(),
        progress.Done,
        reporter.CountReplicas(progress),
        progress.Completed,
        progress.Damaged,
        progress.Failed,
        progress.Elapsed.TotalSeconds)
    {
        Sick = reporter.FindSick(),
        Incomplete = progress.Incomplete,
        Compared = progress.Compared,
    };
}
