using OrleansPim.Simulation.Directed;
using OrleansPim.TestKit.Sources;

namespace OrleansPim.Simulation.Mutants;

/// <summary>The product's source files with the edits of all mutants applied, in memory.</summary>
internal sealed class MutantPatches
{
    private readonly SourcePatches _patches;
    private readonly List<string> _problems = [];

    /// <summary>Applies the mutants in their order, so that an edit which destroys the tokens of a later one is a problem too.</summary>
    /// <param name="patches">The files, in the folder that the paths of the edits are relative to.</param>
    public MutantPatches(SourcePatches patches)
    {
        _patches = patches;
        foreach (var mutant in MutantCatalog.All)
        {
            var problems = mutant.Edits.Select(edit => Apply(mutant, edit)).OfType<string>().ToList();
            if (mutant.Scenario is { } name && DirectedCatalog.All.All(scenario => scenario.Name != name))
                problems.Add($"no transcript is named '{name}'");
            if (problems.Count > 0)
                _problems.Add($"FAILED: the mutant '{mutant.Name}' does not apply: {string.Join("; ", problems)}. Update the mutant.");
        }
    }

    /// <summary>The new text of each changed file, by its full path.</summary>
    public IReadOnlyDictionary<string, string> Files => _patches.Files;

    /// <summary>One message for each mutant that does not apply.</summary>
    public IReadOnlyList<string> Problems => _problems;

    private string? Apply(Mutant mutant, MutantEdit edit)
    {
        var changed = edit.Changed.Replace("MUTANT", $"OrleansPim.Replication.Mutation.Is(\"{mutant.Name}\")", StringComparison.Ordinal);
        return _patches.Apply(edit.File, edit.Method, edit.Original, changed);
    }
}
