using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace OrleansPim.Client;

/// <summary>Checks that subscribers can be served: a silo responds, and a quorum of regions responds to that silo.</summary>
/// <remarks>The check authenticates a subscriber that does not exist, which reads the regions every time. Thread-safe.</remarks>
public sealed class PimHealthCheck(PimClient client) : IHealthCheck
{
    private static readonly SubscriberId Nobody = SubscriberId.Parse("health-check");

    /// <inheritdoc/>
    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(context);
        try
        {
            await client.Operator.Subscriber(Nobody).AuthenticateAsync(Nobody.Value, cancellationToken).ConfigureAwait(false);
            return HealthCheckResult.Healthy("A quorum of regions responds.");
        }
        catch (PimException exception)
        {
            return new HealthCheckResult(context.Registration?.FailureStatus ?? HealthStatus.Unhealthy, exception.Message, exception);
        }
    }
}
