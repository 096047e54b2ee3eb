using Microsoft.AspNetCore.Http.HttpResults;
using OrleansPim.Contracts.Push;
using OrleansPim.Gateway.Dav.Push;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.JsonApi;

/// <summary>Registers a device for the same Web Push messages that a WebDAV-Push client gets.</summary>
internal sealed class PushEndpoints(PushRegistrations registrations, CollectionDirectory directory)
{
    public void Map(JsonRoutes routes)
    {
        routes.Get("/push", "getPushKey", KeyAsync, "Returns the key that a device gives to its push service before it registers.");
        routes.Map<PushSubscriptionModel>(
            "PUT", "/push", "registerPush", RegisterAsync, "Registers the device for Web Push messages about one collection, or renews that.",
            StatusCodes.Status404NotFound, StatusCodes.Status422UnprocessableEntity);
        routes.Map("DELETE", "/push/{registration}", "unregisterPush", UnregisterAsync, "Ends a registration, if it exists.");
    }

    public Task<Ok<PushKeyModel>> KeyAsync(HttpContext http) =>
        Task.FromResult(TypedResults.Ok(new PushKeyModel(registrations.KeysOf(JsonCall.Of(http).Subscriber.Id).PublicKey())));

    public async Task<Ok<PushRegistrationModel>> RegisterAsync(HttpContext http)
    {
        var model = await JsonBody.ReadAsync<PushSubscriptionModel>(http, JsonApiLimits.SettingBytes, "subscription");
        var collection = CollectionAddress.Read(model.Kind, model.Collection);
        var call = await JsonCall.Of(http).OpenAsync(directory, collection);
        PushRegistrations.RequireOffer(call.Subscriber, collection);
        var subscription = new PushSubscription(model.PushResource, model.SubscriptionPublicKey, model.AuthSecret, model.Expires);
        var (id, until) = await registrations.RegisterAsync(call.Subscriber, call.Device, collection, subscription, call.Cancellation);
        return TypedResults.Ok(new PushRegistrationModel(id.ToString(), registrations.KeysOf(call.Subscriber.Id).TopicOf(collection), until));
    }

    public static async Task<Ok<PushEndedModel>> UnregisterAsync(HttpContext http, [TextParameter("The id of a registration.")] string registration)
    {
        var (call, id) = (JsonCall.Of(http), PushId.Read(registration) ?? throw HttpRefusal.BadRequest("The id of the registration is malformed."));
        return TypedResults.Ok(new PushEndedModel(await call.Subscriber.Push.UnregisterAsync(id, call.Device, call.Cancellation)));
    }
}

/// <summary>The key that signs the subscriber's push messages (RFC 8292).</summary>
/// <param name="VapidPublicKey">The applicationServerKey of the Push API, in base64url.</param>
internal sealed record PushKeyModel(string VapidPublicKey);

/// <summary>A Web Push subscription (RFC 8030, RFC 8291).</summary>
/// <param name="Kind">addressBook or calendar.</param>
/// <param name="Collection">The name of an own collection, or of a received share.</param>
/// <param name="PushResource">The https URL at the device's push service: the endpoint of the Push API.</param>
/// <param name="SubscriptionPublicKey">The device's p256dh key, in base64url.</param>
/// <param name="AuthSecret">The device's auth secret, in base64url.</param>
/// <param name="Expires">The end of the registration, if it is to last less than seven days.</param>
internal sealed record PushSubscriptionModel(
    [property: OneOf<CollectionKind>] string Kind, string Collection, string PushResource, string SubscriptionPublicKey, string AuthSecret,
    DateTimeOffset? Expires = null);

/// <summary>A registration that is committed.</summary>
/// <param name="Id">Identifies it. A renewal has the same id.</param>
/// <param name="Topic">The text by which a message names the collection.</param>
/// <param name="Expires">When it ends, unless it is renewed.</param>
internal sealed record PushRegistrationModel(string Id, string Topic, DateTimeOffset Expires);

/// <summary>A registration that has ended.</summary>
/// <param name="Existed">Whether this request ended it.</param>
internal sealed record PushEndedModel(bool Existed);
