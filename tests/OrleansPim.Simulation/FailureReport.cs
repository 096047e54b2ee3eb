using OrleansPim.Simulation.Background;
using OrleansPim.Simulation.Registers;
using OrleansPim.TestKit.Simulation;

namespace OrleansPim.Simulation;

/// <summary>Shows a person how a run failed.</summary>
internal static class FailureReport
{
    private const int LastLines = 60;

    /// <summary>Prints the violation, the last steps of the least run that ends in it, and the commands that replay both.</summary>
    /// <param name="failure">The run that failed.</param>
    /// <param name="run">Runs its seed once more, traced or not.</param>
    /// <param name="output">Where to.</param>
    public static void Print(SeedResult failure, Func<RunLimits, bool, SeedResult> run, TextWriter output)
    {
        output.WriteLine();
        output.WriteLine($"seed {failure.Seed}: {failure.Violation!.Checker}: {failure.Violation.Message}");
        if (run(RunLimits.None, false).Digest != failure.Digest)
            output.WriteLine("  The second run of the seed went another way: the simulation is not deterministic.");

        // These runs ignore limits, so there is nothing to leave out.
        var least = failure.Seed >= BackgroundScenario.FirstSeed ? RunLimits.None : FailureShrinker.Find(failure, limits => run(limits, false));
        var traced = run(least, true);
        var trace = traced.World.Trace;
        output.WriteLine($"the least that still fails: {trace.Count} lines after {traced.Steps} of {failure.Steps} steps: {traced.Violation?.Message}");
        foreach (var line in trace.Take(1).Concat(trace.Skip(1).SkipLast(LastLines).Where(IsFault)).Concat(trace.Skip(1).TakeLast(LastLines)))
            output.WriteLine($"  {line}");
        output.WriteLine($"replay: dotnet run --project tests/OrleansPim.Simulation -c Release -- --seed {failure.Seed}{least} --trace");
        output.WriteLine($"the whole of it: dotnet run --project tests/OrleansPim.Simulation -c Release -- --seed {failure.Seed} --trace");
    }

    private static bool IsFault(string line) => line.Contains(" FAULT ", StringComparison.Ordinal) || line.Contains("heals", StringComparison.Ordinal);
}

/// <summary>Goal: a trace that a person can read. Method: leave out one kind of fault after the other, and time, as long as the same checker speaks.</summary>
/// <remarks>Delta debugging, greedily (Zeller, Hildebrandt, "Simplifying and Isolating Failure-Inducing Input", 2002, section 3).</remarks>
internal static class FailureShrinker
{
    private static readonly FaultKind[] Kinds =
    [
        FaultKind.RequestLost, FaultKind.AnswerLost, FaultKind.RequestDuplicated, FaultKind.RequestDelayed, FaultKind.RegionOutage,
        FaultKind.RegionSlow, FaultKind.Partition, FaultKind.ProcessFrozen, FaultKind.ProcessKilled, FaultKind.ClockJump, FaultKind.StoreWiped,
        FaultKind.StoreDeleted, FaultKind.StoreRolledBack, FaultKind.BlobDeleted, FaultKind.BlobCorrupted, FaultKind.BlobTorn,
        FaultKind.BlobSwapped, FaultKind.RecordForged, FaultKind.MarkerForged, FaultKind.WitnessForged, FaultKind.TwoClusters, FaultKind.RegionReplaced,
    ];

    private static readonly double[] Durations = [1, 2, 4, 8];

    /// <summary>The least that still fails.</summary>
    /// <param name="failure">The run that failed.</param>
    /// <param name="run">Runs its seed once more.</param>
    public static RunLimits Find(SeedResult failure, Func<RunLimits, SeedResult> run)
    {
        var least = RunLimits.None;
        foreach (var limits in Durations.Select(seconds => least with { Seconds = seconds }))
        {
            if (!Fails(limits))
                continue;
            least = limits;
            break;
        }

        foreach (var kind in Kinds)
        {
            var limits = least with { Without = [.. least.Without, kind] };
            if (Fails(limits))
                least = limits;
        }

        return least;

        bool Fails(RunLimits limits) => run(limits).Violation?.Checker == failure.Violation!.Checker;
    }
}
