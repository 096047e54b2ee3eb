namespace OrleansPim.Simulation.Mutants;

/// <summary>Faults in what keeps the owner of one region from the others.</summary>
internal static class SealMutants
{
    private const string Seals = "Seals/RecordSeals.cs";
    private const string Leadership = "Register/Leading/Leadership.cs";

    /// <summary>All of them.</summary>
    public static IReadOnlyList<Mutant> All { get; } =
    [
        new("record without a seal believed", new MutantEdit("Register/RegisterRecordCodec.cs",
            "        if (seals is not null && JudgeSeal",
            "        if (!MUTANT && seals is not null && JudgeSeal")) { Scenario = "a store holds a record that was made up" },
        new("witness without a seal believed", new MutantEdit("Repair/Witness/WitnessRecord.cs",
            "            if (finding is SealFinding.Missing or SealFinding.Forged)",
            "            if (!MUTANT && finding is (SealFinding.Missing or SealFinding.Forged))")) { Scenario = "a store accuses all others" },
        new("seals are never demanded", new MutantEdit(Seals,
            "internal SealFinding JudgeUnsealed() => ",
            "internal SealFinding JudgeUnsealed() => MUTANT ? SealFinding.Good : ")) { Scenario = "a store accuses all others" },
        new("first quorum suffices", new MutantEdit("Register/Acquiring/RegisterReads.cs",
            "        if (late.Count == 0)",
            "        if (late.Count == 0 || MUTANT)")) { Scenario = "a store holds an old record while another lags" },
        new("higher promise ignored by a leader's read", new MutantEdit(Leadership,
            "record || record.Promised <= Ballot)",
            "record || (MUTANT ? record.Accepted.Ballot : record.Promised) <= Ballot)"))
            { Scenario = "a store hides a failed write from a leader that confirms" },
        new("higher promise forgotten by the next acquisition", new MutantEdit("Register/Acquiring/Acquisition.cs",
            ".Append(KnownPromise)",
            ".Append(MUTANT ? Ballot.Zero : KnownPromise)")) { Scenario = "a store hides a failed write, and the other promise arrives late" },
    ];
}
