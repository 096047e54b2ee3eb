using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace OrleansPim.Tests.Tidy.Rules;

/// <summary>In the grain, a method that takes items from <c>StateReads</c> also checks them (rule D3).</summary>
internal sealed class ReadsAreChecked : ISourceRule
{
    private const string Path = "grains/OrleansPim.Grains/Items/One.cs";

    public IReadOnlyList<SourceFile> Offenders { get; } =
    [
        new(Path, "class One { object Go() => StateReads.List(state, request); }"),
        new(Path, "class One { object Go() => StateReads.Get(state, id, names); void Other() => ReadCheck.FindFault(); }"),
        new(Path, "class One { object Page => StateReads.Sync(state, request); }"),
    ];

    public bool Covers(SourceFile file) => file.Path.StartsWith("grains/OrleansPim.Grains/", StringComparison.Ordinal);

    public IEnumerable<Finding> Check(SourceFile file) =>
        from read in file.Nodes<MemberAccessExpressionSyntax>()
        where $"{read}" is "StateReads.List" or "StateReads.Get" or "StateReads.Sync" && !IsChecked(read)
        select file.At(read, "Read through ItemReads or SyncAnswers, or pass the result to ReadCheck.");

    private static bool IsChecked(SyntaxNode read) => read.Ancestors().OfType<MethodDeclarationSyntax>()
        .SelectMany(method => method.DescendantNodes().OfType<InvocationExpressionSyntax>())
        .Any(call => $"{call.Expression}" is "ReadCheck.FindFault" or "Check");
}
