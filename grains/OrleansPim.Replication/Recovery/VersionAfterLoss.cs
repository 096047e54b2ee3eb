using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Standing;

namespace OrleansPim.Replication.Recovery;

/// <summary>Has whatever follows a loss outrank all that was before it, also what a region holds that is silent now and returns later (rule B6).</summary>
/// <remarks>
/// The highest ballot wins, and those who knew it may be lost or silent. But every quorum knows the newest version of the configuration, and leaders begin above the
/// ballots of all versions before the one that followed the last loss. So such a version is chosen first, and whoever leads a register from then on outranks them all.
/// </remarks>
internal static class VersionAfterLoss
{
    /// <summary>Chooses one before a ledger goes on from less than it may have had, or begins anew.</summary>
    /// <exception cref="ReplicationException">It cannot be told whether one was chosen: nothing may be written yet.</exception>
    public static async Task ChooseAsync(LedgerSettings settings, CancellationToken cancellationToken)
    {
        // Without a configuration nobody but a test has regions that vote.
        var (regions, known) = (settings.Regions, settings.Regions.Version);
        if (known == 0)
            return;
        await regions.Losses.TakeAsync(cancellationToken);
        try
        {
            // Many are given up at once after a disaster: a version that was chosen since this was asked for is as good.
            if (regions.Version < known + ClusterRecovery.VersionMargin)
                await ChangeAfterLossAsync(regions, settings.NewContext(), static before => before with { }, cancellationToken);
        }
        finally
        {
            regions.Losses.Release();
        }
    }

    /// <summary>Changes the configuration because of a loss.</summary>
    /// <param name="regions">Of which a quorum votes.</param>
    /// <param name="context">What the parts of repair share.</param>
    /// <param name="change">Pure; the same object means that nothing has to be written.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>The configuration as it now is.</returns>
    /// <exception cref="ReplicationException">It was not changed, or it cannot be told.</exception>
    public static Task<ClusterConfiguration> ChangeAfterLossAsync(
        RegionSet regions, RepairContext context, Func<ClusterConfiguration, ClusterConfiguration> change, CancellationToken cancellationToken) => ChangeAsync(
        regions,
        context,
        before => change(before) is var after && ReferenceEquals(before, after) ? before : after with { Version = before.Version + ClusterRecovery.VersionMargin },
        regions.Version + ClusterRecovery.VersionMargin,
        cancellationToken);

    /// <summary>Changes the configuration without a loss.</summary>
    /// <inheritdoc cref="ChangeAfterLossAsync"/>
    public static Task<ClusterConfiguration> ChangeAsync(
        RegionSet regions, RepairContext context, Func<ClusterConfiguration, ClusterConfiguration> change, CancellationToken cancellationToken) =>
        ChangeAsync(regions, context, change, outranked: 0, cancellationToken);

    private static async Task<ClusterConfiguration> ChangeAsync(
        RegionSet regions, RepairContext context, Func<ClusterConfiguration, ClusterConfiguration> change, long outranked, CancellationToken cancellationToken)
    {
        var register = new ConfigurationRegister(regions, context.Ids, context.Time, context.Options, context.Logger);
        await register.LookAsync(cancellationToken);
        var now = await register.ChangeAsync(
            before => before is null ? throw new CorruptReplicasException("The configuration is missing.") : change(before), outranked, cancellationToken);

        // Not only with the next inspection: whoever asked may look, or write, at once.
        regions.Learn(now.Version);
        regions.Learn(now.Recovery);
        return now;
    }
}
