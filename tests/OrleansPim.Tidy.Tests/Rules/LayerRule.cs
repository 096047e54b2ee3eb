using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace OrleansPim.Tests.Tidy.Rules;

/// <summary>A top-level folder of a project uses only the folders before it, so that each can be read without those after it.</summary>
/// <param name="project">The project's folder, with a final slash.</param>
/// <param name="layers">The folders, lowest first. The empty name stands for the files that are in no folder.</param>
internal abstract class LayerRule(string project, string[] layers) : ISourceRule
{
    // By folder and not by namespace: a public type keeps its namespace when it moves.
    private readonly Lazy<ILookup<string, SourceFile>> _homes = new(() => (
        from file in Repository.Sources
        where file.Path.StartsWith(project, StringComparison.Ordinal)
        from type in file.TopTypes
        select (Name: type.Identifier.ValueText, File: file)).ToLookup(type => type.Name, type => type.File));

    public abstract IReadOnlyList<SourceFile> Offenders { get; }

    public bool Covers(SourceFile file) => file.Path.StartsWith(project, StringComparison.Ordinal);

    public IEnumerable<Finding> Check(SourceFile file) => LayerOf(file) < 0
        ? [file.At(file.Root, $"Its folder is not one of the layers: {string.Join(", ", layers.Where(layer => layer.Length > 0))}.")]
        : from name in file.Nodes<SimpleNameSyntax>()
          from home in _homes.Value[name.Identifier.ValueText]
          where LayerOf(home) > LayerOf(file) && IsOf(NamespaceOf(home), name, file)
          select file.At(name, $"{name.Identifier} is in {layers[LayerOf(home)]}, above this folder.");

    private int LayerOf(SourceFile file) => Array.IndexOf(layers, file.Path[project.Length..].Split('/') is [var folder, _, ..] ? folder : "");

    private static string NamespaceOf(SourceFile file) => $"{file.Nodes<FileScopedNamespaceDeclarationSyntax>().FirstOrDefault()?.Name}";

    // Distinguishes a type from a member of the same name.
    private static bool IsOf(string space, SimpleNameSyntax name, SourceFile file) => name.Parent switch
    {
        QualifiedNameSyntax qualified when qualified.Right == name => $".{space}".EndsWith($".{qualified.Left}", StringComparison.Ordinal),
        MemberAccessExpressionSyntax access when access.Name == name => $".{space}".EndsWith($".{access.Expression}", StringComparison.Ordinal),
        _ => NamespaceOf(file) == space || file.Root.Usings.Any(one => $"{one.Name}" == space),
    };
}
