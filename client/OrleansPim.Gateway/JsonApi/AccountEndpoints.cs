using System.Globalization;
using System.Text;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Mvc;
using Microsoft.Extensions.Options;
using OrleansPim.Gateway.Dav.Rfc4918Locking;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.OpenIdConnect;

namespace OrleansPim.Gateway.JsonApi;

/// <summary>The self-service routes of an account: overview, admin actions, deletion and point-in-time restore.</summary>
internal sealed class AccountEndpoints(LockGuard locks, PimClient client, IOptions<GatewayOptions> options, TimeProvider clock)
{
    public async Task<Ok<AccountModel>> AccountAsync(HttpContext http)
    {
        var call = JsonCall.Of(http);
        var info = await call.Subscriber.GetInfoAsync(ReadConsistency.Bounded, call.Cancellation);
        return TypedResults.Ok(new AccountModel(
            info.Id.Value,
            info.CreatedAt,
            info.Sequence,
            info.Bytes,
            info.Plan?.Quota ?? options.Value.SubscriberQuota,
            [.. info.Devices.Select(device => new AccountDeviceModel(device.Id.Value, device.CreatedAt, device.LastUsedAt, device.IsByStaff))],
            [.. info.MassDeletions.Select(deletion => new MassDeletionModel(
                deletion.Device.Value, CollectionAddress.KindText(deletion.Collection.Kind), deletion.Collection.Name, deletion.Before, deletion.At, deletion.Items, deletion.OutOf))],
            info.HistorySince ?? info.CreatedAt,
            info.EarlierMoments,
            info.Restore is { } restore ? new RestoreUnderWayModel(restore.Since, restore.Done, restore.Total) : null));
    }

    /// <summary>Lists the admin actions on the account.</summary>
    public async Task<Ok<IReadOnlyList<AccountOrderModel>>> OrdersAsync(HttpContext http)
    {
        var call = JsonCall.Of(http);
        var orders = await client.OrdersOfAsync(call.Subscriber, call.Cancellation);
        return TypedResults.Ok<IReadOnlyList<AccountOrderModel>>([.. orders.Select(order => new AccountOrderModel(order.At, order.What, order.Role))]);
    }

    /// <summary>Deletes the account. Only an operator can recover it, because all devices lose access.</summary>
    public static async Task<Ok<AccountDeletionModel>> DeleteAsync(HttpContext http)
    {
        var call = JsonCall.Of(http);
        SubscriberProvider.RequireOwnerPasswords(http);

        // The operator who created a password could use it here to bypass the two-person approval for deleting an account.
        var info = await call.Subscriber.GetInfoAsync(ReadConsistency.Linearizable, call.Cancellation);
        var asker = info.Devices.FirstOrDefault(device => device.Id == call.Device);
        if (asker is not { IsByStaff: false })
        {
            throw HttpRefusal.Forbidden(
                $"The password of the device {call.Device} was created by an operator, so it cannot delete the account. "
                + "Use the account's original password, or ask support to delete the account.");
        }

        if (!asker.OwnsAccount)
            throw HttpRefusal.Forbidden(
                $"The password of the device {call.Device} is stored on a phone, which could be lost, so it cannot delete the account. "
                + "Use the account's own password.");
        var deletion = await call.Subscriber.DeleteAccountAsync(call.Cancellation);
        return TypedResults.Ok(new AccountDeletionModel(deletion.At, deletion.GoneAt));
    }

    /// <summary>Restores an earlier state, as changes that all devices receive. A restore to the response's "before" undoes it.</summary>
    /// <param name="http">The request.</param>
    /// <param name="order">The idempotency key.</param>
    public async Task<Ok<RestoredModel>> RestoreAsync(
        HttpContext http,
        [FromHeader(Name = JsonApiEndpoints.OrderKey), HeaderParameter(
            JsonApiEndpoints.OrderKey,
            "Identifies the request. A retry with the same key takes effect only once and returns the same response. "
            + "Without a key, a request with the same body counts as a retry until five minutes after the first one finishes.")]
        string? order)
    {
        var call = JsonCall.Of(http);
        var model = await JsonBody.ReadAsync<RestoreModel>(http, JsonApiLimits.RestoreBytes, "restore");
        if (model.Kind is null && model.Collection is not null)
            throw HttpRefusal.BadRequest("The kind of the collection is required.");
        var collection = model.Kind is null ? (CollectionId?)null : CollectionAddress.Read(model.Kind, model.Collection);
        locks.CheckTree(call.Subscriber.Id, collection);
        var request = new RestoreRequest
        {
            Sequence = await FindAsync(call, model.To),
            Collection = collection,
            OnlyMissing = model.OnlyMissing,
            // An older silo ignores OnlyEntries. OnlyRestores keeps it from undoing the changes of devices.
            OnlyRestores = model.OnlyRestores || model.Entries is not null,
            OnlyEntries = model.Entries,
            By = call.Device,
            Order = string.IsNullOrEmpty(order) ? null : JsonParameters.DeriveRequestId(Encoding.UTF8.GetBytes(order)),
        };
        var result = await call.Subscriber.RestoreAsync(request, call.Cancellation);
        return TypedResults.Ok(new RestoredModel(
            result.Before, result.Sequence, result.Restored, result.Removed, result.IsRepeated, result.Kept, KeptItemModel.Of(result.KeptItems),
            ExpiredModel.Of(result.Expired), result.Numbered));
    }

    private async Task<long> FindAsync(JsonCall call, string to)
    {
        if (long.TryParse(to, NumberStyles.None, CultureInfo.InvariantCulture, out var sequence))
            return sequence;
        if (RestoreTime.Read(to) is not { } time)
            throw HttpRefusal.BadRequest("The restore point must be a sequence number or a time such as 2026-03-01T12:00:00Z.");
        if (RestoreTime.Refuse(time, clock.GetUtcNow()) is { } refusal)
            throw HttpRefusal.BadRequest(refusal);
        return await call.Subscriber.FindSequenceAsync(time, call.Cancellation) is var found and > 0
            ? found
            : throw HttpRefusal.BadRequest("The account had no data yet at that time.");
    }
}
