using System.Text.Json;
using Microsoft.AspNetCore.Http.HttpResults;
using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Collections;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Grains.State;
using OrleansPim.Silo.Security.Actions;
using OrleansPim.Silo.Security.Audit;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.Silo.Subscribers;
using OrleansPim.Silo.Subscribers.Accounts;

namespace OrleansPim.Silo.AdminApi;

/// <summary>Subscribers and their devices, for operators.</summary>
internal static class SubscriberEndpoints
{
    /// <summary>The default label of the first device.</summary>
    public const string DefaultDevice = "phone";

    public static void MapSubscribers(this IEndpointRouteBuilder routes)
    {
        routes.MapGet("/subscribers", ListAsync).Needs(OperatorRole.Support);
        routes.MapGet("/subscribers/{id}", GetAsync).Needs(OperatorRole.Support);
        routes.MapPost("/subscribers/{id}", AddAsync).NeedsToAct(OperatorRole.Operator);
        routes.MapPut("/subscribers/{id}/profile", SetProfileAsync).NeedsToAct(OperatorRole.Support);
        routes.MapPost("/subscribers/{id}/restore", RestoreEndpoints.RestoreAsync).NeedsToAct(OperatorRole.Support);
        routes.MapGet("/subscribers/{id}/restore", RestoreEndpoints.PreviewAsync).Needs(OperatorRole.Support);
        routes.MapPost("/subscribers/{id}/undelete", RestoreEndpoints.UndeleteAsync).NeedsToAct(OperatorRole.Support);
        routes.MapPost("/subscribers/{id}/accept-loss", AcceptLossAsync).NeedsToAct(OperatorRole.Operator);
        routes.MapPost("/subscribers/{id}/devices/{device}", AddDeviceAsync).NeedsToAct(OperatorRole.Support);
        routes.MapDelete("/subscribers/{id}/devices/{device}", RevokeDeviceAsync).NeedsToAct(OperatorRole.Support);
        routes.MapPost("/subscribers/{id}/devices/{device}/return", ReturnDeviceAsync).NeedsToAct(OperatorRole.Support);
    }

    private static async Task<Ok<SubscriberList>> ListAsync(
        string? after, int? limit, SubscriberListing listing, CancellationToken cancellationToken) =>
        TypedResults.Ok(await listing.QueryAsync(after, limit, cancellationToken));

    private static async Task<Ok<SubscriberFigures>> GetAsync(string id, PimClient client, CancellationToken cancellationToken)
    {
        var subscriber = client.Operator.Subscriber(SubscriberId.Parse(id));
        try
        {
            var info = await subscriber.GetInfoAsync(ReadConsistency.Bounded, cancellationToken);
            return TypedResults.Ok(Figures(info) with { Refusals = await PimOutcomes.FindRefusalsAsync(subscriber, info, cancellationToken) });
        }
        catch (UnavailableException exception) when (PimOutcomes.RefusalOf(exception) is { } refusal)
        {
            throw new UnavailableException($"{exception.Message} {RefusalText.Describe(refusal, id)}", exception);
        }
    }

    private static Task<IResult> AddAsync(
        string id, string? device, bool? isNew, PimClient client, AccountNumbers numbers, AdminRequest admin, CancellationToken cancellationToken) =>
        admin.RunAsync(new ActionKind("add the subscriber"), [id], async () =>
        {
            var subscriber = SubscriberId.Parse(id);
            await numbers.RequireFreeNameAsync(subscriber, cancellationToken);
            var request = new ProvisionRequest { RequestId = new RequestIdSource().Next(), Device = Device(device ?? DefaultDevice), IsNew = isNew is true };
            var result = await client.Operator.Subscriber(subscriber).ProvisionAsync(request, cancellationToken);
            return result is { Created: true, Credential: { } credential }
                ? Added(subscriber, credential, result.IsOnHold)
                : TypedResults.Problem($"Subscriber {subscriber} already exists and was not changed.", statusCode: StatusCodes.Status409Conflict);
        });

    private static Task<IResult> SetProfileAsync(
        string id, SubscriberProfile profile, PimClient client, StaffProfileChange change, AdminRequest admin, CancellationToken cancellationToken) =>
        admin.RunAsync(AccountActions.Profile, [id], async () =>
        {
            await change.RunAsync(client.Operator.Subscriber(SubscriberId.Parse(id)), profile, cancellationToken);
            return TypedResults.NoContent();
        });

    private static Task<IResult> AcceptLossAsync(string id, string? history, PimClient client, AdminRequest admin, CancellationToken cancellationToken) =>
        admin.RunAsync(AccountActions.AcceptLoss, [id], async () =>
        {
            var subscriber = client.Operator.Subscriber(SubscriberId.Parse(id));
            var hold = history is null ? await subscriber.AcceptLossAsync(cancellationToken) : await subscriber.AcceptLossAsync(history, cancellationToken);
            return TypedResults.Ok(ToReport(id, hold));
        });

    /// <summary>Describes the loss that was accepted when a hold was lifted.</summary>
    public static AcceptedLoss ToReport(string id, SubscriberHold hold) => new(id, hold.Sequence, hold.Witnessed, hold.MayBeMissing)
    {
        Detail = hold.Detail,
        PausesListings = hold.Reason != HeldReason.TotalLoss,
    };

    private static Task<IResult> AddDeviceAsync(string id, string device, PimClient client, AdminRequest admin, CancellationToken cancellationToken) =>
        admin.RunAsync(AccountActions.AddDevice(device), [id], async () =>
        {
            var subscriber = SubscriberId.Parse(id);
            var label = Device(device);
            (CallContext.Current with { IsByStaff = true }).Enter();
            var result = await client.Operator.Subscriber(subscriber).AddDeviceAsync(label, cancellationToken);
            return result.Credential is { } credential
                ? Added(subscriber, credential)
                : TypedResults.Problem(Refusal(subscriber, label, result.Refusal), statusCode: StatusCodes.Status409Conflict);
        });

    private static Task<IResult> RevokeDeviceAsync(
        string id, string device, HttpContext http, PimClient client, LastUseNote lastUse, AdminRequest admin, CancellationToken cancellationToken) =>
        admin.RunAsync(AccountActions.RevokeDevice(device), [id], async () =>
        {
            var subscriber = SubscriberId.Parse(id);
            var label = Device(device);
            CallContext.RaisePurpose(CallPurpose.Revocation);
            var grain = client.Operator.Subscriber(subscriber);
            var info = await TryAsync(grain.GetInfoAsync(ReadConsistency.Bounded, cancellationToken));
            var isKnown = await grain.RevokeDeviceAsync(label, cancellationToken);
            var isWaiting = info is null && await TryAsync(grain.GetStandingAsync(cancellationToken)) is { Hold: not null };
            if (!isKnown)
            {
                var remark = isWaiting ? " The subscriber is on hold, so the revocation is kept in case the missing data contains this device." : "";
                return TypedResults.Problem($"Subscriber {subscriber} has no device {label}.{remark}", statusCode: StatusCodes.Status404NotFound);
            }

            if (info?.Devices.FirstOrDefault(one => one.Id == label)?.LastUsedAt is { } at)
                await lastUse.AddAsync(http, subscriber, label, at);
            return isWaiting ? TypedResults.Accepted((string?)null) : TypedResults.NoContent();
        });

    // These reads only add remarks: a hold or an overload that refuses them must not stop the revocation.
    private static async Task<T?> TryAsync<T>(Task<T> read)
        where T : class
    {
        try
        {
            return await read;
        }
        catch (PimException exception) when (exception is UnavailableException or CorruptException)
        {
            return null;
        }
    }

    private static Task<IResult> ReturnDeviceAsync(string id, string device, PimClient client, AdminRequest admin, CancellationToken cancellationToken) =>
        admin.RunAsync(AccountActions.ReturnDevice(device), [id], async () =>
        {
            var subscriber = SubscriberId.Parse(id);
            var label = Device(device);
            var refusal = await client.Operator.Subscriber(subscriber).ReturnDeviceAsync(label, cancellationToken);
            var isReplaced = refusal == Contracts.Changes.RefusalReason.NotAllowed
                && await client.Operator.Subscriber(subscriber).GetInfoAsync(ReadConsistency.Bounded, cancellationToken) is { DeletedAt: null };
            return refusal switch
            {
                null => TypedResults.NoContent(),
                _ when isReplaced => TypedResults.Problem(
                    $"Device {label} was the account password of subscriber {subscriber} and was replaced or revoked too long ago. "
                    + "Send a link to set a new one.",
                    statusCode: StatusCodes.Status409Conflict),
                Contracts.Changes.RefusalReason.ItemMissing => TypedResults.Problem(
                    $"The retained history has no revoked device {label} of subscriber {subscriber}. Add the device again.",
                    statusCode: StatusCodes.Status404NotFound),
                Contracts.Changes.RefusalReason.PreconditionFailed => TypedResults.Problem(
                    $"Device {label} of subscriber {subscriber} already has access.", statusCode: StatusCodes.Status409Conflict),
                var reason => TypedResults.Problem(Refusal(subscriber, label, reason), statusCode: StatusCodes.Status409Conflict),
            };
        });

    private static Created<SubscriberAdded> Added(SubscriberId subscriber, DeviceCredential credential, bool isOnHold = false) => TypedResults.Created(
        $"/admin/subscribers/{Uri.EscapeDataString(subscriber.Value)}",
        new SubscriberAdded(subscriber.Value, credential.Device.Value, credential.Password) { IsOnHold = isOnHold });

    private static string Refusal(SubscriberId subscriber, DeviceId device, Contracts.Changes.RefusalReason? reason) =>
        reason switch
        {
            Contracts.Changes.RefusalReason.LimitReached =>
                $"Subscriber {subscriber} has reached the limit of {SubscriberLimits.Devices} devices; revoke one first.",
            Contracts.Changes.RefusalReason.NotAllowed =>
                $"The account of subscriber {subscriber} is deleted. To restore it, run: pim subscriber return {subscriber}",
            _ => $"Subscriber {subscriber} already has a device {device}; revoke it first, or choose another label.",
        };

    /// <summary>Reads a device's label.</summary>
    /// <exception cref="InvalidException">The label is invalid.</exception>
    public static DeviceId Device(string text) => DeviceId.IsValid(text)
        ? new DeviceId(text)
        : throw new InvalidException(InvalidReason.DeviceId, $"A device label must have 1 to {DeviceId.MaximumLength} characters from a-z 0-9 . _ -");

    private static SubscriberFigures Figures(SubscriberInfo info) => new(
        info.Id.Value,
        info.CreatedAt,
        info.Sequence,
        info.Epoch,
        info.Collections.Sum(collection => (long)collection.ItemCount),
        info.Bytes,
        info.Segments,
        [.. info.Collections.Select(Figures)],
        [.. info.Devices.Select(Figures)],
        [.. info.MassDeletions.Select(Figures)])
    {
        DeletedAt = info.DeletedAt,
        Suspension = info.Suspension,
        Plan = info.Plan,
        Profile = info.Profile,
        Restore = info.Restore is { } restore ? new RestoreFigures(restore.Since, restore.Done, restore.Total) : null,
    };

    private static DeviceFigures Figures(DeviceInfo device) =>
        new(device.Id.Value, device.CreatedAt, device.LastUsedAt)
        {
            ByStaff = device.IsByStaff,
            StaffOriginAt = device.StaffOriginAt,
            PhotosOnly = device.Scope != DeviceScope.Everything,
        };

    public static MassDeletionFigures Figures(MassDeletion deletion) => new(
        deletion.Device.Value, NameOf(deletion.Collection.Kind), deletion.Collection.Name, deletion.At, deletion.Items, deletion.OutOf, deletion.Before);

    private static string NameOf(CollectionKind kind) => JsonNamingPolicy.CamelCase.ConvertName(kind.ToString());

    private static CollectionFigures Figures(CollectionInfo collection) => new(
        NameOf(collection.Id.Kind), collection.Id.Name, collection.ItemCount, collection.Sequence);
}
