using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace OrleansPim.Tests.Tidy.Rules;

/// <summary>A top-level folder of a project uses only the folders before it, so that each can be read without those after it.</summary>
/// <remarks>The rule finds types, Razor components and extension methods, also where a parent namespace or a project-wide import makes them visible.</remarks>
/// <param name="project">The project's folder, with a final slash.</param>
/// <param name="layers">The folders, lowest first. The empty name stands for the files in no folder, except those that are listed by name.</param>
internal abstract partial class LayerRule(string project, string[] layers) : ISourceRule
{
    public abstract IReadOnlyList<SourceFile> Offenders { get; }

    public IEnumerable<SourceFile> Files => field ??=
        [.. Repository.Sources.Concat(Repository.Files(".razor").Select(path => new SourceFile(path, Repository.Read(path)))).Where(Covers)];

    // A layer is a folder and not a namespace, because a public type keeps its namespace when it moves.
    private ILookup<string, Declaration> Declarations => field ??= Files.SelectMany(DeclarationsOf).ToLookup(declaration => declaration.Name);

    private string[] GlobalImports => field ??=
    [
        .. Files.Select(file => file.Text).Append(Repository.Read($"{project}{project.Split('/')[1]}.csproj")).SelectMany(text => Find(GlobalImport(), text)),
    ];

    public bool Covers(SourceFile file) => file.Path.StartsWith(project, StringComparison.Ordinal);

    public IEnumerable<Finding> Check(SourceFile file)
    {
        if (LayerOf(file) < 0)
            return [new Finding(file.Path, 1, $"Its folder is not one of the layers: {string.Join(", ", layers.Where(layer => layer.Length > 0))}.")];
        var visible = VisibleNamespaces(file);
        return from use in IsRazor(file) ? UsesInRazor(file) : UsesInCode(file)
               from declaration in Declarations[use.Name]
               where declaration.Layer > LayerOf(file) && Names(use, declaration, visible)
               select new Finding(file.Path, file.Line(use.Position), $"{use.Name} is in the layer \"{layers[declaration.Layer]}\", above this folder.");
    }

    // The qualifier distinguishes a type from a member of the same name.
    private static bool Names(Use use, Declaration declaration, HashSet<string> visible) =>
        declaration.IsExtension ? use.Qualifier is not null && visible.Contains(declaration.Namespace)
        : use.Qualifier is null ? visible.Contains(declaration.Namespace)
        : $".{declaration.Namespace}".EndsWith($".{use.Qualifier.Split("::")[^1]}", StringComparison.Ordinal);

    private static IEnumerable<Use> UsesInCode(SourceFile file) =>
        file.Nodes<SimpleNameSyntax>().Select(name => new Use(name.Identifier.ValueText, name.SpanStart, name.Parent switch
        {
            QualifiedNameSyntax qualified when qualified.Right == name => $"{qualified.Left}",
            MemberAccessExpressionSyntax access when access.Name == name => $"{access.Expression}",
            MemberBindingExpressionSyntax => "?",
            _ => null,
        }));

    // A page's texts are in resource files, so every capitalized word outside a comment counts as code.
    private static IEnumerable<Use> UsesInRazor(SourceFile file) =>
        from match in RazorWord().Matches(file.Text)
        where match.Groups["name"].Success
        select new Use(match.Value, match.Index, match.Groups["qualifier"] is { Success: true } qualifier ? qualifier.Value : null);

    private static bool IsRazor(SourceFile file) => file.Path.EndsWith(".razor", StringComparison.Ordinal);

    private static string NamespaceOf(SourceFile file) => IsRazor(file)
        ? string.Join('.', file.Path.Split('/')[1..^1])
        : $"{file.Nodes<FileScopedNamespaceDeclarationSyntax>().FirstOrDefault()?.Name}";

    private static IEnumerable<string> Find(Regex pattern, string text) => pattern.Matches(text).Select(match => match.Groups[1].Value);

    private int LayerOf(SourceFile file)
    {
        var parts = file.Path[project.Length..].Split('/');
        return Array.IndexOf(layers, parts.Length > 1 || layers.Contains(parts[0]) ? parts[0] : "");
    }

    private IEnumerable<Declaration> DeclarationsOf(SourceFile file)
    {
        var own = new Declaration(file.BaseName, NamespaceOf(file), LayerOf(file), IsExtension: false);
        if (IsRazor(file))
            return [own];
        var delegates = file.Nodes<DelegateDeclarationSyntax>().Where(type => type.Parent is not TypeDeclarationSyntax).Select(type => type.Identifier);
        var extensions = file.Nodes<MethodDeclarationSyntax>()
            .Where(method => method.ParameterList.Parameters.Any(parameter => parameter.Modifiers.Any(SyntaxKind.ThisKeyword)));
        return file.TopTypes.Select(type => type.Identifier).Concat(delegates).Select(name => own with { Name = name.ValueText })
            .Concat(extensions.Select(method => own with { Name = method.Identifier.ValueText, IsExtension = true }));
    }

    private HashSet<string> VisibleNamespaces(SourceFile file)
    {
        var own = NamespaceOf(file).Split('.');
        var imports = Files.Where(other => IsRazor(file) && other.BaseName == "_Imports").Append(file).SelectMany(one => Find(Import(), one.Text));
        return [.. own.Select((_, index) => string.Join('.', own[..(index + 1)])), .. imports, .. GlobalImports];
    }

    [GeneratedRegex(@"^@?using ([\w.]+)", RegexOptions.Multiline)]
    private static partial Regex Import();

    [GeneratedRegex(@"(?:global using |<Using Include="")([\w.]+)")]
    private static partial Regex GlobalImport();

    [GeneratedRegex(@"@\*[\s\S]*?\*@|\s//.*|\b(?=[A-Z])(?:(?<=(?<qualifier>\w+(?:\.\w+)*|[)\]?!])\.)|)(?<name>\w+)")]
    private static partial Regex RazorWord();

    private sealed record Declaration(string Name, string Namespace, int Layer, bool IsExtension);

    private readonly record struct Use(string Name, int Position, string? Qualifier);
}
