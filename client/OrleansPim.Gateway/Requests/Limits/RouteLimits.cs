namespace OrleansPim.Gateway.Requests.Limits;

/// <summary>Endpoint metadata that declares which request body a route may read. A route without it reads none.</summary>
/// <param name="BodyBytes">The longest body that is read into memory whole.</param>
/// <param name="StreamsFiles">Whether files of any allowed length are processed while they arrive.</param>
internal sealed record RouteLimits(int BodyBytes, bool StreamsFiles = false)
{
    public static RouteLimits NoBody { get; } = new(0);
}

/// <summary>Puts routes under the gateway's limits.</summary>
internal static class RouteLimitExtensions
{
    /// <summary>Creates a group in which every request has a <see cref="RequestBudget"/>.</summary>
    public static RouteGroupBuilder MapLimitedGroup(this IEndpointRouteBuilder endpoints)
    {
        var limits = endpoints.ServiceProvider.GetRequiredService<GatewayLimits>();
        var group = endpoints.MapGroup(string.Empty).WithMetadata(RouteLimits.NoBody);
        ((IEndpointConventionBuilder)group).Finally(endpoint =>
        {
            var route = endpoint.Metadata.OfType<RouteLimits>().Last();
            if (endpoint.RequestDelegate is { } answer)
                endpoint.RequestDelegate = http => RequestBudget.ServeAsync(http, limits, route, answer);
        });
        return group;
    }
}
