using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace OrleansPim.Tests.Tidy.Rules;

/// <summary>A file has at most 400 lines, without <see cref="Forwarding"/>. A product file with several types stays under 250.</summary>
internal sealed class FilesAreShort : ISourceRule
{
    private const int MaximumLines = 400;
    private const int MaximumSharedLines = 249;

    public IReadOnlyList<SourceFile> Offenders { get; } =
    [
        new("silo/OrleansPim.Silo/Long.cs", string.Concat(Enumerable.Repeat("// A line.\n", MaximumLines + 1))),
        new("silo/OrleansPim.Silo/One.cs", "class One; class Two;\n" + string.Concat(Enumerable.Repeat("// A line.\n", MaximumSharedLines))),
    ];

    public bool Covers(SourceFile file) => true;

    public IEnumerable<Finding> Check(SourceFile file)
    {
        var lines = file.Text.AsSpan().TrimEnd('\n').Count('\n') + 1 - file.TopTypes.OfType<TypeDeclarationSyntax>().Sum(Forwarding.CountLines);
        if (lines > MaximumLines)
            yield return new Finding(file.Path, MaximumLines, $"{lines} lines; at most {MaximumLines}.");
        else if (lines > MaximumSharedLines && file.IsProduct && file.TopTypes.Count() > 1)
            yield return new Finding(file.Path, MaximumSharedLines, $"{lines} lines and several types; give one of them a file of its own.");
    }
}
