using OrleansPim.Simulation.Background;
using OrleansPim.Simulation.Backups;
using OrleansPim.Simulation.Checks;
using OrleansPim.Simulation.Crowded;
using OrleansPim.Simulation.Directed;
using OrleansPim.Simulation.Encryption;
using OrleansPim.Simulation.Registers;
using OrleansPim.Simulation.Resizing;
using OrleansPim.Simulation.Scenarios;
using OrleansPim.Simulation.Shares;
using OrleansPim.Simulation.Subscribers;

namespace OrleansPim.Simulation;

/// <summary>What one seed came to.</summary>
/// <param name="Seed">The seed.</param>
/// <param name="Violation">What was violated; <see langword="null"/> if nothing was.</param>
/// <param name="Steps">How many continuations, messages and timers ran.</param>
/// <param name="Digest">Equal for equal runs.</param>
/// <param name="World">The simulated world at its end.</param>
internal sealed record SeedResult(ulong Seed, Violation? Violation, long Steps, ulong Digest, RegisterWorld World)
{
    // Half of the seeds that are left to chance work on bare registers, the other half on subscribers.
    private const ulong Interval = 8;

    /// <summary>Runs one seed: every fourth is a directed scenario, five of sixteen are of subscribers and one of a share, the others of registers.</summary>
    /// <remarks>
    /// From <see cref="BackgroundScenario.FirstSeed"/> on, seeds alternate between the scrub and the garbage collection. From
    /// <see cref="SharedRebuildScenario.FirstSeed"/> on, several silos share a rebuild. From
    /// <see cref="BusyRebuildScenario.FirstSeed"/> on, they rebuild a region beside a busy subscriber, and from
    /// <see cref="BusyGarbageScenario.FirstSeed"/> on, they collect its garbage. From <see cref="CrowdedScenario.FirstSeed"/> on, they play crowded silos. From
    /// <see cref="BackupScenario.FirstSeed"/> on, they play backups and a full restore. From <see cref="ResizeScenario.FirstSeed"/> on, they change
    /// the number of regions. From <see cref="EncryptionScenario.FirstSeed"/> on, they convert a deployment and rotate its keys. From
    /// <see cref="RingLossScenario.FirstSeed"/> on, they lose the key ring. From <see cref="LateDeleteScenario.FirstSeed"/> on, a collector's deletes are late.
    /// From <see cref="Invitations.InvitationScenario.FirstSeed"/> on, subscribers send invitations.
    /// From <see cref="ResumedUploadScenario.FirstSeed"/> on, uploads resume beside the collector.
    /// From <see cref="EarlyRetryScenario.FirstSeed"/> on, a retry meets its failing first attempt.
    /// From <see cref="SubscriberScenario.FirstSeedWithResyncs"/> on, an operator resyncs devices.
    /// From <see cref="Homes.BallotScenario.FirstSeed"/> on, writers continue under resting ballots.
    /// From <see cref="Homes.TermScenario.FirstSeed"/> on, they end terms.
    /// From <see cref="Homes.HeadKeeping.FirstSeed"/> on, silos keep heads under all faults.
    /// From <see cref="Homes.LeaseScenario.FirstSeed"/> on, silos answer from memory under leases.
    /// From <see cref="RotationScenario.FirstSeed"/> on, an operator rotates the key by command.
    /// From <see cref="Survivors.SurvivorScenario.FirstSeed"/> on, a forced recovery continues from the vault.
    /// </remarks>
    public static SeedResult Run(ulong seed, bool isTraced, RunLimits limits)
    {
        if (seed >= BackupScenario.FirstSeed)
            return Run(seed, new BackupScenario(seed, isTraced));
        if (seed >= Survivors.SurvivorScenario.FirstSeed)
            return Run(seed, new Survivors.SurvivorScenario(seed, isTraced));
        if (seed >= RotationScenario.FirstSeed)
            return Run(seed, new RotationScenario(seed, isTraced, limits));
        if (seed >= RingLossScenario.FirstSeed)
            return Run(seed, new RingLossScenario(seed, isTraced, limits));
        if (seed >= EncryptionScenario.FirstSeed)
            return Run(seed, new ConversionScenario(seed, isTraced, limits));
        if (seed >= Invitations.InvitationScenario.FirstSeed)
            return Run(seed, new Invitations.InvitationScenario(seed, isTraced, limits));
        if (seed >= CrowdedScenario.FirstSeed)
            return Run(seed, new CrowdedScenario(seed, isTraced, limits));
        if (seed >= Homes.LeaseScenario.FirstSeed)
            return Run(seed, new Homes.LeaseScenario(seed, isTraced));
        if (seed >= Homes.HeadKeeping.FirstSeed)
            return RunSubscribers(seed, isTraced, limits);
        if (seed >= Homes.TermScenario.FirstSeed)
            return Run(seed, new Homes.TermScenario(seed, isTraced));
        if (seed >= Homes.BallotScenario.FirstSeed)
            return Run(seed, new Homes.BallotScenario(seed, isTraced));
        if (seed >= SubscriberScenario.FirstSeedWithResyncs)
            return RunSubscribers(seed, isTraced, limits);
        if (seed >= EarlyRetryScenario.FirstSeed)
            return Run(seed, new EarlyRetryScenario(seed, isTraced));
        if (seed >= LateDeleteScenario.FirstSeed)
            return Run(seed, new LateDeleteScenario(seed, isTraced));
        if (seed >= ResumedUploadScenario.FirstSeed)
            return Run(seed, new ResumedUploadScenario(seed, isTraced));
        if (seed >= BusyGarbageScenario.FirstSeed)
            return Run(seed, new BusyGarbageScenario(seed, isTraced));
        if (seed >= ResizeScenario.FirstSeed)
            return Run(seed, seed % 2 == 1 ? new ServedResizeScenario(seed, isTraced) : new OutdatedResizeScenario(seed, isTraced));
        if (seed >= BusyRebuildScenario.FirstSeed)
            return Run(seed, new BusyRebuildScenario(seed, isTraced));
        if (seed >= SharedRebuildScenario.FirstSeed)
            return Run(seed, new SharedRebuildScenario(seed, isTraced));
        if (seed >= BackgroundScenario.FirstSeed)
            return Run(seed, seed % 2 == 1 ? new ScrubScenario(seed, isTraced) : new GarbageScenario(seed, isTraced));
        var directed = DirectedCatalog.Of(seed);
        if (directed is null && seed % (2 * Interval) == 2)
            return RunShares(seed, isTraced, limits);
        return directed is null && seed % Interval is 2 or 3 or 6 ? RunSubscribers(seed, isTraced, limits) : Run(seed, isTraced, limits, directed);
    }

    /// <summary>Runs one seed of registers: of a directed scenario, or of none.</summary>
    public static SeedResult Run(ulong seed, bool isTraced, RunLimits limits, DirectedScenario? directed) =>
        Run(seed, new RegisterScenario(seed, isTraced, limits, directed));

    /// <summary>Runs one seed of subscribers.</summary>
    public static SeedResult RunSubscribers(ulong seed, bool isTraced, RunLimits limits) => Run(seed, new SubscriberScenario(seed, isTraced, limits));

    /// <summary>Runs one seed of two subscribers with a share.</summary>
    public static SeedResult RunShares(ulong seed, bool isTraced, RunLimits limits) => Run(seed, new ShareScenario(seed, isTraced, limits));

    private static SeedResult Run(ulong seed, Scenario scenario)
    {
        var violation = scenario.Run();
        return new SeedResult(seed, violation, scenario.World.Scheduler.Steps, scenario.World.Scheduler.Digest, scenario.World);
    }
}
