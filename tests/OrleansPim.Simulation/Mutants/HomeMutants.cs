namespace OrleansPim.Simulation.Mutants;

/// <summary>Faults of what a silo keeps of a subscriber whose activation has ended.</summary>
internal static class HomeMutants
{
    private const string Acquisition = "Register/Acquiring/Acquisition.cs";

    /// <summary>All of them.</summary>
    public static IReadOnlyList<Mutant> All { get; } =
    [
        OfBallots("rule T1: a quorum that shows the resting ballot suffices", Acquisition,
            "is { } resting && IsUntouched(resting, highest, answers))",
            "is { } resting && (MUTANT ? answers.Take(quorum.Size).All(answer => answer.Record?.Promised == resting.Last.Ballot"
            + " && answer.Record.Accepted == resting.Last) : IsUntouched(resting, highest, answers)))"),
        OfBallots("rule T1: a higher promise is ignored", Acquisition,
            "&& highest == resting.Last.Ballot",
            "&& (MUTANT || highest == resting.Last.Ballot)"),
        OfBallots("rule T1: a resting ballot is copied", "Register/Acquiring/RestingBallots.cs",
            "return _newer.Remove(key, out var ballot) ||",
            "return (MUTANT ? _newer.TryGetValue(key, out var ballot) : _newer.Remove(key, out ballot)) ||"),

        // A real clock advances between the call's arrival and the opening. The simulated one does not, so the mutant adds that tick.
        OfBallots("rule T1: an acquisition without a request confirms the state", "Ledger/Ledger.cs",
            "= register.AcquiredAsOf ?? confirmedAt;",
            "= MUTANT && register.AcquiredAsOf is not null ? confirmedAt + 1 : register.AcquiredAsOf ?? confirmedAt;"),
    ];

    private static Mutant OfBallots(string name, string file, string original, string changed) =>
        new(name, new MutantEdit(file, original, changed)) { IsOfBallots = true };
}
