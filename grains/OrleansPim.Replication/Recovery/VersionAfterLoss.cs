using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Standing;

namespace OrleansPim.Replication.Recovery;

/// <summary>
/// Makes every write after a data loss outrank all earlier ones, including those in a region that is unreachable now and returns later (rule B6).
/// </summary>
/// <remarks>
/// <para>The highest ballot wins, but the stores that know the highest ballot may be lost or unreachable. The argument therefore uses the configuration:</para>
/// <para>1. Before a register continues after a loss, this class raises the configuration's version by <see cref="ClusterRecovery.VersionMargin"/>.</para>
/// <para>2. Every quorum knows the newest version of the configuration.</para>
/// <para>3. A leader that knows the raised version starts above its <see cref="Ballot.FloorOf"/>, which exceeds the ballots of all earlier versions.</para>
/// </remarks>
internal static class VersionAfterLoss
{
    private const int MaximumAttempts = 4;

    /// <summary>Raises the version. Call this before a ledger continues from a possibly incomplete history, or is created again.</summary>
    /// <exception cref="ReplicationException">It is unknown whether the version was raised, so the caller must not write yet.</exception>
    public static async Task ChooseAsync(LedgerSettings settings, CancellationToken cancellationToken)
    {
        // Only tests have voting regions without a configuration.
        var (regions, known) = (settings.Regions, settings.Regions.Version);
        if (known == 0)
            return;
        await regions.Losses.TakeAsync(cancellationToken);
        try
        {
            // After a disaster, many losses are accepted at once. A raise that happened since this call began serves this caller too.
            if (regions.Version < known + ClusterRecovery.VersionMargin)
                await ChangeAfterLossAsync(regions, settings.NewContext(), static before => before with { }, cancellationToken);
        }
        finally
        {
            regions.Losses.Release();
        }
    }

    /// <summary>Changes the configuration and raises its version by the margin.</summary>
    /// <param name="regions">The regions, of which a quorum must have a vote.</param>
    /// <param name="context">The clock, ids and options.</param>
    /// <param name="change">
    /// A pure function from the current configuration to the new one. If it returns its argument, nothing is written. It is applied again after a lost race,
    /// possibly to its own result.
    /// </param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>The resulting configuration.</returns>
    /// <exception cref="ReplicationException">The change failed, or its outcome is unknown.</exception>
    public static Task<ClusterConfiguration> ChangeAfterLossAsync(
        RegionSet regions, RepairContext context, Func<ClusterConfiguration, ClusterConfiguration> change, CancellationToken cancellationToken) => ChangeAsync(
        regions,
        context,
        before => change(before) is var after && ReferenceEquals(before, after)
            ? before
            : after with { Version = before.Version + ClusterRecovery.VersionMargin },
        regions.Version + ClusterRecovery.VersionMargin,
        cancellationToken);

    /// <summary>Changes the configuration without the margin, because no data was lost.</summary>
    /// <inheritdoc cref="ChangeAfterLossAsync"/>
    public static Task<ClusterConfiguration> ChangeAsync(
        RegionSet regions, RepairContext context, Func<ClusterConfiguration, ClusterConfiguration> change, CancellationToken cancellationToken) =>
        ChangeAsync(regions, context, change, outranked: 0, cancellationToken);

    // During a recovery, other silos and the rebuilds of regions write this register too, and may overtake an attempt.
    private static Task<ClusterConfiguration> ChangeAsync(
        RegionSet regions, RepairContext context, Func<ClusterConfiguration, ClusterConfiguration> change, long outranked, CancellationToken cancellationToken)
    {
        var loop = new UpdateLoop(MaximumAttempts)
        {
            BeforeRetryAsync = (attempt, _, stop) => context.Clock.DelayAsync(context.Options.LaneDelay * (1 << attempt) * context.Ids.NextFraction(), stop),
        };
        return loop.RunAsync(_ => ChangeOnceAsync(regions, context, change, outranked, cancellationToken), cancellationToken);
    }

    private static async Task<ClusterConfiguration> ChangeOnceAsync(
        RegionSet regions, RepairContext context, Func<ClusterConfiguration, ClusterConfiguration> change, long outranked, CancellationToken cancellationToken)
    {
        var register = new ConfigurationRegister(regions, context.Ids, context.Time, context.Options, context.Logger);
        await register.LookAsync(cancellationToken);
        var now = await register.ChangeAsync(
            before => before is null ? throw new CorruptReplicasException("The configuration is missing.") : change(before), outranked, cancellationToken);

        // The caller may read or write at once, so the regions cannot wait for the next inspection to learn of the change.
        regions.Learn(now.Version);
        regions.Learn(now.Recovery, now.DisplacedRestore);
        return now;
    }
}
