using System.Globalization;

namespace OrleansPim.Tests.Tidy;

/// <summary>The number of lines over 160 columns that each older file may still have.</summary>
/// <remarks>Each line of the baseline is a folder, followed by <c>Name=count</c> for its files, without <c>.cs</c>.</remarks>
internal static class LongLineBaseline
{
    public const int MaximumColumns = 160;

    private const string BaselinePath = "tests/OrleansPim.Tidy.Tests/LongLines.approved.txt";

    /// <summary>Returns the numbers of a file's long lines, from 1.</summary>
    public static List<int> FindLongLines(SourceFile file) =>
        [.. file.Lines.Where(line => line.Span.Length > MaximumColumns).Select(line => line.LineNumber + 1)];

    /// <summary>Returns the allowed count for each listed path.</summary>
    public static Dictionary<string, int> Read() => Parse(Repository.Read(BaselinePath));

    /// <summary>Replaces the baseline with the current counts. Counts may move between files, but their sum must not rise.</summary>
    public static void Regenerate()
    {
        var text = Format(Repository.Sources);
        if (Repository.Exists(BaselinePath))
            Assert.InRange(Parse(text).Values.Sum(), 0, Read().Values.Sum());
        File.WriteAllText(Path.Combine(Repository.Root, BaselinePath), text);
    }

    /// <summary>Returns the baseline that allows exactly the long lines of these files.</summary>
    public static string Format(IEnumerable<SourceFile> files) => string.Concat(
        from file in files
        let count = FindLongLines(file).Count
        where count > 0
        group $"{Path.GetFileNameWithoutExtension(file.Path)}={count}" by file.Path[..(file.Path.LastIndexOf('/') + 1)] into folder
        select $"{folder.Key} {string.Join(' ', folder)}\n");

    /// <summary>Reads the result of <see cref="Format"/>.</summary>
    public static Dictionary<string, int> Parse(string text) => (
        from line in text.Split('\n', StringSplitOptions.RemoveEmptyEntries)
        let words = line.Split(' ')
        from entry in words.Skip(1)
        let parts = entry.Split('=')
        select KeyValuePair.Create($"{words[0]}{parts[0]}.cs", int.Parse(parts[1], CultureInfo.InvariantCulture))).ToDictionary();
}
