using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace OrleansPim.Tests.Tidy.Rules;

/// <summary>A type has at most 400 lines, without its documentation and <see cref="Forwarding"/>. The parts of a partial type count together.</summary>
internal sealed class TypesAreShort : ISourceRule
{
    private const int MaximumLines = 400;

    private readonly Lazy<ILookup<string, (string Path, int Lines)>> _parts = new(() => (
        from file in Repository.Sources
        from type in file.Nodes<TypeDeclarationSyntax>()
        where type.Modifiers.Any(SyntaxKind.PartialKeyword)
        select (Name: FullName(type), file.Path, Lines: LinesOf(file, type))).ToLookup(part => part.Name, part => (part.Path, part.Lines)));

    public IReadOnlyList<SourceFile> Offenders { get; } =
    [
        new("silo/OrleansPim.Silo/Long.cs", $"class Long {Body(MaximumLines + 1)}"),
        new("silo/OrleansPim.Silo/Long.cs", $"partial class Long {Body(MaximumLines)}\npartial class Long;"),
        new("grains/OrleansPim.Grains/Subscribers/More.cs", $"namespace OrleansPim.Grains.Subscribers; partial class SubscriberGrain {Body(MaximumLines)}"),
        new("client/OrleansPim.Client/More.cs", $"namespace OrleansPim.Client; partial class SubscriberClient {Body(MaximumLines)}"),
    ];

    public bool Covers(SourceFile file) => true;

    public IEnumerable<Finding> Check(SourceFile file) =>
        from type in file.Nodes<TypeDeclarationSyntax>()
        group type by FullName(type) into parts
        let lines = parts.Sum(part => LinesOf(file, part)) + _parts.Value[parts.Key].Where(part => part.Path != file.Path).Sum(part => part.Lines)
        where lines > MaximumLines
        select file.At(parts.First(), $"{parts.Key} has {lines} lines in all its parts; at most {MaximumLines}. Extract a class.");

    private static string Body(int lines) => $"{{{new string('\n', lines - 1)}}}";

    private static int LinesOf(SourceFile file, TypeDeclarationSyntax type) =>
        file.Line(type.Span.End) - file.Line(type.SpanStart) + 1 - Forwarding.CountLines(type);

    private static string FullName(TypeDeclarationSyntax type) => type.Parent switch
    {
        TypeDeclarationSyntax outer => $"{FullName(outer)}.",
        BaseNamespaceDeclarationSyntax space => $"{space.Name}.",
        _ => string.Empty,
    } + $"{type.Identifier}{type.TypeParameterList}";
}
