using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Items;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Faults;

/// <summary>Gives a silo the <see cref="ReleaseDefect"/> of its settings. Without that setting, no call passes through this filter.</summary>
internal sealed class DefectiveRelease(NodeSettings settings, IGrainFactory grains, TimeProvider time) : IIncomingGrainCallFilter
{
    private const string Prefix = "drill-rollout-";

    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(1.5);

    private int _calls;

    /// <inheritdoc/>
    public async Task Invoke(IIncomingGrainCallContext context)
    {
        var subscriber = context.Grain is ISubscriberGrain ? context.TargetId.Key.ToString()! : "";
        var defect = subscriber.StartsWith(Prefix, StringComparison.Ordinal) ? settings.Faults.Release : ReleaseDefect.None;
        if (defect == ReleaseDefect.Fail && Interlocked.Increment(ref _calls) % 10 == 0)
            throw new UnavailableException("Injected fault: this simulated version fails one call in ten.");
        if (defect == ReleaseDefect.Slow)
            await Task.Delay(Delay, time);
        if (defect is not (ReleaseDefect.Overwrite or ReleaseDefect.Delete or ReleaseDefect.Rare)
            || context.Request.GetArgument(0) is not ChangeRequest { Changes: [PutItem put] } request
            || (defect == ReleaseDefect.Rare && Interlocked.Increment(ref _calls) % 100 != 0)
            || await FindVictimAsync(subscriber, put, request) is not { } victim)
        {
            await context.Invoke();
            return;
        }

        // The caller gets the result that it expects, so only the ledger shows the damage.
        context.Request.SetArgument(0, request with { Changes = [put, Damage(victim, defect)] });
        await context.Invoke();
        if (context.Result is ChangeResult result)
            context.Result = result with { Outcomes = [.. result.Outcomes.Take(1)] };
    }

    private static Change Damage(ItemInfo victim, ReleaseDefect defect) => defect == ReleaseDefect.Delete
        ? new DeleteItem { Collection = victim.Collection, Name = victim.Name }
        : new PutItem
        {
            Collection = victim.Collection,
            Name = victim.Name,
            Uid = victim.Uid,
            Component = victim.Component,
            ContentType = victim.ContentType,
            Body = "garbage"u8.ToArray(),
        };

    private async Task<ItemInfo?> FindVictimAsync(string subscriber, PutItem put, ChangeRequest request)
    {
        var page = await grains.GetGrain<ISubscriberGrain>(subscriber).ListAsync(new ListRequest { Collection = put.Collection }, CancellationToken.None);
        var others = page?.Items.Select(item => item.Info).Where(item => item.Name != put.Name).ToList() ?? [];
        return others.Count == 0 ? null : others[(int)((uint)request.RequestId.Value.GetHashCode() % others.Count)];
    }
}
