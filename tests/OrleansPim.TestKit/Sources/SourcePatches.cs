namespace OrleansPim.TestKit.Sources;

/// <summary>Source files with edits of their tokens applied, in memory. The simulation's mutants and the drill's regressions are such edits.</summary>
/// <param name="folder">The folder that the paths of the edits are relative to.</param>
internal sealed class SourcePatches(string folder)
{
    private readonly Dictionary<string, string> _files = [];

    /// <summary>Changes the text of each file before its first edit. By default, it changes nothing.</summary>
    public Func<string, string> Prepare { get; init; } = static source => source;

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

    /// <summary>Replaces a sequence of tokens that occurs exactly once, as the earlier edits have left the file.</summary>
    /// <param name="file">The path of the file.</param>
    /// <param name="method">The method to search, with its overloads; <see langword="null"/> to search the whole file.</param>
    /// <param name="original">The tokens. White space and comments are ignored, here and in the file.</param>
    /// <param name="changed">The text to put in their place.</param>
    /// <returns>Why the edit does not apply; <see langword="null"/> if it does.</returns>
    public string? Apply(string file, string? method, string original, string changed)
    {
        var path = Path.GetFullPath(file, folder);
        if (!File.Exists(path))
            return $"{file} does not exist";
        var wanted = SourceTokens.Read(original);
        if (wanted.Length == 0)
            return $"the edit of {file} names no token";
        var source = _files.GetValueOrDefault(path) ?? Prepare(File.ReadAllText(path));
        var places = SourceTokens.Find(source, wanted);
        if (method is not null)
        {
            var declarations = SourceTokens.FindMethods(source, method);
            if (declarations.Count == 0)
                return $"{file} has no method {method}";
            places.RemoveAll(place => !declarations.Exists(declaration => declaration.Contains(place)));
        }

        if (places.Count != 1)
        {
            var scope = method is null ? file : $"{method} in {file}";
            return $"{scope} has the tokens '{original.Trim()}' {places.Count} times instead of once";
        }

        // The spaces keep the new text from merging with an adjacent token.
        _files[path] = $"{source[..places[0].Start]} {changed} {source[places[0].End..]}";
        return null;
    }
}
