using System.Globalization;
using Microsoft.AspNetCore.Http.HttpResults;
using Orleans.Core.Internal;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Replication.Regions;
using OrleansPim.Silo.Faults;
using OrleansPim.Silo.Faults.Drills;
using OrleansPim.Silo.Security.Actions;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.Stores.Faults;

namespace OrleansPim.Silo.AdminApi;

/// <summary>Lets an operator break regions on purpose, where that was allowed at start.</summary>
internal static class FaultEndpoints
{
    public static void MapFaults(this IEndpointRouteBuilder routes)
    {
        routes.MapGet("/faults", (FaultInjector injector, ClockFault clock, PartitionFault partition, DrillNotice notice) => TypedResults.Ok(
            new FaultsReport(injector.IsAllowed, [.. injector.Faults.Select(fault => Report(injector, fault))])
            {
                ClockOffsetSeconds = clock.Offset.TotalSeconds,
                IsPartitioned = partition.IsActive,
                Drill = notice.Name,
            })).Needs(OperatorRole.Viewer);
        routes.MapPost("/faults/{region}", InjectAsync).NeedsToAct(OperatorRole.Operator);
        routes.MapDelete("/faults/{region}", HealAsync).NeedsToAct(OperatorRole.Operator);
        routes.MapPost("/faults/release/{id}", DamageAsync).NeedsToAct(OperatorRole.Operator);
        routes.MapPost("/faults/deactivation/{id}", DeactivateAsync).NeedsToAct(OperatorRole.Operator);
        routes.MapPut("/clock", ShiftClockAsync).NeedsToAct(OperatorRole.Operator);
        routes.MapDelete("/clock", HealClockAsync).NeedsToAct(OperatorRole.Operator);
        routes.MapPut("/partition", PartitionAsync).NeedsToAct(OperatorRole.Operator);
        routes.MapDelete("/partition", HealPartitionAsync).NeedsToAct(OperatorRole.Operator);
        routes.MapPut("/drill", BeginDrillAsync).NeedsToAct(OperatorRole.Operator);
        routes.MapDelete("/drill/{name}", EndDrillAsync).NeedsToAct(OperatorRole.Operator);
    }

    private static Task<IResult> DamageAsync(
        string id, string release, FaultInjector injector, IGrainFactory grains, AdminRequest admin, CancellationToken cancellationToken) =>
        admin.RunAsync(new ActionKind("damage a drill's subscriber"), [id], async () => injector.IsAllowed
            ? TypedResults.Ok(new DamageReport(
                id, release, await grains.GetGrain<IBadReleaseGrain>(SubscriberId.Parse(id).Value).DamageAsync(release, cancellationToken)))
            : NotAllowed());

    private static Task<IResult> DeactivateAsync(string id, FaultInjector injector, IGrainFactory grains, AdminRequest admin) =>
        admin.RunAsync(new ActionKind("deactivate a drill's subscriber"), [id], async () =>
        {
            if (!injector.IsAllowed)
                return NotAllowed();

            // A real subscriber's activation may hold the only evidence of a rollback (rule L2).
            if (!id.StartsWith(BadReleaseGrain.DrillPrefix, StringComparison.Ordinal))
                throw new InvalidException(InvalidReason.Limit, $"Only subscribers whose id starts with '{BadReleaseGrain.DrillPrefix}' can be deactivated.");
            await grains.GetGrain<ISubscriberGrain>(SubscriberId.Parse(id).Value).AsReference<IGrainManagementExtension>().DeactivateOnIdle();
            return TypedResults.NoContent();
        });

    private static Task<IResult> ShiftClockAsync(ClockRequest request, ClockFault clock, AdminRequest admin) =>
        admin.RunAsync(new ActionKind("set the clock wrong"), () =>
        {
            if (!clock.IsAllowed)
                return NotAllowed();
            clock.Inject(Seconds(request.OffsetSeconds), TimeSpan.FromSeconds(request.DurationSeconds));
            return TypedResults.NoContent();
        });

    private static Task<IResult> HealClockAsync(ClockFault clock, AdminRequest admin) =>
        admin.RunAsync(new ActionKind("set the clock right"), () =>
        {
            if (!clock.IsAllowed)
                return NotAllowed();
            clock.Heal();
            return TypedResults.NoContent();
        });

    private static Task<IResult> PartitionAsync(string? seconds, FaultInjector injector, PartitionFault partition, AdminRequest admin) =>
        admin.RunAsync(new ActionKind("cut this silo off from the other silos"), () =>
        {
            if (!injector.IsAllowed)
                return NotAllowed();
            if (!int.TryParse(seconds, CultureInfo.InvariantCulture, out var duration))
                throw new InvalidException(InvalidReason.Argument, "The parameter 'seconds' must be a whole number, as in /admin/partition?seconds=3.");
            partition.Inject(TimeSpan.FromSeconds(duration));
            return TypedResults.NoContent();
        });

    private static Task<IResult> HealPartitionAsync(FaultInjector injector, PartitionFault partition, AdminRequest admin) =>
        admin.RunAsync(new ActionKind("reconnect this silo to the other silos"), () =>
        {
            if (!injector.IsAllowed)
                return NotAllowed();
            partition.Heal();
            return TypedResults.NoContent();
        });

    private static Task<IResult> BeginDrillAsync(DrillAnnouncement drill, FaultInjector injector, DrillNotice notice, AdminRequest admin) =>
        admin.RunAsync(new ActionKind("begin a drill"), () =>
        {
            if (!injector.IsAllowed)
                return NotAllowed();
            try
            {
                notice.Begin(drill.Name, TimeSpan.FromSeconds(drill.Seconds));
                return TypedResults.NoContent();
            }
            catch (ConflictException exception)
            {
                return TypedResults.Problem(exception.Message, statusCode: StatusCodes.Status409Conflict);
            }
        });

    private static Task<IResult> EndDrillAsync(string name, FaultInjector injector, DrillNotice notice, AdminRequest admin) =>
        admin.RunAsync(new ActionKind($"end the drill {name}"), () =>
        {
            if (!injector.IsAllowed)
                return NotAllowed();
            notice.End(name);
            return TypedResults.NoContent();
        });

    private static TimeSpan Seconds(double value) => Math.Abs(value) <= ClockFault.MaximumOffset.TotalSeconds
        ? TimeSpan.FromSeconds(value)
        : throw new InvalidException(InvalidReason.Limit, $"The clock offset must be at most {ClockFault.MaximumOffset.TotalSeconds:0} seconds.");

    private static Task<IResult> InjectAsync(
        string region, FaultRequest request, FaultInjector injector, AdminRequest admin, CancellationToken cancellationToken) =>
        admin.RunAsync(new ActionKind($"break region {region} on purpose"), async () =>
        {
            if (!injector.IsAllowed)
                return NotAllowed();
            if (Find(region, injector) is not { } name)
                return UnknownRegion(region);
            var fault = Read(request);
            try
            {
                var injected = await injector.InjectAsync(name, fault, TimeSpan.FromSeconds(request.DurationSeconds), cancellationToken);
                return TypedResults.Created("/admin/faults", Report(injector, injected));
            }
            catch (ConflictException exception)
            {
                return TypedResults.Problem(exception.Message, statusCode: StatusCodes.Status409Conflict);
            }
        });

    private static Task<IResult> HealAsync(string region, FaultInjector injector, AdminRequest admin) =>
        admin.RunAsync(new ActionKind($"heal region {region}"), () =>
        {
            if (!injector.IsAllowed)
                return NotAllowed();
            if (Find(region, injector) is not { } name)
                return UnknownRegion(region);
            injector.Heal(name);
            return TypedResults.NoContent();
        });

    private static Fault Read(FaultRequest request)
    {
        if (InjectedFault.KindOf(request.Kind) is not { } kind)
        {
            var kinds = string.Join(", ", Enum.GetValues<FaultKind>().Select(InjectedFault.NameOf));
            throw new InvalidException(InvalidReason.Limit, $"Unknown fault '{request.Kind}'. Valid faults: {kinds}.");
        }

        if (request.DurationSeconds < 1 || request.DurationSeconds > FaultInjector.MaximumDuration.TotalSeconds)
            throw new InvalidException(InvalidReason.Limit, $"A fault must last 1 to {FaultInjector.MaximumDuration.TotalSeconds:0} seconds.");
        var fault = new Fault(
            kind,
            TimeSpan.FromMilliseconds(request.LatencyMilliseconds ?? 0),
            request.Blobs ?? 0,
            TimeSpan.FromSeconds(request.AgeSeconds ?? 0));
        return fault.Mistake() is { } mistake ? throw new InvalidException(InvalidReason.Limit, mistake) : fault;
    }

    private static RegionName? Find(string region, FaultInjector injector) =>
        RegionName.IsValid(region) && injector.Knows(new RegionName(region)) ? new RegionName(region) : null;

    private static FaultReport Report(FaultInjector injector, InjectedFault fault)
    {
        var store = injector.StoreOf(fault.Region);
        return new FaultReport(fault.Region.Value, fault.Kind, fault.StartedAt, fault.EndsAt, store.DamagedBlobs, store.RemainingBlobs);
    }

    private static ProblemHttpResult NotAllowed() => TypedResults.Problem(
        "Fault injection is disabled on this node. To enable it, start the node with Pim:Faults:Allowed=true.",
        statusCode: StatusCodes.Status403Forbidden);

    private static ProblemHttpResult UnknownRegion(string region) =>
        TypedResults.Problem($"There is no region '{region}'.", statusCode: StatusCodes.Status404NotFound);
}
