using System.Text.Json.Nodes;
using System.Xml.Linq;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace OrleansPim.Tests.Tidy;

/// <summary>Goal: a program outside this repository gets the libraries that our projects were compiled against. Method: read lock files and sources.</summary>
public sealed class DependencyRules
{
    private const string FormatsFolder = "client/OrleansPim.Formats/";

    /// <summary>The packages that Formats uses without passing them on. Each has a namespace of its own name.</summary>
    public static TheoryData<string> PrivatePackages =>
    [
        .. XDocument.Parse(Repository.Read($"{FormatsFolder}OrleansPim.Formats.csproj")).Descendants("PackageReference")
            .Where(package => package.Attribute("PrivateAssets") is not null).Select(package => (string)package.Attribute("Include")!),
    ];

    private static IEnumerable<Project> Products => Project.All.Where(project => !project.IsTest);

    // Directory.Packages.props raises transitive packages only in this repository. A program that references the project would get the older version.
    [Fact]
    public void No_product_project_gets_a_version_only_by_transitive_pinning() => Assert.Empty(
        from project in Products
        from package in FindOnlyPinned(ReadLock(project))
        select $"{project.Name} needs a PackageReference to {package}.");

    [Theory, InlineData("1.0.3", 1), InlineData("1.0.1", 1), InlineData("1.0.14", 0), InlineData("[1.0.14, )", 0)]
    public void A_version_that_no_reference_asks_for_is_found(string asked, int findings)
    {
        var packages = JsonNode.Parse($$"""
            {
              "A": { "type": "Direct", "resolved": "2.0.0", "dependencies": { "B": "{{asked}}" } },
              "B": { "type": "CentralTransitive", "resolved": "1.0.14" }
            }
            """)!.AsObject();

        Assert.Equal(findings, FindOnlyPinned(packages).Count());
    }

    [Theory, MemberData(nameof(PrivatePackages))]
    public void No_public_type_of_Formats_needs_a_private_package(string package) =>
        Assert.Empty(FindTypesThatNeed(package).Where(type => type.Modifiers.Any(modifier => modifier.Text == "public")).Select(type => type.Identifier.Text));

    [Theory, MemberData(nameof(PrivatePackages))]
    public void Project_that_reaches_a_private_package_of_Formats_has_it(string package)
    {
        var types = FindTypesThatNeed(package).Select(type => type.Identifier.Text).ToHashSet();

        var users = Products.Where(project => SourcesIn(FolderOf(project)).Any(file => Mentions(file, types))).ToList();

        Assert.Contains(users, project => project.Name == "OrleansPim.Gateway");
        Assert.Empty(users.Where(project => !ReadLock(project).ContainsKey(package)).Select(project => project.Name));
    }

    private static string FolderOf(Project project) => project.Path[..(project.Path.LastIndexOf('/') + 1)];

    private static IEnumerable<SourceFile> SourcesIn(string folder) => Repository.Sources.Where(file => file.Path.StartsWith(folder, StringComparison.Ordinal));

    private static bool Mentions(SourceFile file, HashSet<string> names) => file.Nodes<SimpleNameSyntax>().Any(name => names.Contains(name.Identifier.Text));

    private static JsonObject ReadLock(Project project) =>
        JsonNode.Parse(Repository.Read($"{FolderOf(project)}packages.lock.json"))!["dependencies"]!["net11.0"]!.AsObject();

    private static IEnumerable<string> FindOnlyPinned(JsonObject packages) =>
        from package in packages
        where (string?)package.Value!["type"] == "CentralTransitive"
        let version = (string?)package.Value!["resolved"]
        where !packages.Any(other => FindLowestVersion(other.Value!, package.Key) == version)
        select $"{package.Key} {version}";

    // A package asks for "1.0.0", and a project for "[1.0.0, )".
    private static string? FindLowestVersion(JsonNode dependent, string package)
    {
        var range = (string?)dependent["dependencies"]?[package];
        return range?.Split(',')[0].Trim('[', ']');
    }

    // The types in the files of Formats that name the package, or a type in such a file, and so on.
    private static List<BaseTypeDeclarationSyntax> FindTypesThatNeed(string package)
    {
        var remaining = SourcesIn(FormatsFolder).ToList();
        var types = new List<BaseTypeDeclarationSyntax>();
        HashSet<string> names = [package];
        while (remaining.FindAll(file => Mentions(file, names)) is [_, ..] found)
        {
            remaining.RemoveAll(found.Contains);
            types.AddRange(found.SelectMany(file => file.TopTypes));
            names.UnionWith(types.Select(type => type.Identifier.Text));
        }

        return types;
    }
}
