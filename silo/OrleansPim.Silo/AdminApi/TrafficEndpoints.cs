using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Silo.Security.Actions;
using OrleansPim.Silo.Security.Audit;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.Silo.Subscribers.Accounts;
using OrleansPim.Silo.Subscribers.Traffic;

namespace OrleansPim.Silo.AdminApi;

/// <summary>Lists the busiest subscribers, and suspends or resumes a device or subscriber.</summary>
internal static class TrafficEndpoints
{
    public static void MapTraffic(this IEndpointRouteBuilder routes)
    {
        routes.MapGet("/top", GetTopAsync).Needs(OperatorRole.Support);
        routes.MapGet("/suspensions", (string? after, SuspensionList list, CancellationToken stop) => list.ReadAsync(after, stop)).Needs(OperatorRole.Support);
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

    // The account is read to catch typing errors, and for an undo. One that is overloaded or on hold cannot answer, and must be suspended all the same.
    private static async Task<IResult> SuspendAsync([AsParameters] Call call)
    {
        var (before, by, stop) = (await call.FindAsync(), Caller.Of(call.Http), call.Http.RequestAborted);
        var kind = call.Device is { } label
            ? AccountActions.Access($"suspend the device {label}", AccountOrderKinds.SuspendDevice) with { Device = label.Value }
            : AccountActions.Suspend with { Before = before is null ? null : AccountSnapshot.Of(before) };
        return await call.Admin.RunAsync(kind, [call.Id], async () =>
        {
            var (id, device) = (SubscriberId.Parse(call.Id), call.Device);
            if ((before ?? await call.Control.TryReadAsync(id, stop)) is { } info && device is not null && !info.Devices.Any(own => own.Id == device))
                return TypedResults.Problem($"Subscriber {id} has no device {device}.", statusCode: StatusCodes.Status404NotFound);
            await (device is { } one ? call.Control.SetDeviceAsync(id, one, by.Name, stop) : call.Control.SuspendAsync(id, by, stop));
            return await call.AnswerAsync(id);
        });
    }

    private static async Task<IResult> ResumeAsync([AsParameters] Call call)
    {
        var kind = call.Device is { } label
            ? new ActionKind($"end the suspension of the device {label}", AuditRule.LogAndNotify)
            {
                Category = AccountOrderKinds.ResumeDevice,
                Device = label.Value,
            }
            : AccountActions.Resume with { Before = await call.FindAsync() is { } before ? AccountSnapshot.Of(before) : null };
        return await call.Admin.RunAsync(kind, [call.Id], async () =>
        {
            var (id, stop) = (SubscriberId.Parse(call.Id), call.Http.RequestAborted);
            await (call.Device is { } device ? call.Control.SetDeviceAsync(id, device, by: null, stop) : call.Control.ResumeAsync(id, false, stop));
            return await call.AnswerAsync(id);
        });
    }

    private sealed record Call(string Id, HttpContext Http, AdminRequest Admin, AccountControl Control, SuspensionList List)
    {
        public DeviceId? Device => Http.GetRouteValue("device") is string label ? SubscriberEndpoints.Device(label) : null;

        /// <summary>Returns the account; <see langword="null"/> if it is unknown or cannot be read now.</summary>
        public async Task<SubscriberInfo?> FindAsync()
        {
            try
            {
                return await Control.TryReadAsync(SubscriberId.Parse(Id), Http.RequestAborted);
            }
            catch (InvalidException exception) when (exception.Reason is InvalidReason.UnknownSubscriber or InvalidReason.SubscriberId)
            {
                return null;
            }
        }

        public async Task<IResult> AnswerAsync(SubscriberId id) => TypedResults.Ok(await List.ReadOwnAsync(id, await FindAsync(), Http.RequestAborted));
    }
}
