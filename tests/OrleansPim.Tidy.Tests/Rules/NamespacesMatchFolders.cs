using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace OrleansPim.Tests.Tidy.Rules;

/// <summary>A file's namespace is its project's root namespace and its folders below it, and is declared for the whole file.</summary>
internal sealed class NamespacesMatchFolders : ISourceRule
{
    // Programs are compiled against the names of these types, so the folders below only sort them.
    private const string Sorted = "client/OrleansPim.Client/Administration/";

    // The same for these, which lie in the layer that needs them: each with the folder that gives it its name.
    private static readonly Dictionary<string, string> Moved = new()
    {
        ["client/OrleansPim.Gateway/Requests/GatewayOptions.cs"] = "client/OrleansPim.Gateway/",
        ["grains/OrleansPim.Grains/Capacity/PimGrainsOptions.cs"] = "grains/OrleansPim.Grains/Hosting/",
        ["grains/OrleansPim.Grains/Holds/ILedgerWitness.cs"] = "grains/OrleansPim.Grains/Subscribers/",
        ["grains/OrleansPim.Grains/Holds/LedgerSighting.cs"] = "grains/OrleansPim.Grains/Subscribers/",
        ["grains/OrleansPim.Replication/Blobs/LedgerOptions.cs"] = "grains/OrleansPim.Replication/Ledger/",
        ["grains/OrleansPim.Replication/Regions/Quorum.cs"] = "grains/OrleansPim.Replication/Register/",
        ["grains/OrleansPim.Replication/Regions/ReplicationFigures.cs"] = "grains/OrleansPim.Replication/Figures/",
    };

    public IReadOnlyList<SourceFile> Offenders { get; } =
    [
        new("silo/OrleansPim.Silo/Admin/One.cs", "namespace OrleansPim.Silo; class One;"),
        new("silo/OrleansPim.Silo/One.cs", "namespace OrleansPim.Silo { class One; }"),
        new("silo/OrleansPim.Silo/One.cs", "class One;"),
        new("client/OrleansPim.Client/Administration/Regions/One.cs", "namespace OrleansPim.Client.Administration.Regions; class One;"),
    ];

    public bool Covers(SourceFile file) => true;

    public IEnumerable<Finding> Check(SourceFile file)
    {
        foreach (var block in file.Nodes<NamespaceDeclarationSyntax>())
            yield return file.At(block, "A namespace is declared for the whole file, without braces.");
        var folder = file.Path.StartsWith(Sorted, StringComparison.Ordinal) ? Sorted : Moved.GetValueOrDefault(file.Path, file.Path);
        var expected = string.Join('.', folder.Split('/')[2..^1].Prepend(RootNamespaceOf(folder.Split('/')[1])));
        var declared = file.Nodes<FileScopedNamespaceDeclarationSyntax>().FirstOrDefault();
        if (declared is not null && declared.Name.ToString() != expected)
            yield return file.At(declared, $"The folder asks for namespace {expected}.");
        if (declared is null && file.TopTypes.Any() && !file.Nodes<GlobalStatementSyntax>().Any())
            yield return file.At(file.Root, $"The file has no namespace; its folder asks for {expected}.");
    }

    private static string RootNamespaceOf(string project) => Project.All.FirstOrDefault(one => one.Name == project)?.RootNamespace ?? project;
}
