namespace OrleansPim.Simulation.Mutants;

/// <summary>Faults of a change of the number of regions.</summary>
internal static class ResizeMutants
{
    private const string Reader = "Register/ReplicaReader.cs";
    private const string Step = "Repair/Resizing/ResizeStepRun.cs";

    /// <summary>All of them.</summary>
    public static IReadOnlyList<Mutant> All { get; } =
    [
        new("resize: a record of later voters counts", new MutantEdit(Reader,
            "if (record.ConfigurationId > configurationId)",
            "if (record.ConfigurationId > configurationId && !MUTANT)")) { IsOfResizes = true },
        new("resize: a hole counts under a later marker", new MutantEdit(Reader,
            "return marker.ConfigurationId > configurationId ?",
            "return marker.ConfigurationId > configurationId && !MUTANT ?")) { IsOfResizes = true },
        new("resize: registers are not moved", new MutantEdit(Step,
            "await move.RunAsync(new RegisterName(key), cancellationToken);",
            "if (!MUTANT)\n                    await move.RunAsync(new RegisterName(key), cancellationToken);")) { IsOfResizes = true },
        new("resize: every register uses the next voters at once", new MutantEdit("Register/RegisterVoters.cs",
            "Volatile.Read(ref _seen) > current.ConfigurationId ?",
            "(MUTANT || Volatile.Read(ref _seen) > current.ConfigurationId) ?")) { IsOfResizes = true },
    ];
}
