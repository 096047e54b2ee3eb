using System.Net;
using OrleansPim.Silo.Desk;

namespace OrleansPim.Silo.Hosting;

/// <summary>Refuses the routes that take a token when the request crossed a network in clear text (<c>Pim:TokensNeedTls</c>).</summary>
/// <remarks>The desk's sign-in page is refused too, so that nobody types a token into it.</remarks>
internal static class PlainHttpGuard
{
    private const string Refusal = "This process takes no token by plain HTTP from the network. In Kubernetes, run k8s/scripts/pim.sh NAMESPACE COMMAND, "
        + "which also reaches the vault process, or use kubectl port-forward. Programs use a silo's TLS port (8443 in the chart). "
        + "If this request had a token, replace it.";

    public static Task InvokeAsync(HttpContext http, RequestDelegate next)
    {
        var path = http.Request.Path;
        var takesToken = path.StartsWithSegments("/admin") || path.StartsWithSegments(DeskEndpoints.Home);
        if (!takesToken || http.Request.IsHttps || IsLocal(http.Connection.RemoteIpAddress))
            return next(http);
        return TypedResults.Problem(Refusal, statusCode: StatusCodes.Status403Forbidden).ExecuteAsync(http);
    }

    // A sidecar forwards requests of the network from another loopback address, such as 127.0.0.6.
    private static bool IsLocal(IPAddress? peer)
    {
        var address = peer is { IsIPv4MappedToIPv6: true } ? peer.MapToIPv4() : peer;
        return IPAddress.Loopback.Equals(address) || IPAddress.IPv6Loopback.Equals(address);
    }
}
