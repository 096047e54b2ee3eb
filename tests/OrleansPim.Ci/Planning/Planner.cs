using OrleansPim.Ci.Jobs;
using OrleansPim.Ci.Results;

namespace OrleansPim.Ci.Planning;

/// <summary>Defines what the gate and the full run consist of.</summary>
internal sealed class Planner(Checkout checkout, IReadOnlyList<TestClass> classes, RecordedTimes times)
{
    /// <summary>The longest that one test of a cluster may take, and that a job of the lowest priority may wait for a processor.</summary>
    private static readonly TimeSpan LongSilence = TimeSpan.FromMinutes(50);

    /// <summary>The default tests, the promise tests, one slice of the slow classes, and the checks that take a few minutes.</summary>
    public Plan Gate()
    {
        var promises = classes.Where(one => one.Selection == Selection.Promise);
        var rotation = Rotation.Select(classes, times, checkout.CommitCount);
        return Arrange([.. promises, .. rotation], CommonChecks(), _ => true);
    }

    /// <summary>Every test and check.</summary>
    public Plan Full() => Full(_ => true);

    /// <summary>Those tests and checks of the full run that have these names.</summary>
    /// <exception cref="RefusalException">There is no name, or one of them no longer exists.</exception>
    public Plan Repeat(IReadOnlySet<string> names)
    {
        if (names.Count == 0)
            throw new RefusalException("Everything of the last full run has passed, so there is nothing to repeat.");
        var plan = Full(names.Contains);
        var unknown = names.Except(plan.ResultNames).ToList();
        if (unknown.Count > 0)
            throw new RefusalException($"These no longer exist: {string.Join(", ", unknown)}. Correct their names in {UnfinishedList.DefaultPath}.");
        return plan;
    }

    private Plan Full(Func<string, bool> isWanted)
    {
        // A promise test is also a slow test.
        var all = classes.Where(one => one.Selection != Selection.Promise);
        Job[] checks =
        [
            // The mutants come first, because their build needs the compiler server, which is still warm.
            Simulation("mutants", "--mutants", "--seeds", "400"),
            Simulation("1,000 new seeds", "--first-seed", $"{checkout.FirstNewSeed}", "--seeds", "1000"),
            Simulation("determinism", "--identity"),
            .. CommonChecks(),
        ];
        return Arrange([.. all], checks, isWanted);
    }

    private static Job[] CommonChecks() =>
    [
        // Fewer seeds would not check that the simulation reaches every kind of fault.
        Simulation("2,000 seeds and the regression seeds", "--seeds", "2000", "--regressions"),
        new Check("fuzzer", "dotnet", Program("Fuzz"), "--inputs", "150000") { MaximumSilence = LongSilence },

        // Only white space: the build has checked the code style, and the Tidy tests check the order of usings.
        new Check("format", "dotnet", "format", "whitespace", "--folder", "--verify-no-changes", "--exclude", "**/bin/", "**/obj/", "**/node_modules/")
        {
            MaximumSilence = LongSilence,
        },
    ];

    // Only the simulation runs long enough to gain from profile-guided optimization.
    private static Check Simulation(string name, params string[] arguments) => new($"simulation: {name}", ["dotnet", Program("Simulation"), .. arguments])
    {
        Variables = { ["DOTNET_TieredPGO"] = "1" },
        MaximumSilence = LongSilence,
    };

    private static string Program(string name) => $"tests/OrleansPim.{name}/bin/Debug/net11.0/OrleansPim.{name}.dll";

    private Plan Arrange(IReadOnlyList<TestClass> selected, Job[] checks, Func<string, bool> isWanted)
    {
        var wanted = selected.Where(one => isWanted(one.Name)).ToList();
        var timed = wanted.Where(one => one.Selection == Selection.Timed).ToList();
        var heavy = wanted.Except(timed).Where(one => one.IsHeavy).ToList();
        var fillers = wanted.Except(timed).Except(heavy).Where(one => one.IsBackground).ToList();
        var light = wanted.Except(timed).Except(heavy).Except(fillers);
        Job[] defaultTests = [new DefaultTests(Path.Combine(checkout.LogFolder, "dotnet-test"), checkout.Assemblies.Count)];

        Stage[] stages =
        [
            new("dotnet test", Width: 1, [.. defaultTests.Where(job => isWanted(job.Name))]),

            // The heavy classes come first, while there are background jobs to fill their gaps. The light ones fill each other's.
            new("heavy classes, one at a time", Width: 1, JobsOf(heavy)),
            new("light classes, side by side", Width: 3, JobsOf(light)),
        ];
        var background = new Stage("rest of the background jobs", Width: 2, [.. checks.Where(job => isWanted(job.Name)), .. JobsOf(fillers)]);
        return new Plan(stages, background, new Stage("timed classes, alone", Width: 1, JobsOf(timed)));
    }

    private List<Job> JobsOf(IEnumerable<TestClass> selected) => [.. Batches.Of(selected, times).Select(JobOf)];

    private Job JobOf(IReadOnlyList<TestClass> batch)
    {
        var variables = checkout.TestVariables.ToDictionary();
        var isTimed = batch[0].Selection == Selection.Timed;
        if (isTimed)
            variables["PIM_FULL_FAULTS"] = "1";
        if (isTimed || batch.Any(one => one.IsHeavy || one.IsBackground))
            return new ClassBatch(batch) { Variables = variables, MaximumSilence = LongSilence };
        return new ClassBatch(batch) { Variables = variables, Weight = WeightOf(batch) };
    }

    private double WeightOf(IReadOnlyList<TestClass> batch)
    {
        var cost = batch.Aggregate(default(Cost), (sum, one) => sum + times.Expect(one.Name));
        var mostlyWaits = cost.Cpu < cost.Elapsed / 3;
        return mostlyWaits ? 0.5 : 1;
    }
}
