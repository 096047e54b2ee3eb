namespace OrleansPim.Simulation.Mutants;

/// <summary>Faults of how settings and operators' orders are judged.</summary>
internal static class OrderMutants
{
    private const string Orders = "Repair/Standing/QuarantineOrders.cs";

    /// <summary>All of them.</summary>
    public static IReadOnlyList<Mutant> All { get; } =
    [
        new("quorum of the settings instead of the configuration's", new MutantEdit("Repair/Standing/SettingsCheck.cs",
            "        var newest = configuration.Later ?? known;",
            "        if (MUTANT)\n            return null;\n        var newest = configuration.Later ?? known;"),
            new MutantEdit("Repair/Standing/ConfigurationRegister.cs",
            "Known is null && _voters.ConfigurationId",
            "!MUTANT && Known is null && _voters.ConfigurationId")) { Scenario = "the settings of a process name three regions of five" },

        // What was taken away too much is given back, so both are taken away.
        new("quarantine that does not see the one before it", new MutantEdit(Orders,
            "!before.Withholds(other.Name)",
            "(MUTANT || !before.Withholds(other.Name))"),
            new MutantEdit(Orders,
            "if (held.Count == 0",
            "if (MUTANT || held.Count == 0")) { Scenario = "two regions are quarantined at once" },
        new("register update ends after a lost race", new MutantEdit("Register/UpdateLoop.cs",
            "if (BeforeRetryAsync is not null)",
            "if (MUTANT) return default!; else if (BeforeRetryAsync is not null)")) { Scenario = "two regions are quarantined at once" },
    ];
}
