namespace OrleansPim.Simulation.Mutants;

/// <summary>Bugs with which a resync leaves a device without some of its items.</summary>
internal static class ResyncMutants
{
    /// <summary>All of them.</summary>
    public static IReadOnlyList<Mutant> All { get; } =
    [
        Of("resync: the items that are owed end with the first full page", "page with { HasMore = true, LedgerSequence = change.Sequence }",
            "page with { HasMore = !MUTANT, LedgerSequence = change.Sequence }"),
        Of("resync: a full page of ordinary changes forgets what is owed", "return page with { LedgerSequence = page.Sequence <",
            "return MUTANT ? page : page with { LedgerSequence = page.Sequence <"),
    ];

    private static Mutant Of(string name, string original, string changed) =>
        new(name, new MutantEdit("../OrleansPim.Grains/State/Resyncs.cs", original, changed)) { IsOfResyncs = true };
}
