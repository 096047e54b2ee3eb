using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace OrleansPim.Tests.Tidy.Rules;

/// <summary>No test waits for ever by a clock that nobody moves.</summary>
internal sealed class ClocksGoOn : ISourceRule
{
    public IReadOnlyList<SourceFile> Offenders { get; } =
    [
        new("tests/OrleansPim.Node.Tests/One.cs", "class One { readonly FakeTimeProvider _time = new(); }"),
    ];

    public bool Covers(SourceFile file) => file.Path.StartsWith("tests/", StringComparison.Ordinal) && !file.Path.EndsWith("/TestClock.cs", StringComparison.Ordinal);

    public IEnumerable<Finding> Check(SourceFile file) =>
        from name in file.Nodes<IdentifierNameSyntax>()
        where name.Identifier.Text == "FakeTimeProvider"
        select file.At(name, "This clock stands still until it is moved: take TestClock.");
}
