using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Silo.Security;
using OrleansPim.Silo.Security.Actions;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.Silo.Subscribers.Traffic;

namespace OrleansPim.Silo.AdminApi;

/// <summary>Lists the busiest subscribers, and suspends or resumes a device or subscriber.</summary>
internal static class TrafficEndpoints
{
    private static readonly TimeSpan LookupTimeout = TimeSpan.FromSeconds(3);

    public static void MapTraffic(this IEndpointRouteBuilder routes)
    {
        routes.MapGet("/top", GetTopAsync).Needs(OperatorRole.Support);
        routes.MapGet("/suspensions", (SuspensionStore store, CancellationToken stop) => store.ReadAsync(stop)).Needs(OperatorRole.Support);
        foreach (var pattern in (string[])["/subscribers/{id}/suspension", "/subscribers/{id}/devices/{device}/suspension"])
        {
            routes.MapPut(pattern, SuspendAsync).NeedsToAct(OperatorRole.Operator);
            routes.MapDelete(pattern, ResumeAsync).NeedsToAct(OperatorRole.Operator);
        }
    }

    private static async Task<TopReport> GetTopAsync(int? limit, IGrainFactory grains, CancellationToken cancellationToken)
    {
        if (limit is < 1 or > TopReport.MaximumLimit)
            throw new InvalidException(InvalidReason.Limit, $"The limit must be from 1 to {TopReport.MaximumLimit}.");
        var totals = await grains.GetGrain<ITrafficAdministrationGrain>(0).GetBusiestAsync(limit ?? TopReport.DefaultLimit, cancellationToken);
        return new TopReport(
            totals.Gateways, [.. totals.Devices.Select(one => new DeviceRequests(one.Subscriber.Value, one.Device.Value, one.Requests, one.Refused))]);
    }

    private static Task<IResult> SuspendAsync([AsParameters] Call call, PimClient client, TimeProvider time) =>
        call.Admin.RunAsync(call.Action("suspend", AccountOrderKinds.Suspend, AccountOrderKinds.SuspendDevice), [call.Id], async () =>
        {
            var (subscriber, device) = (SubscriberId.Parse(call.Id), call.Device);
            if (await FindAsync(client.Subscriber(subscriber), time, call.Http.RequestAborted) is { } info
                && device is not null && !info.Devices.Any(one => one.Id == device))
            {
                return TypedResults.Problem($"Subscriber {subscriber} has no device {device}.", statusCode: StatusCodes.Status404NotFound);
            }

            return await call.PublishAsync(await call.Store.AddAsync(subscriber, device, Caller.Of(call.Http).Name, call.Http.RequestAborted));
        });

    private static Task<IResult> ResumeAsync([AsParameters] Call call) => call.Admin.RunAsync(
        call.Action("end the suspension of", AccountOrderKinds.Resume, AccountOrderKinds.ResumeDevice) with { Approval = ApprovalRule.Never },
        [call.Id],
        async () => await call.PublishAsync(await call.Store.RemoveAsync(SubscriberId.Parse(call.Id), call.Device, call.Http.RequestAborted)));

    // The lookup only catches typing errors. A subscriber that is overloaded or on hold cannot answer, and must be suspended all the same.
    private static async Task<SubscriberInfo?> FindAsync(SubscriberClient subscriber, TimeProvider time, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(LookupTimeout, time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return await subscriber.GetInfoAsync(ReadConsistency.Bounded, stop.Token);
        }
        catch (Exception exception) when (exception is (PimException and not InvalidException) or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return null;
        }
    }

    private sealed record Call(string Id, HttpContext Http, AdminRequest Admin, SuspensionStore Store, IGrainFactory Grains)
    {
        public DeviceId? Device => Http.GetRouteValue("device") is string label ? SubscriberEndpoints.Device(label) : null;

        public ActionKind Action(string verb, string accountKind, string deviceKind) => Device is { } device
            ? AccountActions.Access($"{verb} the device {device}", deviceKind) with { Device = device.Value }
            : AccountActions.Access($"{verb} the account", accountKind);

        /// <summary>Makes the stored list available to this cluster's gateways.</summary>
        public async Task<IResult> PublishAsync(IReadOnlyList<SuspensionEntry> own)
        {
            await Grains.GetGrain<ITrafficAdministrationGrain>(0).ReloadAsync(Http.RequestAborted);
            return TypedResults.Ok(own);
        }
    }
}
