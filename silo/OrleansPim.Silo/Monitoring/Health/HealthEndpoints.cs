namespace OrleansPim.Silo.Monitoring.Health;

/// <summary>The liveness and readiness probes.</summary>
internal static class HealthEndpoints
{
    /// <summary>The liveness probe, which checks no dependency.</summary>
    public const string LivePath = "/health/live";

    /// <summary>The readiness probe.</summary>
    public const string ReadyPath = "/health/ready";

    /// <summary>Load balancers of many kinds ask with HEAD.</summary>
    private static readonly string[] Methods = [HttpMethods.Get, HttpMethods.Head];

    public static void MapHealth(this IEndpointRouteBuilder routes)
    {
        routes.MapMethods(LivePath, Methods, () => TypedResults.Ok(new HealthAnswer("live", [])));
        routes.MapMethods(ReadyPath, Methods, (Readiness readiness) =>
        {
            var obstacles = readiness.Obstacles();
            return obstacles.Count == 0
                ? Results.Ok(new HealthAnswer("ready", obstacles))
                : Results.Json(new HealthAnswer("not ready", obstacles), statusCode: StatusCodes.Status503ServiceUnavailable);
        });
    }
}

/// <summary>The answer to a health check.</summary>
/// <param name="Status"><c>live</c>, <c>ready</c> or <c>not ready</c>.</param>
/// <param name="Obstacles">Human-readable reasons why the node is not ready.</param>
internal sealed record HealthAnswer(string Status, IReadOnlyList<string> Obstacles);
