using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Standing;

namespace OrleansPim.Replication.Repair.Resizing;

/// <summary>Takes the resize that the configuration records to its end, one region at a time.</summary>
/// <param name="regions">The five regions of this process.</param>
/// <param name="supervisor">Their supervisor, which fills a joining store as in any rebuild.</param>
/// <param name="notice">How long other processes get to learn of a step before it affects them. Safety does not depend on it.</param>
/// <param name="context">The clock, ids and options.</param>
/// <remarks>
/// All progress is in the configuration, and each change of it is a pure function that checks its precondition. So a coordinator may stop or pause at any
/// point, several may run at once, and the target may change. A step that was announced is always finished first.
/// </remarks>
internal sealed class ResizeCoordinator(RegionSet regions, RegionSupervisor supervisor, TimeSpan notice, RepairContext context)
{
    private readonly ConfigurationRegister _configuration = new(regions, context.Ids, context.Time, context.Options, context.Logger);
    private volatile ResizeStepRun? _run;
    private volatile string _activity = "starting";

    /// <summary>What it is doing, for operators.</summary>
    public string Activity => _activity;

    /// <summary>The resize as last read; <see langword="null"/> if there was none.</summary>
    public RegionResize? Resize { get; set; }

    /// <summary>The number of registers that the current step has moved.</summary>
    public long Moved => _run?.Moved ?? 0;

    /// <summary>Advances the resize as far as the regions allow now.</summary>
    /// <returns>Whether it has ended. Otherwise it waits for a region or for the supervisor.</returns>
    /// <exception cref="ReplicationException">Too few regions work now, or another process changed the configuration.</exception>
    /// <exception cref="Stores.RegionUnavailableException">A store does not respond.</exception>
    public async Task<bool> AdvanceAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var findings = await _configuration.LookAsync(cancellationToken);
            var known = await _configuration.ReadAsync(cancellationToken) ?? throw new CorruptReplicasException("The configuration is missing.");
            if (known.Resize is not { } resize)
            {
                // The resize counts as ended only once this process's supervisor has seen the end too, so that the operator's status shows it.
                Report(known.Incarnations.Count, "finished");
                return supervisor.Configuration?.Version >= known.Version && regions.ConfigurationId >= known.ConfigurationId;
            }

            Resize = resize;

            // Missing content does not make a spare region unready, because a store receives that content only once it votes.
            var unready = regions.Regions.Where((region, index) => region.Standing.IsQuarantined || !findings[index].IsListedIn(known)
                || (known.LacksContent(region.Name) && !known.IsSpare(region.Name))).ToList();
            if (resize is { Step: null, Remaining.Count: 0 })
            {
                await ChangeAsync(End, cancellationToken);
            }
            else if (unready.Find(region => resize.Target.Contains(region.Name)) is { } awaited)
            {
                Await(awaited, known);
                return false;
            }
            else if (resize.Step is { } step)
            {
                await RunAsync(step, known, cancellationToken);
            }
            else
            {
                await ChangeAsync(before => Announce(before, unready), cancellationToken);
            }
        }
    }

    // Safety would allow a step without this region. But the step would end with fewer copies than the operator expects.
    private void Await(Region region, ClusterConfiguration known)
    {
        var isJoining = known.IsSpare(region.Name) && region.Standing is { IsQuarantined: true, IsWithheld: false };
        if (isJoining)
            supervisor.OrderRebuild(region.Name, admits: true);
        Report(known.Resize!.Target.Count, isJoining ? $"filling region {region.Name}" : $"waiting until region {region.Name} is healthy");
    }

    private async Task RunAsync(ResizeStep step, ClusterConfiguration known, CancellationToken cancellationToken)
    {
        Report(known.Resize!.Target.Count, $"{(known.Voters.Contains(step.Region) ? "removing" : "adding")} region {step.Region}");
        await context.Clock.DelayAsync(notice, cancellationToken);
        var run = _run = _run?.Version == known.Version ? _run : new ResizeStepRun(regions, _configuration, known, context);
        await run.RunAsync(cancellationToken);
        await ChangeAsync(
            before => before.Resize is { } resize && resize.Step == step
                ? before with { ConfigurationId = step.ConfigurationId, Resize = resize with { Voters = resize.NextVoters!, Step = null } }
                : before,
            cancellationToken);
        _run = null;
    }

    // Of two regions that leave, a failed one goes first, so that the four others still tolerate a failure.
    private static ClusterConfiguration Announce(ClusterConfiguration before, List<Region> unready)
    {
        if (before.Resize is not { Step: null, Remaining: [_, ..] remaining } resize)
            return before;
        var region = remaining.OrderByDescending(name => unready.Exists(other => other.Name == name)).First();
        var position = before.Incarnations.Keys.Count(name => string.CompareOrdinal(name.Value, region.Value) < 0);
        return before with { Resize = resize with { Step = new ResizeStep(RegionResize.IdAfter(before.Version, position), region) } };
    }

    private static ClusterConfiguration End(ClusterConfiguration before) => before.Resize is { Step: null, Remaining.Count: 0 } resize
        ? before with { Resize = null, Incarnations = before.Incarnations.Where(line => resize.Target.Contains(line.Key)).ToDictionary() }
        : before;

    private Task<ClusterConfiguration> ChangeAsync(Func<ClusterConfiguration, ClusterConfiguration> change, CancellationToken cancellationToken) =>
        _configuration.ChangeAsync(before => change(before ?? throw new CorruptReplicasException("The configuration is missing.")), cancellationToken);

    private void Report(int count, string activity)
    {
        if (activity != _activity)
            RepairLog.Resizing(context.Logger, count, _activity = activity);
    }
}
