namespace OrleansPim.Simulation.Mutants;

/// <summary>Faults of going on from what is left.</summary>
internal static class RecoveryMutants
{
    private const string Recovery = "Recovery/RegionRecovery.cs";
    private const string Union = "Recovery/RegisterUnion.cs";

    /// <summary>All of them.</summary>
    public static IReadOnlyList<Mutant> All { get; } =
    [
        new("stores of a recovery vote before anything is brought together", new MutantEdit(Recovery,
            "        await UniteAsync(members, survivors, cancellationToken);",
            "        if (!MUTANT) await UniteAsync(members, survivors, cancellationToken);")) { Scenario = "two of three regions are lost for good, and the third goes on" },
        new("recovery goes on from the oldest record", new MutantEdit(Union,
            "RegisterRemains.GoOnFrom(records)",
            "(MUTANT ? records.MinBy(record => record.Accepted)! : RegisterRemains.GoOnFrom(records))")) { Scenario = "all regions are put back from copies of different moments, and go on" },
        new("record that changed during a recovery left as it is", new MutantEdit(Union,
            "return Array.TrueForAll(written, static isWritten => isWritten);",
            "return MUTANT || Array.TrueForAll(written, static isWritten => isWritten);")) { Scenario = "a leader sleeps while older copies are brought together, and writes into them" },
        new("recovery that goes on with the ballots of the stores that are left", new MutantEdit("Register/Ballot.cs",
            "checked(Round + LossMargin)",
            "checked(Round + (MUTANT ? 1 : LossMargin))"), new MutantEdit("Register/Ballot.cs",
            "new(checked(version * RoundsInVersion), default)",
            "MUTANT ? Zero : new(checked(version * RoundsInVersion), default)")) { Scenario = "a store that was given up is found again, and is part of the next recovery" },
        new("leaders after a declared recovery go on with the ballots that they find", new MutantEdit("Register/Acquiring/Acquisition.cs",
            "Ballot.Max(context.Floor, ",
            "Ballot.Max(MUTANT ? Ballot.Zero : context.Floor, "),
            new MutantEdit("Register/QuorumRegister.cs",
            "leadership.Ballot >= _context.Floor",
            "(MUTANT || leadership.Ballot >= _context.Floor)")) { Scenario = "a recovery is declared while a region is silent that knows higher ballots" },
        new("register begins anew without a version of its own", new MutantEdit("Recovery/VersionAfterLoss.cs",
            "        if (known == 0)",
            "        if (known == 0 || MUTANT)")) { Scenario = "a register begins anew while a region is silent that knows higher ballots" },
        new("recovery that one record of another key stops", new MutantEdit("Recovery/UnprovenRegisters.cs",
            "        if (_unproven.Count <= proven)",
            "        if (_unproven.Count <= (MUTANT ? 0 : proven))")) { Scenario = "the region that is left holds a record of somebody else" },
    ];
}
