using System.Text.Json.Nodes;
using Microsoft.Extensions.Options;
using OrleansPim.Gateway.Dav.NextcloudFiles;
using OrleansPim.Gateway.Photos;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Limits;
using OrleansPim.Gateway.Requests.Rfc7617BasicAuthentication;
using OrleansPim.Outbound.Branding;

namespace OrleansPim.Gateway.Nextcloud;

/// <summary>What Nextcloud's apps ask about the server and their user, beside the files: the status, previews, and three calls of the OCS API.</summary>
internal sealed class ServerEndpoints(
    BasicAuthenticator authenticator, RequestCredentials credentials, RequestIdSource requestIds, RequestInstruments instruments, FailureAnswer failures,
    IOptions<GatewayOptions> options, IOptions<BrandOptions> brand, ThumbnailAnswer thumbnails)
{
    /// <summary>The version of Nextcloud whose behaviour the apps may expect. From 33 on, the iOS app no longer creates the folders of an upload.</summary>
    private const int Version = 32;

    /// <summary>The size of the chunks that the apps are asked for. A broken connection repeats one of them.</summary>
    private const int ChunkLength = 10 * ContentReference.ChunkLength;

    private static readonly string VersionText = FormattableString.Invariant($"{Version}.0.0");

    public void Map(IEndpointRouteBuilder routes)
    {
        Map(HttpMethods.Get, "/status.php", SendStatusAsync);
        Map(HttpMethods.Get, "/index.php/204", http => Results.NoContent().ExecuteAsync(http));
        Map(HttpMethods.Get, "/ocs/{version}/cloud/capabilities", SendCapabilitiesAsync);
        Map(HttpMethods.Get, "/ocs/{version}/cloud/user", http => SignedInAsync(http, DescribeUserAsync));
        Map(HttpMethods.Delete, "/ocs/{version}/core/apppassword", http => SignedInAsync(http, SignOutAsync));
        Map(HttpMethods.Get, "/index.php/core/preview", SendPreviewAsync);
        Map(HttpMethods.Get, "/index.php/core/preview.png", SendPreviewAsync);

        void Map(string method, string pattern, Func<HttpContext, Task> answer) => routes
            .MapMethods(pattern, method == HttpMethods.Get ? [method, HttpMethods.Head] : [method], http => instruments.MeasureAsync(http, answer))
            .ExcludeFromDescription();
    }

    private static Task SendAsync(HttpContext http, JsonObject body)
    {
        http.Response.Headers.CacheControl = "no-store";
        return Results.Text(body.ToJsonString(), "application/json; charset=utf-8").ExecuteAsync(http);
    }

    // Each version of the API has its own code for success.
    private static Task SendDataAsync(HttpContext http, JsonObject data) => SendAsync(http, new JsonObject
    {
        ["ocs"] = new JsonObject
        {
            ["meta"] = new JsonObject { ["status"] = "ok", ["statuscode"] = http.GetRouteValue("version") is "v1.php" ? 100 : 200, ["message"] = "OK" },
            ["data"] = data,
        },
    });

    // The desktop app reads these before it has a password, to choose its way to sign in.
    private static Task SendCapabilitiesAsync(HttpContext http) => SendDataAsync(http, new JsonObject
    {
        ["version"] = new JsonObject
        {
            ["major"] = Version,
            ["minor"] = 0,
            ["micro"] = 0,
            ["string"] = VersionText,
            ["edition"] = string.Empty,
            ["extendedSupport"] = true,
        },
        ["capabilities"] = new JsonObject
        {
            ["core"] = new JsonObject { ["pollinterval"] = 60, ["webdav-root"] = "remote.php/webdav" },
            ["dav"] = new JsonObject { ["chunking"] = "1.0" },
            ["checksums"] = new JsonObject { ["supportedTypes"] = new JsonArray("SHA256"), ["preferredUploadType"] = "SHA256" },
            ["files"] = new JsonObject
            {
                ["bigfilechunking"] = true,
                ["undelete"] = false,
                ["versioning"] = false,
                ["chunked_upload"] = new JsonObject { ["max_size"] = ChunkLength, ["max_parallel_count"] = 1 },
            },
        },
    });

    // With extended support, the Android app does not call the version outdated.
    private Task SendStatusAsync(HttpContext http) => SendAsync(http, new JsonObject
    {
        ["installed"] = true,
        ["maintenance"] = false,
        ["needsDbUpgrade"] = false,
        ["version"] = $"{VersionText}.0",
        ["versionstring"] = VersionText,
        ["edition"] = string.Empty,
        ["productname"] = brand.Value.ProductName,
        ["extendedSupport"] = true,
    });

    private Task SendPreviewAsync(HttpContext http) => ServeAsync(http, (subscriber, _) => Previews.SendAsync(http, subscriber, thumbnails));

    private Task SignedInAsync(HttpContext http, Func<SubscriberClient, AuthenticatedDevice, CancellationToken, Task<JsonObject>> answer) =>
        ServeAsync(http, async (subscriber, device) => await SendDataAsync(http, await answer(subscriber, device, http.RequestAborted)));

    private async Task ServeAsync(HttpContext http, Func<SubscriberClient, AuthenticatedDevice, Task> answer)
    {
        RequestPurpose.Announce(http.Request);
        CallContext.SetFolderPath(CallContext.NoFolders);
        try
        {
            var device = await authenticator.AuthenticateAsync(http)
                ?? throw new HttpRefusal(StatusCodes.Status401Unauthorized, "Authentication is required. Sign in with your user name and an app password.");
            await RequestBudget.Of(http).AdmitAsync(device.Subscriber);
            await answer(credentials.Bind(http, device.ToCredential()), device);
        }
        catch (Exception exception) when (FailureAnswer.CanAnswer(exception, http))
        {
            authenticator.ChallengeIfRevoked(http, exception);
            await failures.WriteAsync(http, exception, hasBegunAnswer: false);
        }
    }

    private async Task<JsonObject> DescribeUserAsync(SubscriberClient subscriber, AuthenticatedDevice device, CancellationToken cancellationToken)
    {
        var info = await subscriber.GetInfoAsync(ReadConsistency.Bounded, cancellationToken);
        var (quota, name) = (info.Plan?.Quota ?? options.Value.SubscriberQuota, info.Profile?.Name ?? device.Subscriber.Value);
        return new JsonObject
        {
            ["id"] = FilesMount.UserOf(device.Subscriber),
            ["enabled"] = true,
            ["displayname"] = name,
            ["display-name"] = name,
            ["quota"] = new JsonObject
            {
                ["free"] = Math.Max(0, quota - info.Bytes),
                ["used"] = info.Bytes,
                ["total"] = quota,
                ["quota"] = quota,
                ["relative"] = Math.Round(100.0 * info.Bytes / Math.Max(quota, 1), 2),
            },
        };
    }

    // An app calls this when its account is removed. A password for all data is not revoked, because the phone may also sync its contacts with it.
    private async Task<JsonObject> SignOutAsync(SubscriberClient subscriber, AuthenticatedDevice device, CancellationToken cancellationToken) =>
        device.Scope != DeviceScope.Everything
        && await subscriber.Access.SignOutAsync(requestIds.Next(), device.Device, device.Device, cancellationToken) is null
            ? []
            : throw HttpRefusal.Forbidden("Only a password for photo backup can sign itself out.");
}
