using OrleansPim.Simulation.Background;
using OrleansPim.Simulation.Backups;
using OrleansPim.Simulation.Crowded;

namespace OrleansPim.Simulation;

/// <summary>Chooses the seeds of a run: the requested ones, and some of each added scenario.</summary>
internal static class SeedSelection
{
    /// <summary>Each added scenario has at least this many seeds, before those of the next one begin.</summary>
    public const ulong SeedsOfScenario = 5_000_000;

    /// <summary>The first seed of each kind of added run, and for how many ordinary seeds one such run is added.</summary>
    public static IReadOnlyList<(ulong FirstSeed, int Interval)> AddedRuns { get; } =
    [
        (BackgroundScenario.FirstSeed, 100), (BusyRebuildScenario.FirstSeed, 200), (BusyGarbageScenario.FirstSeed, 200),
        (ResumedUploadScenario.FirstSeed, 250), (CrowdedScenario.FirstSeed, 125), (BackupScenario.FirstSeed, 50),
        (SharedRebuildScenario.FirstSeed, 500), (Resizing.ResizeScenario.FirstSeed, 500), (Encryption.EncryptionScenario.FirstSeed, 125),
        (LateDeleteScenario.FirstSeed, 500), (Encryption.RingLossScenario.FirstSeed, 500), (Invitations.InvitationScenario.FirstSeed, 125),
        (EarlyRetryScenario.FirstSeed, 500), (Subscribers.SubscriberScenario.FirstSeedWithResyncs, 100), (Encryption.RotationScenario.FirstSeed, 250),
        (Homes.BallotScenario.FirstSeed, 100), (Homes.TermScenario.FirstSeed, 50), (Homes.HeadKeeping.FirstSeed, 20),
        (Survivors.SurvivorScenario.FirstSeed, 125), (Homes.LeaseScenario.FirstSeed, 100),
    ];

    /// <summary>A range that starts among the added runs plays only that kind.</summary>
    public static bool IsOfOneKind(ulong firstSeed) => firstSeed >= BackgroundScenario.FirstSeed;

    public static IReadOnlyList<ulong> Of(ulong firstSeed, int count)
    {
        var requested = Enumerable.Range(0, count).Select(index => firstSeed + (ulong)index).ToList();
        if (IsOfOneKind(firstSeed))
            return requested;
        var added =
            from kind in AddedRuns
            from seed in requested.Take(count / kind.Interval)
            select kind.FirstSeed + (seed % SeedsOfScenario);
        return [.. requested, .. added];
    }
}
