using Microsoft.Extensions.DependencyInjection;

namespace OrleansPim.Grains.Subscribers;

/// <summary>The part of <see cref="SubscriberGrain"/> that leaves a silo which must not host it, before its first call runs.</summary>
/// <remarks>
/// Placement alone cannot keep a subscriber from a silo: a caller with a cached address skips it, and the addressed silo then activates the grain. Orleans
/// forwards the waiting calls of an activation that migrates, so the caller sees no error.
/// </remarks>
internal abstract class HostedGrain : Grain
{
    /// <inheritdoc/>
    public override Task OnActivateAsync(CancellationToken cancellationToken)
    {
        if (GrainContext.ActivationServices.GetServices<IHostingRule>().Any(rule => rule.Refuses(GrainContext.GrainId.Key.ToString()!)))
            MigrateOnIdle();
        return Task.CompletedTask;
    }
}

/// <summary>Decides which subscribers this silo must not host. A host without such a rule hosts everybody.</summary>
internal interface IHostingRule
{
    /// <summary>Whether the subscriber must not be served here. Placement must then choose another silo.</summary>
    bool Refuses(string subscriber);
}
