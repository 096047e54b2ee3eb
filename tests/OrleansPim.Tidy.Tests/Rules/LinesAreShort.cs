namespace OrleansPim.Tests.Tidy.Rules;

/// <summary>A file has no more lines over 160 columns than <see cref="LongLineBaseline"/> allows. A file that is not listed there has none.</summary>
internal sealed class LinesAreShort : ISourceRule
{
    private readonly Lazy<Dictionary<string, int>> _allowed = new(LongLineBaseline.Read);

    public IReadOnlyList<SourceFile> Offenders { get; } =
    [
        new("silo/OrleansPim.Silo/Wide.cs", new string('/', LongLineBaseline.MaximumColumns + 1)),
    ];

    public bool Covers(SourceFile file) => true;

    public IEnumerable<Finding> Check(SourceFile file) => Check(file, _allowed.Value.GetValueOrDefault(file.Path));

    /// <summary>Checks a file that may have <paramref name="allowed"/> long lines.</summary>
    public static IEnumerable<Finding> Check(SourceFile file, int allowed)
    {
        var lines = LongLineBaseline.FindLongLines(file);
        if (lines.Count > allowed)
            yield return new Finding(file.Path, lines[0], $"Long lines: {string.Join(", ", lines)}; at most {allowed}. Wrap the new ones at 160 columns.");
    }
}
