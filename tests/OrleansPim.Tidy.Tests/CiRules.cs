using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace OrleansPim.Tests.Tidy;

/// <summary>Goal: the gate or the full run runs every test. Method: compare <c>.ci/parts</c> with the script, the default filter and the tests.</summary>
public sealed partial class CiRules
{
    private const string Any = "*";

    private static readonly string Script = Repository.Read(".ci/run");

    private static readonly List<Row> Rows = [.. Repository.Read(".ci/parts").Split('\n').Where(line => line is not ("" or ['#', ..])).Select(Row.Parse)];

    [Fact]
    public void Every_tier_that_the_default_filter_excludes_ends_with_a_row_for_all_its_tests()
    {
        var conditions = DefaultFilter().Match(Repository.Read("Directory.Build.props")).Groups[1].Value.Split("&amp;");
        var lastRows = Rows.GroupBy(row => row.Tier).Select(tier => tier.Last()).ToList();

        Assert.Equal(conditions.Order(StringComparer.Ordinal), lastRows.Select(row => $"Category!={row.Tier}").Order(StringComparer.Ordinal));
        Assert.Equal(lastRows.ToHashSet(), Rows.Where(row => row is { Project: Any, Name: Any }).ToHashSet());
        Assert.DoesNotContain(Rows.Except(lastRows), row => row.Project == Any || row.Name == Any);
    }

    [Fact]
    public void Gate_runs_the_default_tier_and_the_script_runs_every_part()
    {
        var functions = PartFunction().Matches(Script).ToDictionary(match => match.Groups[1].Value, match => match.Groups[2].Value);
        var assigned = Rows.Select(row => row.Part).ToHashSet();

        Assert.Equal("VSTestNoBuild=true tests dotnet test;", functions["tests"]);
        Assert.Contains("tests", PartsOf("gate"));
        string[] listed = [.. PartsOf("gate"), .. PartsOf("rest"), .. PartsOf("extra")];
        Assert.Equal(assigned.Union(functions.Keys).Order(StringComparer.Ordinal), listed.Order(StringComparer.Ordinal));
        Assert.All(assigned.Where(functions.ContainsKey), part => Assert.EndsWith($"assigned_tests {part};", functions[part], StringComparison.Ordinal));
    }

    /// <summary>Abstract classes are left out: the test projects inherit their tests.</summary>
    [Fact]
    public void Every_test_is_in_a_project_that_the_script_finds() => Assert.Empty(Repository.Sources
        .Where(file => !TestProject().IsMatch(file.Path) && TestsIn(file).Any()).Select(file => file.Path));

    /// <summary>No row matches a timed test, and the part failover looks for them in one project only.</summary>
    [Fact]
    public void Every_timed_test_is_in_the_project_that_the_part_failover_runs()
    {
        var timed = Repository.Sources.Where(file => TestsIn(file).Any(test => test.Attributes.Contains("Trait(\"Category\", \"Timed\")")));

        Assert.Equal(["OrleansPim.ClusterTests"], timed.Select(file => file.Path.Split('/')[1]).Distinct());
        Assert.Contains("project_tests tests/OrleansPim.ClusterTests Category=Timed;", Script, StringComparison.Ordinal);
    }

    /// <summary>Otherwise, renaming a test would silently move it out of the gate.</summary>
    [Fact]
    public void Every_row_names_a_test_of_its_project_and_tier() => Assert.DoesNotContain(Rows, row => row.Name != Any && !Matches(row));

    [Theory]
    [InlineData("drill ClusterTests Slow NoSuchTests."), InlineData("drill ClusterTests Long DrillTests."), InlineData("drill Node.Tests Slow DrillTests.")]
    public void A_row_without_tests_is_found(string row) => Assert.False(Matches(Row.Parse(row)));

    [Fact]
    public void Gate_builds_the_release_that_the_upgrade_page_calls_the_previous_one()
    {
        var version = PreviousVersion().Match(Repository.Read("docs/operate/upgrading.md")).Groups[1].Value;

        Assert.Contains($"\nprevious_release={version}\n", Script, StringComparison.Ordinal);
    }

    private static string[] PartsOf(string list) =>
        Script.Split('\n').Single(line => line.StartsWith($"{list}=(", StringComparison.Ordinal))[(list.Length + 2)..^1].Split(' ');

    private static bool Matches(Row row) => Repository.Sources
        .Where(file => file.Path.StartsWith($"tests/OrleansPim.{row.Project}/", StringComparison.Ordinal))
        .SelectMany(file => TestsIn(file).Concat(InheritedTestsIn(file)))
        .Any(test => test.Name.Contains(row.Name, StringComparison.Ordinal) && test.Attributes.Contains($"Trait(\"Category\", \"{row.Tier}\")"));

    // A class that inherits its tests stands for them.
    private static IEnumerable<(string Name, List<string> Attributes)> InheritedTestsIn(SourceFile file) =>
        from type in file.Nodes<ClassDeclarationSyntax>()
        where type.BaseList?.Types[0].Type is IdentifierNameSyntax parent && parent.Identifier.Text.EndsWith("Tests", StringComparison.Ordinal)
        let attributes = type.AttributeLists.SelectMany(list => list.Attributes).Select(one => $"{one}").ToList()
        select ($"{(type.Parent as BaseNamespaceDeclarationSyntax)?.Name}.{type.Identifier.Text}.", attributes);

    private static IEnumerable<(string Name, List<string> Attributes)> TestsIn(SourceFile file) =>
        from type in file.Nodes<ClassDeclarationSyntax>()
        where !type.Modifiers.Any(modifier => modifier.Text == "abstract")
        from method in type.Members.OfType<MethodDeclarationSyntax>()
        let attributes = type.AttributeLists.Concat(method.AttributeLists).SelectMany(list => list.Attributes).ToList()
        where attributes.Any(attribute => $"{attribute.Name}" is "Fact" or "Theory")
        select ($"{(type.Parent as BaseNamespaceDeclarationSyntax)?.Name}.{type.Identifier.Text}.{method.Identifier.Text}", attributes.ConvertAll(one => $"{one}"));

    [GeneratedRegex(">([^<>]+)</VSTestTestCaseFilter>")]
    private static partial Regex DefaultFilter();

    [GeneratedRegex(@"^part_([\w-]+)\(\) \{ (.*) \}$", RegexOptions.Multiline)]
    private static partial Regex PartFunction();

    [GeneratedRegex(@"^tests/OrleansPim\.[\w.]*Tests/")]
    private static partial Regex TestProject();

    [GeneratedRegex(@"the previous one is (\d+\.\d+\.\d+)")]
    private static partial Regex PreviousVersion();

    private sealed record Row(string Part, string Project, string Tier, string Name)
    {
        public static Row Parse(string line) => line.Split(' ', StringSplitOptions.RemoveEmptyEntries) is [var part, var project, var tier, var name]
            ? new Row(part, project, tier, name)
            : throw new FormatException($"A row of .ci/parts needs four columns: {line}");
    }
}
