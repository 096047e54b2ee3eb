using OrleansPim.Simulation.Background;

namespace OrleansPim.Simulation.Mutants;

/// <summary>Bugs of the hints that let the scrub and the garbage collection skip work.</summary>
internal static class BackgroundMutants
{
    /// <summary>All of them. They are tried on the seeds from <see cref="BackgroundScenario.FirstSeed"/> on.</summary>
    public static IReadOnlyList<Mutant> All { get; } =
    [
        new("background: unchanged register is never read again", new MutantEdit("Repair/Scrubbing/RangeComparison.cs",
            "(progress.Now / (long)length.TotalMilliseconds,",
            "(MUTANT ? 0 : progress.Now / (long)length.TotalMilliseconds,")) { IsOfBackground = true },
        new("background: quick loss check ignores a snapshot's chunks", new MutantEdit("Verification/QuickLossCheck.cs",
            "|| !HasChunks(newest))",
            "|| !HasChunks(newest) || MUTANT)")) { IsOfBackground = true },
        new("background: loss search skips the turns since its last pass", new MutantEdit("Repair/Scrubbing/SharedLossSearch.cs",
            "FromUnixTimeMilliseconds(turns.At)",
            "FromUnixTimeMilliseconds(MUTANT ? began : turns.At)")) { IsOfBackground = true },
        new("background: claim of a killed silo never ends", new MutantEdit("Repair/Progress/SharedProgress.cs",
            "range.Owner != _self && state.Members.ContainsKey(range.Owner)",
            "(MUTANT && range.Owner != _self && range.Owner.Length > 0) || range.Owner != _self && state.Members.ContainsKey(range.Owner)"))
        { IsOfBackground = true },
        new("background: gc forgets a subscriber that failed", new MutantEdit("../OrleansPim.Grains/Verification/GarbageCursor.cs",
            "new(Unfinished.Contains(id) ? null : Since,",
            "new(Unfinished.Contains(id) && !MUTANT ? null : Since,")) { IsOfBackground = true },
    ];
}
