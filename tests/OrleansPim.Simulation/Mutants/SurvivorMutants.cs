using OrleansPim.Simulation.Survivors;

namespace OrleansPim.Simulation.Mutants;

/// <summary>Bugs of the recovery that continues ledgers from the vault.</summary>
internal static class SurvivorMutants
{
    private const string CatchUp = "../OrleansPim.Vault/Restoring/SubscriberCatchUp.cs";
    private const string Commit = "../OrleansPim.Vault/Restoring/CatchUpCommit.cs";

    /// <summary>All of them. They are tried on the seeds from <see cref="SurvivorScenario.FirstSeed"/> on.</summary>
    public static IReadOnlyList<Mutant> All { get; } =
    [
        New("F1: the vault's later entries are ignored", new MutantEdit(CatchUp,
            "if (contains == true)",
            "if (MUTANT) return new(CatchUpEffect.None); if (contains == true)")),
        New("F1: an account that only the vault has is skipped", new MutantEdit(CatchUp,
            "if (!history.HasData)",
            "if (!history.HasData || (MUTANT && head is null))")),
        New("F2: a forked vault outranks the regions", new MutantEdit(CatchUp,
            "await relation.SupersedesAsync(",
            "MUTANT || await relation.SupersedesAsync(")),
        New("F2: an abandoned epoch outranks the vault", new MutantEdit("../OrleansPim.Vault/Restoring/HistoryRelation.cs",
            "FormerEpochs.IsAbandoned(",
            "!MUTANT && FormerEpochs.IsAbandoned(")),
        New("F3: a head that was not compared is replaced", new MutantEdit(Commit,
            "await _heads.WriteAsync(head);",
            "if (MUTANT) await OpenAsync(cancellationToken); await _heads.WriteAsync(head);")),
    ];

    private static Mutant New(string name, params MutantEdit[] edits) => new($"survivors {name}", edits) { IsOfSurvivors = true };
}
