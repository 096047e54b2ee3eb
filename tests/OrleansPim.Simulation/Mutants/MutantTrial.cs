using System.Diagnostics;
using System.Reflection;
using OrleansPim.Replication.Register;
using OrleansPim.Simulation.Background;
using OrleansPim.Simulation.Backups;
using OrleansPim.Simulation.Crowded;
using OrleansPim.Simulation.Directed;
using OrleansPim.Simulation.Registers;

namespace OrleansPim.Simulation.Mutants;

/// <summary>Goal: the simulation would notice each known fault. Method: put each in, and run its stored seed, or else seeds until a checker objects.</summary>
internal sealed class MutantTrial(RunSettings settings, TextWriter output)
{
    // Deletions that land late have to meet whoever names the blob again, at once: few runs see that.
    private const int SeedsForGarbage = 4;

    // Each of these runs takes a second, so a survivor must not get thousands.
    private const int MaximumSeedsForBackups = 400;

    private static readonly MutantEdit[] NoEdits = [];

    private readonly FieldInfo? _active = typeof(QuorumRegister).Assembly.GetType("OrleansPim.Replication.Mutation")?.GetField("Active");
    private readonly Stopwatch _watch = Stopwatch.StartNew();

    // Whether a seed passes without any mutant. The mutants of one kind of scenario share that run, and its failure is reported once.
    private readonly Dictionary<(Mutant Kind, ulong Seed), bool> _passesWithoutMutant = [];

    /// <summary>Whether this program was built with the mutants in it.</summary>
    public bool IsPossible => _active is not null;

    /// <summary>Tries all mutants.</summary>
    /// <returns>How many were caught, and the number of failures: mutants that survived, and seeds that fail without a mutant.</returns>
    public (int Caught, int Failed) Run()
    {
        var (seeds, survivors, searched) = (new KillingSeeds(), new List<string>(), 0);
        output.WriteLine($"{"mutant",-80} {"caught by",-18} {"seed",5} {"seconds",7}");
        var mutants = MutantCatalog.All.Where(mutant => mutant.Name.Contains(settings.Only, StringComparison.Ordinal)).ToList();
        foreach (var mutant in mutants)
        {
            var began = _watch.Elapsed;
            var stored = seeds.Find(mutant) is { } seed ? Try(mutant, seed, count: 1) : null;
            var kill = stored ?? Try(mutant, settings.FirstSeed, SeedsOf(mutant));
            searched += stored is null ? 1 : 0;
            if (kill is null)
                survivors.Add(mutant.Name);
            else if (KillingSeeds.IsRegenerated)
                seeds.Store(mutant, kill.Seed);
            var notes = (stored is null ? "  searched" : string.Empty) + (mutant.Scenario is { } scenario ? $"  in '{scenario}'" : string.Empty);
            output.WriteLine($"{mutant.Name,-80} {kill?.Checker ?? "SURVIVED",-18} {kill?.Seed,5} {(_watch.Elapsed - began).TotalSeconds,7:F1}{notes}");
        }

        if (searched > survivors.Count && !KillingSeeds.IsRegenerated)
            output.WriteLine($"{searched - survivors.Count} mutants were killed only after a search. Run with PIM_REGENERATE=1 to store their seeds.");
        output.WriteLine($"{_watch.Elapsed.TotalSeconds:F0} s; {survivors.Count} mutants survived");
        survivors.ForEach(name => output.WriteLine($"  SURVIVED {name}"));
        return (mutants.Count - survivors.Count, survivors.Count + _passesWithoutMutant.Values.Count(passes => !passes));
    }

    /// <summary>Runs one seed of the kind of scenario that a mutant is tried on. It does not activate the mutant.</summary>
    public static SeedResult RunScenarioOf(Mutant mutant, ulong seed, RunLimits limits, bool isTraced)
    {
        if (mutant.IsOfBackups)
            return SeedResult.Run(BackupScenario.FirstSeed + seed, isTraced, limits);
        if (mutant.IsOfSurvivors)
            return SeedResult.Run(Survivors.SurvivorScenario.FirstSeed + seed, isTraced, limits);
        if (mutant.IsOfEncryption)
            return SeedResult.Run(Encryption.EncryptionScenario.FirstSeed + seed, isTraced, limits);
        if (mutant.IsOfRingLoss)
            return SeedResult.Run(Encryption.RingLossScenario.FirstSeed + seed, isTraced, limits);
        if (mutant.IsOfRotations)
            return SeedResult.Run(Encryption.RotationScenario.FirstSeed + seed, isTraced, limits);
        if (mutant.IsOfLateDeletes)
            return SeedResult.Run(LateDeleteScenario.FirstSeed + seed, isTraced, limits);
        if (mutant.IsOfEarlyRetries)
            return SeedResult.Run(EarlyRetryScenario.FirstSeed + seed, isTraced, limits);
        if (mutant.IsOfResyncs)
            return SeedResult.Run(Subscribers.SubscriberScenario.FirstSeedWithResyncs + seed, isTraced, limits);
        if (mutant.IsOfInvitations)
            return SeedResult.Run(Invitations.InvitationScenario.FirstSeed + seed, isTraced, limits);
        if (mutant.IsOfBallots)
            return SeedResult.Run(Homes.BallotScenario.FirstSeed + seed, isTraced, limits);
        if (mutant.IsOfTerms)
            return SeedResult.Run(Homes.TermScenario.FirstSeed + seed, isTraced, limits);
        if (mutant.IsOfLeases)
            return SeedResult.Run(Homes.LeaseScenario.FirstSeed + seed, isTraced, limits);
        if (mutant.IsOfKeptHeads)
            return SeedResult.Run(Homes.HeadKeeping.FirstSeed + seed, isTraced, limits);
        if (mutant.IsOfCrowdedSilos)
            return SeedResult.Run(CrowdedScenario.FirstSeed + seed, isTraced, limits);
        if (mutant.IsOfUploads)
            return SeedResult.Run(ResumedUploadScenario.FirstSeed + seed, isTraced, limits);
        if (mutant.IsOfBusyGarbage)
            return SeedResult.Run(BusyGarbageScenario.FirstSeed + seed, isTraced, limits);
        if (mutant.IsOfSharedRebuilds)
            return SeedResult.Run(SharedRebuildScenario.FirstSeed + seed, isTraced, limits);
        if (mutant.IsOfResizes)
            return SeedResult.Run(Resizing.ResizeScenario.FirstSeed + seed, isTraced, limits);
        if (mutant.IsOfBusyRebuilds)
            return SeedResult.Run(BusyRebuildScenario.FirstSeed + seed, isTraced, limits);
        if (mutant.IsOfBackground)
            return SeedResult.Run(BackgroundScenario.FirstSeed + seed, isTraced, limits);
        if (mutant.IsOfGarbage)
            return SeedResult.RunSubscribers(seed, isTraced, limits with { HasMuchGarbage = true });
        if (mutant.IsOfShares)
            return SeedResult.RunShares(seed, isTraced, limits);
        if (mutant.IsOfSubscribers)
            return SeedResult.RunSubscribers(seed, isTraced, limits);
        var scenario = mutant.Scenario is { } name ? DirectedCatalog.Named(name) : DirectedCatalog.Of(seed);
        return SeedResult.Run(seed, isTraced, limits, scenario);
    }

    // A mutant with a scenario of its own is tried on that alone: what ordinary seeds meet once in ten thousand is no test. A seed
    // that fails without the mutant has not caught it, and fails the run.
    private Kill? Try(Mutant mutant, ulong firstSeed, int count)
    {
        for (var from = firstSeed; ;)
        {
            _active!.SetValue(null, mutant.Name);
            var kill = FindFirst(mutant, from, end: firstSeed + (ulong)count);
            if (settings.IsTraced && kill is not null)
                FailureReport.Print(Run(mutant, kill.Seed), (limits, isTraced) => RunScenarioOf(mutant, kill.Seed, limits, isTraced), output);
            _active.SetValue(null, string.Empty);
            if (kill is null || PassesWithoutMutant(mutant, kill.Seed))
                return kill;
            from = kill.Seed + 1;
        }
    }

    private bool PassesWithoutMutant(Mutant mutant, ulong seed)
    {
        // Without its name and edits, a mutant is only the choice of a scenario.
        var key = (mutant with { Name = string.Empty, Edits = NoEdits }, seed);
        if (_passesWithoutMutant.TryGetValue(key, out var passes))
            return passes;
        var fault = Run(mutant, seed).Violation;
        if (fault is not null)
        {
            output.WriteLine($"seed {seed} FAILED without any mutant: {fault.Checker}: {fault.Message}");
            output.WriteLine($"replay: dotnet run --project tests/OrleansPim.Simulation -- --seed {seed} --scenario-of \"{mutant.Name}\" --trace");
        }

        return _passesWithoutMutant[key] = fault is null;
    }

    private int SeedsOf(Mutant mutant) => mutant.IsOfGarbage ? SeedsForGarbage * settings.Seeds
        : mutant.IsOfBackups || mutant.IsOfEncryption || mutant.IsOfRingLoss || mutant.IsOfRotations || mutant.IsOfInvitations || mutant.IsOfSurvivors
            ? Math.Min(MaximumSeedsForBackups, settings.Seeds)
        : settings.Seeds;

    private static SeedResult Run(Mutant mutant, ulong seed) => RunScenarioOf(mutant, seed, RunLimits.None, isTraced: false);

    private Kill? FindFirst(Mutant mutant, ulong from, ulong end)
    {
        var next = from;
        Kill? first = null;
        var gate = new Lock();
        var threads = Enumerable.Range(0, settings.Workers).Select(_ => new Thread(() =>
        {
            while (Interlocked.Increment(ref next) - 1 is var seed && seed < (Volatile.Read(ref first)?.Seed ?? end))
            {
                if (Run(mutant, seed).Violation is not { } violation)
                    continue;
                lock (gate)
                {
                    // The lowest seed, whichever thread was first, so that the table is the same every time.
                    if (first is null || seed < first.Seed)
                        first = new Kill(violation.Checker, seed);
                }
            }
        })).ToList();
        threads.ForEach(thread => thread.Start());
        threads.ForEach(thread => thread.Join());
        return first;
    }

    /// <summary>A seed on which a checker objects while the mutant is active.</summary>
    private sealed record Kill(string Checker, ulong Seed);
}
