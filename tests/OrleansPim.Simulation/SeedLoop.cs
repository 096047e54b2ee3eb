using System.Diagnostics;
using OrleansPim.Simulation.Background;
using OrleansPim.Simulation.Backups;
using OrleansPim.Simulation.Crowded;

namespace OrleansPim.Simulation;

/// <summary>Runs many seeds, several at a time, each on one thread of its own.</summary>
internal sealed class SeedLoop(RunSettings settings, TextWriter output)
{
    private const int ReportedFailures = 5;

    /// <summary>The first seed of each kind of added run, and for how many ordinary seeds one such run is added.</summary>
    private static readonly (ulong FirstSeed, int Interval)[] AddedRuns =
    [
        (BackgroundScenario.FirstSeed, 100), (BusyRebuildScenario.FirstSeed, 200), (BusyGarbageScenario.FirstSeed, 200),
        (ResumedUploadScenario.FirstSeed, 250), (CrowdedScenario.FirstSeed, 125), (BackupScenario.FirstSeed, 50),
        (SharedRebuildScenario.FirstSeed, 500), (Resizing.ResizeScenario.FirstSeed, 500), (Encryption.EncryptionScenario.FirstSeed, 125),
        (LateDeleteScenario.FirstSeed, 500), (Encryption.RingLossScenario.FirstSeed, 500), (Invitations.InvitationScenario.FirstSeed, 125),
        (EarlyRetryScenario.FirstSeed, 500), (Subscribers.SubscriberScenario.FirstSeedWithResyncs, 100), (Encryption.RotationScenario.FirstSeed, 250),
        (Homes.BallotScenario.FirstSeed, 100), (Homes.TermScenario.FirstSeed, 50), (Homes.HeadKeeping.FirstSeed, 20),
    ];

    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(5);
    private readonly Lock _gate = new();
    private readonly Coverage _coverage = new();
    private readonly Stopwatch _watch = Stopwatch.StartNew();
    private readonly List<SeedResult> _failures = [];
    private TimeSpan _reportAt = ReportInterval;
    private long _next = -1;
    private int _passed;

    // A range that starts among the added runs plays only that kind.
    private bool IsOfOneKind => settings.FirstSeed >= BackgroundScenario.FirstSeed;

    // The distance of each run's seed from the first seed.
    private ulong[] Offsets { get; } =
    [
        .. AddedRuns.Where(_ => settings.FirstSeed < BackgroundScenario.FirstSeed).Prepend((FirstSeed: 0UL, Interval: 1))
            .SelectMany(kind => Enumerable.Range(0, settings.Seeds / kind.Interval).Select(index => kind.FirstSeed + (ulong)index)),
    ];

    private int Runs => Offsets.Length;

    /// <summary>Runs all seeds.</summary>
    /// <returns>How many passed and how many failed.</returns>
    public (int Passed, int Failed) Run()
    {
        var threads = Enumerable.Range(0, settings.Workers).Select(_ => new Thread(Work)).ToList();
        threads.ForEach(thread => thread.Start());
        threads.ForEach(thread => thread.Join());
        Progress();
        _coverage.Print(output);
        foreach (var failure in _failures.OrderBy(failure => failure.Seed).Take(ReportedFailures))
            FailureReport.Print(failure, (limits, isTraced) => SeedResult.Run(failure.Seed, isTraced, limits), output);
        return (_passed, _failures.Count + (MeetsAll() ? 0 : 1));
    }

    // A fault that is never injected any more, or a schedule that never comes about, proves nothing, and nobody would notice.
    private bool MeetsAll()
    {
        List<string> unmet = IsOfOneKind || settings.Seeds < RunSettings.SeedsThatMeetAll ? [] :
        [
            .. _coverage.Unmet.Select(kind => $"met no fault of the kind {kind}"),
            .. _coverage.Unplayed.Select(name => $"never went as the transcript of '{name}' says"),
            .. _coverage.Unreached.Select(state => $"never reached the state '{state}'"),
        ];
        foreach (var what in unmet)
            output.WriteLine($"FAILED: {settings.Seeds} seeds {what}.");
        return unmet.Count == 0;
    }

    private void Work()
    {
        while (Interlocked.Increment(ref _next) is var index && index < Runs)
            Take(SeedResult.Run(settings.FirstSeed + Offsets[index], isTraced: false, settings.Limits));
    }

    private void Take(SeedResult result)
    {
        lock (_gate)
        {
            _coverage.Add(result);
            if (result.Violation is null)
                _passed++;
            else
                _failures.Add(result);
            if (result.Violation is { } violation)
                output.WriteLine($"seed {result.Seed} FAILED: {violation.Checker}: {violation.Message.Split('\n')[0]}");
            if (_watch.Elapsed < _reportAt)
                return;
            _reportAt = _watch.Elapsed + ReportInterval;
            Progress();
        }
    }

    private void Progress()
    {
        var done = _passed + _failures.Count;
        var seconds = _watch.Elapsed.TotalSeconds;
        var steps = _coverage.Steps / Math.Max(1, done);
        output.WriteLine($"{done} of {Runs} seeds, {done / seconds:F1} a second, {steps} steps a seed, {_failures.Count} failed");
    }
}
