using OrleansPim.Simulation.Mutants;
using OrleansPim.Simulation.Registers;

namespace OrleansPim.Simulation;

/// <summary>Every seed that has ever failed. The gate runs them all.</summary>
/// <remarks>A change to the code or to a scenario can shift a seed's schedule, so a seed here does not replace the regression test of its bug.</remarks>
internal static class RegressionSeeds
{
    private static readonly ulong[] Seeds =
    [
        2, 3, 4, 5, 16, 23, 28, 48, 82, 174, 237, 439, 518, 571, 656, 686, 919, 1067, 1166, 1178, 1560, 1666, 2376, 2496, 3114, 4188, 5176,
        10139, 16166, 19115, 38178, 43179, 108589, 109138, 111234, 213653, 555301,
        412316049, 412316986, 412318650,
        1099890002,
        1500000034, 1500000035, 1500000050, 1500000065, 1500000073, 1500000077, 1500000083, 1500000086, 1500000095, 1500000101,
        1543080014, 1543080020, 1543080035, 1599890038,
        1770000006, 1900000013, 1900000075, 1912310031, 1950000024, 1950000277,
        2000000010, 2000000059, 2000000065, 2000000073, 2000000076, 2000000180, 2000001246, 2000001594, 2000001802, 2000033552, 2000033775,
        2000033900, 2000067153, 2003220007, 2112310022, 2192310060, 2202310182,
    ];

    // These failed in the mutant run, where the mutant selects the kind of scenario instead of the seed.
    private static readonly (ulong Seed, string ScenarioOf)[] SeedsOfMutantRuns =
        [(79, "garbage collection of a live segment"), (339, "outbox: unmarked changes send")];

    /// <summary>Runs them, and prints a command that repeats each failure.</summary>
    /// <returns>How many passed and how many failed.</returns>
    public static (int Passed, int Failed) Run(TextWriter output)
    {
        var runs = Seeds.Select(seed => (Options: $"--seed {seed}", Result: SeedResult.Run(seed, isTraced: false, RunLimits.None)))
            .Concat(SeedsOfMutantRuns.Select(run => ($"--seed {run.Seed} --scenario-of \"{run.ScenarioOf}\"", RunScenarioOf(run.ScenarioOf, run.Seed))));
        var (passed, failed) = (0, 0);
        foreach (var (options, result) in runs)
        {
            if (result.Violation is not { } violation)
            {
                passed++;
                continue;
            }

            failed++;
            output.WriteLine($"seed {result.Seed} FAILED again: {violation.Checker}: {violation.Message}");
            output.WriteLine($"replay: dotnet run --project tests/OrleansPim.Simulation -- {options} --trace");
        }

        output.WriteLine($"regressions: {passed + failed} seeds that once failed, {failed} of them fail again");
        return (passed, failed);
    }

    private static SeedResult RunScenarioOf(string name, ulong seed) => MutantTrial.RunScenarioOf(
        MutantCatalog.All.FirstOrDefault(mutant => mutant.Name == name) ?? throw new InvalidOperationException($"Seed {seed} names no mutant: '{name}'."),
        seed, RunLimits.None, isTraced: false);
}
