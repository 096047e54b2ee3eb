using OrleansPim.Simulation.Directed;

namespace OrleansPim.Simulation.Mutants;

/// <summary>The product's source files with the edits of all mutants applied, in memory.</summary>
internal sealed class MutantPatches
{
    private readonly Dictionary<string, string> _files = [];
    private readonly List<string> _problems = [];

    /// <summary>Applies the mutants in their order, so that an edit which destroys the text of a later one is a problem too.</summary>
    /// <param name="product">The folder that the paths of the edits are relative to.</param>
    public MutantPatches(string product)
    {
        foreach (var mutant in MutantCatalog.All)
        {
            var problems = mutant.Edits.Select(edit => Apply(mutant, edit, product)).OfType<string>().ToList();
            if (mutant.Scenario is { } name && DirectedCatalog.All.All(scenario => scenario.Name != name))
                problems.Add($"no transcript is named '{name}'");
            if (problems.Count > 0)
                _problems.Add($"FAILED: the mutant '{mutant.Name}' does not apply: {string.Join("; ", problems)}. Update the mutant.");
        }
    }

    /// <summary>The new text of each changed file, by its full path.</summary>
    public IReadOnlyDictionary<string, string> Files => _files;

    /// <summary>One message for each mutant that does not apply.</summary>
    public IReadOnlyList<string> Problems => _problems;

    private string? Apply(Mutant mutant, MutantEdit edit, string product)
    {
        var path = Path.GetFullPath(edit.File, product);
        if (!File.Exists(path))
            return $"{edit.File} does not exist";
        var parts = (_files.GetValueOrDefault(path) ?? File.ReadAllText(path)).Split(edit.Original);
        if (parts.Length != 2)
            return $"{edit.File} has the text '{edit.Original.Trim()}' {parts.Length - 1} times instead of once";
        var changed = edit.Changed.Replace("MUTANT", $"OrleansPim.Replication.Mutation.Is(\"{mutant.Name}\")", StringComparison.Ordinal);
        _files[path] = string.Join(changed, parts);
        return null;
    }
}
