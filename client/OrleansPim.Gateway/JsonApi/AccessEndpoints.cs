using Microsoft.AspNetCore.Http.HttpResults;
using OrleansPim.Formats.Rfc5545ICalendar;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.OpenIdConnect;

namespace OrleansPim.Gateway.JsonApi;

/// <summary>Serves the profile and the devices with the portal's rights. Each request carries a password, so none needs a second confirmation.</summary>
internal sealed class AccessEndpoints(RequestIdSource requestIds)
{
    private const string DeviceText = "The label of a device.";

    public void Map(JsonRoutes routes)
    {
        const int Missing = StatusCodes.Status404NotFound, Full = StatusCodes.Status507InsufficientStorage;
        routes.Get("/profile", "getProfile", ProfileAsync, "Returns the name, addresses, language, time zone and defaults for events.");
        routes.Map<ProfileChangeModel>("PATCH", "/profile", "changeProfile", ChangeProfileAsync, "Changes the given fields of the profile. Safe to retry.");
        routes.Get("/devices", "getDevices", DevicesAsync, "Lists the devices, and those that were signed out recently.");
        routes.Map<NewDeviceModel>(
            "POST", "/devices", "addDevice", AddAsync, "Adds a device that can use all data and does not own the account. Safe to retry with a requestId.",
            Full);
        routes.Map("DELETE", "/devices/{device}", "signOutDevice", SignOutAsync, "Revokes the password of another device. Safe to retry.", Missing);
        routes.Map("POST", "/devices/{device}/reinstate", "reinstateDevice", ReinstateAsync, "Undoes the sign-out of a device. Safe to retry.", Missing, Full);
    }

    public static async Task<Ok<ProfileModel>> ProfileAsync(HttpContext http)
    {
        var subscriber = JsonCall.Of(http).Subscriber;
        var profile = await subscriber.GetProfileAsync(http.RequestAborted);
        var info = await subscriber.GetInfoAsync(ReadConsistency.Bounded, http.RequestAborted);
        var defaults = EventDefaults.Of(info);
        var mount = info.Shares?.Links.Where(link => link.Address == defaults.Calendar && link.State == ShareState.Accepted) ?? [];
        var shares = await subscriber.Shares.ListAsync(mount, http.RequestAborted);
        var calendar = defaults.FindCalendar(info.Collections.Concat(shares.Select(share => share.Collection)));
        var phone = (AccountPhone.Of(info) with { Written = profile.Phone }).Shown;
        return TypedResults.Ok(
            new ProfileModel(profile.Name, profile.Email, phone, profile.Language, profile.TimeZone, calendar.Name, defaults.ReminderMinutes));
    }

    public async Task<Ok<ProfileModel>> ChangeProfileAsync(HttpContext http)
    {
        var (call, model) = (JsonCall.Of(http), await JsonBody.ReadAsync<ProfileChangeModel>(http, JsonApiLimits.SettingBytes, "change of the profile"));

        // Only the fields that differ are sent, so they must not be compared with an outdated profile.
        await call.Subscriber.ConfirmAsync(call.Cancellation);
        var read = await call.Subscriber.GetProfileAsync(call.Cancellation);
        var edited = (read with { Name = model.Name ?? read.Name, Language = model.Language ?? read.Language, TimeZone = model.TimeZone ?? read.TimeZone })
            .Trimmed();
        edited.Check();
        if (edited.TimeZone is { } zone && zone != read.TimeZone && ZoneDatabase.Current.Zones.GetZoneOrNull(zone) is null)
            throw HttpRefusal.BadRequest("Unknown time zone. Use a name such as Europe/Berlin.");
        await ChangeDefaultsAsync(call, model);
        ProfileEdit.Announce(read, edited);
        await call.Subscriber.SetProfileAsync(requestIds.Next(), call.Device, edited, call.Cancellation);
        return await ProfileAsync(http);
    }

    private async Task ChangeDefaultsAsync(JsonCall call, ProfileChangeModel model)
    {
        if (model is { DefaultCalendar: null, DefaultReminderMinutes: null })
            return;
        var read = EventDefaults.Of(await call.Subscriber.GetInfoAsync(ReadConsistency.Bounded, call.Cancellation));
        var edited = new EventDefaults(
            model.DefaultCalendar switch { null => read.Calendar, "" => CollectionId.Calendar, var name => CollectionAddress.ReadCalendar(name) },
            model.DefaultReminderMinutes switch { null => read.ReminderMinutes, -1 => null, var minutes => minutes });
        if (await call.Subscriber.SetEventDefaultsAsync(requestIds.Next(), call.Device, read, edited, call.Cancellation) is { Refusal: { } refusal })
            throw Refusals.Translate(refusal, call.Subscriber.Id, CollectionId.Calendar);
    }

    public static async Task<Ok<DevicesModel>> DevicesAsync(HttpContext http)
    {
        var call = JsonCall.Of(http);
        var access = await call.Subscriber.Access.GetAsync(call.Cancellation);
        return TypedResults.Ok(new DevicesModel(
            call.Device.Value,
            [.. access.Devices.Select(device => ModelOf(device, null))],
            [.. access.SignedOut.Select(former => ModelOf(former.Device, former.At))]));
    }

    public static async Task<Ok<AddedDeviceModel>> AddAsync(HttpContext http)
    {
        SubscriberProvider.RequireOwnerPasswords(http);
        var (call, model) = (JsonCall.Of(http), await JsonBody.ReadAsync<NewDeviceModel>(http, JsonApiLimits.SettingBytes, "device"));
        if (model.Name.Trim() is not { Length: > 0 } name || !LinkRequest.IsName(name))
            throw HttpRefusal.BadRequest($"The name must be one line of 1 to {LinkRequest.MaximumNameLength} characters.");
        var result = model.RequestId is { } attempt
            ? await call.Subscriber.Access.AddPhoneAsync(JsonParameters.ReadRequestId(attempt), call.Device, name, call.Cancellation)
            : await call.Subscriber.Access.AddPhoneAsync(call.Device, name, call.Cancellation);
        if (result.Refusal == RefusalReason.PreconditionFailed)
            throw HttpRefusal.BadRequest("The device that this requestId added has been signed out. Use a new requestId.");
        http.Response.Headers.CacheControl = "no-store";
        return result.Credential is { } added
            ? TypedResults.Ok(new AddedDeviceModel(added.Device.Value, added.Password))
            : throw Refuse(result.Refusal == RefusalReason.LimitReached ? RefusalReason.LimitReached : RefusalReason.NotAllowed);
    }

    public async Task<Ok<DevicesModel>> SignOutAsync(HttpContext http, [TextParameter(DeviceText)] string device)
    {
        SubscriberProvider.RequireOwnerPasswords(http);
        var (call, id) = (JsonCall.Of(http), DeviceId.Parse(device));
        if (id == call.Device)
            throw RefusedException.Of(RefusalReason.NotAllowed, "A device cannot sign itself out, because it could not undo that. Use another device.");
        var refusal = await call.Subscriber.Access.SignOutAsync(requestIds.Next(), id, call.Device, call.Cancellation);
        var devices = await DevicesAsync(http);
        return refusal is { } reason && !(reason == RefusalReason.ItemMissing && devices.Value!.SignedOut.Any(former => former.Label == device))
            ? throw Refuse(reason)
            : devices;
    }

    public async Task<Ok<DevicesModel>> ReinstateAsync(HttpContext http, [TextParameter(DeviceText)] string device)
    {
        SubscriberProvider.RequireOwnerPasswords(http);
        var call = JsonCall.Of(http);
        return await call.Subscriber.Access.LetInAsync(requestIds.Next(), DeviceId.Parse(device), call.Device, call.Cancellation) switch
        {
            null or RefusalReason.PreconditionFailed => await DevicesAsync(http),
            { } refusal => throw Refuse(refusal),
        };
    }

    private static DeviceModel ModelOf(DeviceInfo device, DateTimeOffset? signedOutAt) =>
        new(device.Id.Value, device.Name, device.OwnsAccount, device.IsByStaff, device.CreatedAt, device.LastUsedAt, signedOutAt);

    private static RefusedException Refuse(RefusalReason refusal) => RefusedException.Of(refusal, refusal switch
    {
        RefusalReason.ItemMissing => "No device has this label.",
        RefusalReason.LimitReached => "The account has too many devices. Sign one out first.",
        _ => "This password lacks the right to do that. Use one that owns the account. The account password is replaced in the web portal.",
    });
}

/// <summary>The subscriber's profile. A field that is not set is null.</summary>
/// <param name="Name">The full name.</param>
/// <param name="Email">The e-mail address. It is changed in the web portal, because it can own the account.</param>
/// <param name="Phone">The phone number, which the operator sets.</param>
/// <param name="Language">A language tag, such as de or es-MX.</param>
/// <param name="TimeZone">An IANA time zone, such as Europe/Berlin.</param>
/// <param name="DefaultCalendar">The calendar for new events. It also receives invitations, unless it is a received share.</param>
/// <param name="DefaultReminderMinutes">The reminder with which the portal starts a new event, in minutes before its start.</param>
internal sealed record ProfileModel(
    string? Name, string? Email, string? Phone, string? Language, string? TimeZone, string DefaultCalendar, int? DefaultReminderMinutes);

/// <summary>A change of the profile. An omitted field stays as it is, and an empty string removes it.</summary>
/// <param name="Name">The full name, on one line.</param>
/// <param name="Language">A language tag, such as de or es-MX.</param>
/// <param name="TimeZone">An IANA time zone, such as Europe/Berlin.</param>
/// <param name="DefaultCalendar">A calendar that accepts events: one of the subscriber's own, or a received share that can be changed.</param>
/// <param name="DefaultReminderMinutes">0 to 40320 minutes before the start, or -1 for no reminder.</param>
internal sealed record ProfileChangeModel(
    string? Name = null, string? Language = null, string? TimeZone = null, string? DefaultCalendar = null, int? DefaultReminderMinutes = null);

/// <summary>The devices of the account.</summary>
/// <param name="Current">The label of the device that asks.</param>
/// <param name="Devices">Those that have a password.</param>
/// <param name="SignedOut">Those that can be reinstated, newest first.</param>
internal sealed record DevicesModel(string Current, IReadOnlyList<DeviceModel> Devices, IReadOnlyList<DeviceModel> SignedOut);

/// <summary>One device.</summary>
/// <param name="Label">Identifies it, also in the history.</param>
/// <param name="Name">Its display name, or null.</param>
/// <param name="OwnsAccount">Whether its password may delete the account.</param>
/// <param name="ByStaff">Whether staff made its password, and so may know it.</param>
/// <param name="CreatedAt">When its password was made.</param>
/// <param name="LastUsedAt">Its last use, to within an hour, or a day if it only reads; null if that is not known.</param>
/// <param name="SignedOutAt">When it was signed out, or null.</param>
internal sealed record DeviceModel(
    string Label, string? Name, bool OwnsAccount, bool ByStaff, DateTimeOffset CreatedAt, DateTimeOffset? LastUsedAt, DateTimeOffset? SignedOutAt);

/// <summary>A device to add.</summary>
/// <param name="Name">Its display name, of up to 60 characters.</param>
/// <param name="RequestId">A random UUID. A retry with the same id returns the same password, so do not log it. Without it, each request adds a device.</param>
internal sealed record NewDeviceModel(string Name, Guid? RequestId = null);

/// <summary>A device that was added.</summary>
/// <param name="Label">Identifies it.</param>
/// <param name="Password">Its app password, which is shown only this once.</param>
internal sealed record AddedDeviceModel(string Label, string Password);
