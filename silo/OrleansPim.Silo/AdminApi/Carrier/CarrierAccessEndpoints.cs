using Microsoft.AspNetCore.Http.HttpResults;
using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Formats.Rfc5545ICalendar;
using OrleansPim.Silo.Security.Actions;
using OrleansPim.Silo.Subscribers;
using OrleansPim.Silo.Subscribers.Accounts;

namespace OrleansPim.Silo.AdminApi.Carrier;

/// <summary>The handlers of <see cref="CarrierRoutes"/> that list accounts, and that change who can get into one.</summary>
internal static class CarrierAccessEndpoints
{
    public static async Task<Ok<SubscriberList>> ListAsync(string? after, int? limit, SubscriberListing listing, CancellationToken stop) =>
        TypedResults.Ok(await listing.QueryAsync(after, limit, stop));

    public static async Task<IResult> SecureAsync([AsParameters] AccountCall call)
    {
        var requestId = await ReadRequestIdAsync(call);
        var account = await call.ReadAsync();
        return await RunAsync(call, account, AccountActions.Secure, () => call.Control.SecureAsync(account.Id, requestId, call.Stop));
    }

    public static async Task<IResult> UnlinkAsync([AsParameters] AccountCall call, PimClient client)
    {
        var requestId = await ReadRequestIdAsync(call);
        var account = await call.ReadToChangeAsync();
        var access = client.Operator.Subscriber(account.Id).Access;
        return await RunAsync(call, account, AccountActions.Unlink, () => access.ChangeAccountAsync(requestId, new UnlinkIdentity(), call.Stop));
    }

    public static async Task<IResult> ChangeProfileAsync([AsParameters] AccountCall call, PimClient client, StaffProfileChange change, AccountNumbers numbers)
    {
        var given = await StrictRequest.ReadAsync<SubscriberProfile>(call.Http);
        var account = await call.ReadAsync();
        var present = account.Profile ?? SubscriberProfile.Empty;
        var profile = Merge(present, given).Trimmed();
        profile.Check();
        if (given.TimeZone is { Length: > 0 } zone && ZoneDatabase.Current.Zones.GetZoneOrNull(zone.Trim()) is null)
            throw new InvalidException(InvalidReason.Argument, "Unknown time zone. Use a name such as Europe/Berlin.");
        if (account.DeletedAt is null && profile == present)
            return CarrierEndpoints.Answer(account);

        // A refused number must not count against the program's share.
        if (account.DeletedAt is null)
            await numbers.CheckPhoneAsync(account, profile.Phone, call.Stop);
        return await RunAsync(call, account, AccountActions.Profile, () => change.RunAsync(client.Operator.Subscriber(account.Id), profile, call.Stop));
    }

    private static async Task<RequestId> ReadRequestIdAsync(AccountCall call)
    {
        var request = await StrictRequest.ReadAsync<RepeatableRequest>(call.Http);
        if (request.RequestId == Guid.Empty)
            throw new InvalidException(InvalidReason.RequestId, "The requestId must be a random UUID.");
        return new RequestId(request.RequestId);
    }

    private static SubscriberProfile Merge(SubscriberProfile present, SubscriberProfile given) => new()
    {
        Name = given.Name ?? present.Name,
        Email = given.Email ?? present.Email,
        Phone = given.Phone ?? present.Phone,
        Language = given.Language ?? present.Language,
        TimeZone = given.TimeZone ?? present.TimeZone,
    };

    private static async Task<IResult> RunAsync(AccountCall call, SubscriberInfo account, ActionKind kind, Func<Task> work) =>
        CarrierEndpoints.RefuseDeleted(account) ?? await CarrierEndpoints.RunAsync(call, kind, account, work);
}

/// <summary>The body of a request that must take effect only once.</summary>
internal sealed record RepeatableRequest(Guid RequestId);
