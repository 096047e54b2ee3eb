namespace OrleansPim.TestKit.Sources;

/// <summary>Source files with text edits applied, in memory. The simulation's mutants and the drill's regressions are such edits.</summary>
/// <param name="folder">The folder that the paths of the edits are relative to.</param>
internal sealed class SourcePatches(string folder)
{
    private readonly Dictionary<string, string> _files = [];

    /// <summary>The new text of each changed file, by its full path.</summary>
    public IReadOnlyDictionary<string, string> Files => _files;

    /// <summary>Writes a file of a copy. An unchanged file keeps its time, so the build skips the projects that have not changed.</summary>
    public static void WriteIfChanged(string path, byte[] content)
    {
        if (File.Exists(path) && File.ReadAllBytes(path).AsSpan().SequenceEqual(content))
            return;
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllBytes(path, content);
    }

    /// <summary>Replaces a text that occurs exactly once in a file, as the earlier edits have left it.</summary>
    /// <returns>Why the edit does not apply; <see langword="null"/> if it does.</returns>
    public string? Apply(string file, string original, string changed)
    {
        var path = Path.GetFullPath(file, folder);
        if (!File.Exists(path))
            return $"{file} does not exist";
        var parts = (_files.GetValueOrDefault(path) ?? File.ReadAllText(path)).Split(original);
        if (parts.Length != 2)
            return $"{file} has the text '{original.Trim()}' {parts.Length - 1} times instead of once";
        _files[path] = string.Join(changed, parts);
        return null;
    }
}
