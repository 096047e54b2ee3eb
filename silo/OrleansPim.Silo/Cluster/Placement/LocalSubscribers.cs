using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Orleans.Metadata;
using OrleansPim.Grains.Subscribers;

namespace OrleansPim.Silo.Cluster.Placement;

/// <summary>Lists the activations of subscribers on this silo. Thread-safe.</summary>
internal sealed class LocalSubscribers : IConfigureGrainContextProvider, IConfigureGrainContext
{
    /// <summary>The grain type that Orleans derives from the name of <see cref="SubscriberGrain"/>.</summary>
    public static readonly GrainType Type = GrainType.Create("subscriber");

    private readonly ConcurrentDictionary<IGrainContext, bool> _contexts = new(ReferenceEqualityComparer.Instance);

    public IEnumerable<IGrainContext> All => _contexts.Select(entry => entry.Key);

    /// <inheritdoc/>
    public bool TryGetConfigurator(GrainType grainType, GrainProperties properties, [NotNullWhen(true)] out IConfigureGrainContext? configurator) =>
        (configurator = grainType == Type ? this : null) is not null;

    /// <inheritdoc/>
    public void Configure(IGrainContext context)
    {
        _contexts[context] = true;
        context.Deactivated.ContinueWith(
            _ => _contexts.TryRemove(context, out var _), CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default).Ignore();
    }
}
