using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace OrleansPim.Tests.Tidy.Rules;

/// <summary>Exactly the tests that assert a time have the trait <c>Timed</c>. The full run runs them alone, and only then are times asserted.</summary>
internal sealed class TimedTestsHaveTheirTrait : ISourceRule
{
    private const string Folder = "tests/OrleansPim.ClusterTests/";
    private const string Path = Folder + "One.cs";
    private const string Assertion = "AssertPromise";
    private const string Trait = "Trait(\"Category\", \"Timed\")";

    public IReadOnlyList<SourceFile> Offenders { get; } =
    [
        new(Path, "class One { [Fact] void Go() => FaultTestSettings.AssertPromise(time, limit); }"),
        new(Path, "class One { [Fact] void Go() { if (FaultTestSettings.IsFull) Assert.True(time < limit); } }"),
        new(Path, "class One { [Fact] void Go() => Check(); void Check() => AssertPromise(time, limit); }"),
        new(Path, $$"""class One { [Fact, {{Trait}}] void Go() { } }"""),
        new(Path, $$"""[{{Trait}}] class One { [Fact] void Go() { } }"""),
    ];

    // The two exceptions define the switch, and select the timeouts by it.
    public bool Covers(SourceFile file) =>
        file.Path.StartsWith(Folder, StringComparison.Ordinal) && file.BaseName is not ("FaultTestSettings" or "ClusterProcesses");

    public IEnumerable<Finding> Check(SourceFile file)
    {
        foreach (var use in file.Nodes<ExpressionSyntax>().Where(IsTimed))
        {
            if (use.FirstAncestorOrSelf<MethodDeclarationSyntax>()?.AttributeLists.SelectMany(list => list.Attributes).Any(IsTrait) != true)
                yield return file.At(use, $"Assert the time in the test method itself, and give that method [{Trait}].");
        }

        foreach (var trait in file.Nodes<AttributeSyntax>().Where(IsTrait))
        {
            if (trait.Parent?.Parent is not MethodDeclarationSyntax test || !test.DescendantNodes().Any(IsTimed))
                yield return file.At(trait, $"Only a test method that calls {Assertion} has this trait.");
        }
    }

    private static bool IsTrait(AttributeSyntax attribute) => $"{attribute}" == Trait;

    private static bool IsTimed(SyntaxNode node) => node is IdentifierNameSyntax { Identifier.Text: Assertion }
        or MemberAccessExpressionSyntax { Expression: IdentifierNameSyntax { Identifier.Text: "FaultTestSettings" }, Name.Identifier.Text: "IsFull" };
}
