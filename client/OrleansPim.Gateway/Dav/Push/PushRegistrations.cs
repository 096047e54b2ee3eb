using System.Buffers.Text;
using System.Globalization;
using Microsoft.AspNetCore.Http.Extensions;
using Microsoft.Extensions.Options;
using Microsoft.Net.Http.Headers;
using OrleansPim.Contracts.Push;
using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Rfc7617BasicAuthentication;
using OrleansPim.Gateway.Requests.Xml;
using OrleansPim.Outbound.Network;
using OrleansPim.Outbound.Push;

namespace OrleansPim.Gateway.Dav.Push;

/// <summary>Creates, renews and deletes push registrations (WebDAV-Push, "Subscription Management").</summary>
/// <remarks>Thread-safe; a singleton.</remarks>
internal sealed class PushRegistrations(
    PimClient client, BasicAuthenticator authenticator, OutboundGuard guard, IOptions<GatewayOptions> options, FailureAnswer failures, TimeProvider time)
{
    /// <summary>The path prefix of registration URLs.</summary>
    public const string Folder = "/dav/push/";

    private static readonly Precondition InvalidSubscription = new(PushProperties.Named("invalid-subscription"));
    private static readonly Precondition NotAvailable = new(PushProperties.Named("push-not-available"));
    private static readonly Precondition NoTrigger = new(PushProperties.Named("no-trigger-supported"));

    /// <summary>The root element of a registration request.</summary>
    public static PropertyName Request { get; } = PushProperties.Named("push-register");

    /// <summary>Handles the POST that creates or renews a registration.</summary>
    public async Task RegisterAsync(DavCall call, DavElement body)
    {
        RequireOffer(call.Subscriber, call.Path.Kind == DavPathKind.Collection ? call.Path.Collection : null);

        // The trigger and the content encoding are optional, because DAVx5 omits both although its own draft requires them.
        if (body.Find(PushProperties.Named("trigger")) is { } trigger && trigger.Find(PushProperties.Named("content-update")) is null)
            throw HttpRefusal.Refused(NoTrigger, "The only supported trigger is content-update.");
        var (id, until) = await RegisterAsync(call.Subscriber, call.Device, call.Path.Collection, Read(body), call.Cancellation);
        var (request, headers) = (call.Http.Request, call.Http.Response.Headers);
        headers.Location = UriHelper.BuildAbsolute(request.Scheme, request.Host, path: Folder + id);
        headers.Expires = until.ToString("R", CultureInfo.InvariantCulture);
        call.Answer(StatusCodes.Status204NoContent);
    }

    /// <summary>Handles a DELETE of a registration's URL. Another subscriber's registration yields 404.</summary>
    public async Task DeleteAsync(HttpContext http)
    {
        try
        {
            if (await authenticator.AuthenticateAsync(http) is not { } who)
                throw new HttpRefusal(StatusCodes.Status401Unauthorized, "Authentication is required. Sign in with your user name and an app password.");
            if (PushId.Read(http.GetRouteValue("id") as string) is not { } id
                || !await client.Bind(who.ToCredential(), isForPerson: false).Push.UnregisterAsync(id, who.Device, http.RequestAborted))
            {
                throw HttpRefusal.NotFound();
            }

            http.Response.StatusCode = StatusCodes.Status204NoContent;
        }
        catch (Exception exception) when (FailureAnswer.CanAnswer(exception, http))
        {
            authenticator.ChallengeIfRevoked(http, exception);
            await failures.WriteAsync(http, exception, hasBegunAnswer: false);
        }
    }

    /// <summary>Checks a subscription, and registers or renews it.</summary>
    /// <exception cref="HttpRefusal">403 with a precondition of WebDAV-Push, or 404.</exception>
    public async Task<(PushId Id, DateTimeOffset Until)> RegisterAsync(
        SubscriberClient subscriber, DeviceId device, CollectionId collection, PushSubscription subscription, CancellationToken cancellationToken)
    {
        var (publicKey, authSecret) = (BytesOf(subscription.PublicKey), BytesOf(subscription.AuthSecret));
        if (!PushEncryption.IsPublicKey(publicKey))
            throw Invalid("The subscription-public-key must be an uncompressed P-256 point: 65 bytes, in base64url.");
        if (authSecret.Length != PushRegistration.AuthSecretLength)
            throw Invalid("The auth-secret must be 16 bytes, in base64url.");
        if (subscription.Expiry <= time.GetUtcNow())
            throw Invalid("The value of expires is in the past. Check the device's clock.");
        var registration = new PushRegistration
        {
            Device = device,
            Collection = collection,
            Address = CheckAddress(subscription.Resource),
            PublicKey = publicKey,
            AuthSecret = authSecret,
            SenderSecret = KeysOf(subscriber.Id).Secret,
            RequestedExpiry = subscription.Expiry,
        };
        var result = await subscriber.Push.RegisterAsync(registration, cancellationToken);
        if (result.Refusal is { } refusal)
            throw Translate(refusal);
        return (registration.Id, result.Until);
    }

    public PushKeys KeysOf(SubscriberId subscriber) => PushKeys.Of(options.Value.SyncTokenKey, subscriber);

    /// <exception cref="HttpRefusal">The collection has no push notifications.</exception>
    public static void RequireOffer(SubscriberClient subscriber, CollectionId? collection)
    {
        if (collection is not { } id || !PushProperties.IsOffered(id, subscriber.Source?.Origin))
            throw HttpRefusal.Refused(NotAvailable, "Push is available only for address books and calendars that the service does not generate or fetch.");
    }

    private static PushSubscription Read(DavElement body)
    {
        var subscription = body.Find(PushProperties.Named("subscription"))?.Find(PushProperties.Named("web-push-subscription"))
            ?? throw Invalid("The only supported transport is web-push-subscription.");
        if (TextOf(subscription, "content-encoding") is not ("" or PushEncryption.Coding))
            throw Invalid($"The only supported content-encoding is {PushEncryption.Coding}.");
        return new PushSubscription(
            TextOf(subscription, "push-resource"), TextOf(subscription, "subscription-public-key"), TextOf(subscription, "auth-secret"),
            ReadExpiry(TextOf(body, "expires")));
    }

    private static DateTimeOffset? ReadExpiry(string text) => text.Length == 0 ? null
        : HeaderUtilities.TryParseDate(text, out var expiry) ? expiry
        : throw Invalid("The value of expires must be an HTTP date, such as Sun, 06 Nov 2044 08:49:37 GMT.");

    private string CheckAddress(string text)
    {
        if (text.Length > PushRegistration.MaximumAddressLength || !Uri.TryCreate(text, UriKind.Absolute, out var address) || address.UserInfo.Length > 0)
            throw Invalid($"The push-resource must be a URL of at most {PushRegistration.MaximumAddressLength} characters, without credentials.");
        return guard.Allows(address) ? text : throw Invalid(
            "The push-resource must be an https URL on the public internet, unless the operator allows its host.");
    }

    private static string TextOf(DavElement subscription, string name) => subscription.Find(PushProperties.Named(name))?.Text.Trim() ?? string.Empty;

    private static byte[] BytesOf(string text) => Base64Url.IsValid(text) ? Base64Url.DecodeFromChars(text) : [];

    private static HttpRefusal Invalid(string message) => HttpRefusal.Refused(InvalidSubscription, message);

    private static HttpRefusal Translate(RefusalReason refusal) => refusal switch
    {
        RefusalReason.CollectionMissing => HttpRefusal.NotFound(),
        RefusalReason.LimitReached => HttpRefusal.Refused(
            NotAvailable, $"An account is limited to {PushRegistration.Maximum} push registrations, or fewer if it has many push URLs."),
        _ => HttpRefusal.Forbidden("This device is signed out."),
    };
}

/// <summary>A device's Web Push subscription, as it was sent. The keys are in base64url.</summary>
internal sealed record PushSubscription(string Resource, string PublicKey, string AuthSecret, DateTimeOffset? Expiry);
