using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Orleans.Metadata;
using OrleansPim.Grains.Subscribers;
using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.Rollouts;

/// <summary>Migrates the subscribers that are active on this silo, but belong on a silo of the other version, and refuses new such activations.</summary>
/// <remarks>Subscribers leave a new version all at once. They leave the old one slowly and only while they are idle, so that no call fails.</remarks>
internal sealed class SubscriberMover(LocalSubscribers subscribers, RolloutWatch watch, ILocalSiloDetails silo) : IPeriodicJob, IHostingRule
{
    private const int MaximumPlannedMoves = 200;

    private int _offset;

    public TimeSpan Period => TimeSpan.FromSeconds(1);

    /// <inheritdoc/>
    /// <remarks>An old silo refuses nobody, so a subscriber has a host even while two silos have different plans.</remarks>
    public bool Refuses(string subscriber) =>
        watch.Plan is var plan && Applies(plan) && !plan.IsOld(silo.SiloAddress) && plan.IsMisplaced(subscriber, silo.SiloAddress);

    /// <inheritdoc/>
    public Task RunAsync(CancellationToken cancellationToken)
    {
        var (plan, local) = (watch.Plan, silo.SiloAddress);
        if (!Applies(plan))
            return Task.CompletedTask;
        var isUrgent = !plan.IsOld(local);
        var misplaced = subscribers.All.Where(context => plan.IsMisplaced(context.GrainId.Key.ToString()!, local)).ToArray();

        // The starting point rotates. Busy subscribers do not move, and could otherwise fill every run's batch.
        _offset = (_offset + MaximumPlannedMoves) % Math.Max(1, misplaced.Length);
        foreach (var context in isUrgent ? misplaced : misplaced.Skip(_offset).Concat(misplaced.Take(_offset)).Take(MaximumPlannedMoves))
            context.Scheduler.QueueAction(() => (context.GrainInstance as SubscriberGrain)?.Move(isUrgent));
        return Task.CompletedTask;
    }

    private bool Applies(RolloutPlan plan) => plan.IsConfining && plan.Rollout.Id != Guid.Empty && plan.Silos.ContainsKey(silo.SiloAddress);
}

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
