using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using OrleansPim.Ci.Jobs;
using OrleansPim.Ci.Results;

namespace OrleansPim.Tests.Tidy.Ci;

/// <summary>Goal: <c>dotnet test</c> or the full run runs every test. Method: compare the default filter and the sources with what the run selects.</summary>
public sealed partial class CiRules
{
    [Fact]
    public void Default_filter_excludes_only_what_the_full_run_selects()
    {
        var filter = DefaultFilter().Match(Repository.Read("Directory.Build.props")).Groups[1].Value;

        Assert.Equal($"Category!={Selection.Slow.Category}", filter);
    }

    /// <summary>Abstract classes are left out: the test projects inherit their tests.</summary>
    [Fact]
    public void Every_test_is_in_a_project_that_the_run_finds() => Assert.Empty(Repository.Sources
        .Where(file => !TestProject().IsMatch(file.Path) && HasTests(file)).Select(file => file.Path));

    [Fact]
    public void Gate_builds_the_release_that_the_upgrade_page_calls_the_previous_one()
    {
        var version = PreviousVersion().Match(Repository.Read("docs/operate/upgrading.md")).Groups[1].Value;

        Assert.Contains($"\nprevious_release={version}\n", Repository.Read(".ci/run"), StringComparison.Ordinal);
    }

    [Fact]
    public void Recorded_times_are_as_a_run_writes_them()
    {
        var lines = Repository.Read(".ci/times.tsv").Split('\n', StringSplitOptions.RemoveEmptyEntries);

        Assert.Equal(lines, RecordedTimes.Parse(lines).Format());
    }

    [Theory, InlineData("PIM_LIFETIMES"), InlineData("PIM_FUZZ_INPUTS"), InlineData("PIM_ROLLOUT_STEPS")]
    public void Run_clears_each_variable_that_can_shorten_it(string variable)
    {
        var lines = Repository.Read(".ci/run").Split('\n').Where(line => line.StartsWith("unset ", StringComparison.Ordinal));

        Assert.Contains(variable, lines.SelectMany(line => line.Split(' ')));
    }

    private static bool HasTests(SourceFile file) => file.Nodes<ClassDeclarationSyntax>()
        .Where(type => !type.Modifiers.Any(modifier => modifier.Text == "abstract"))
        .SelectMany(type => type.Members.OfType<MethodDeclarationSyntax>())
        .SelectMany(method => method.AttributeLists.SelectMany(list => list.Attributes))
        .Any(attribute => $"{attribute.Name}" is "Fact" or "Theory");

    [GeneratedRegex(">([^<>]+)</VSTestTestCaseFilter>")]
    private static partial Regex DefaultFilter();

    [GeneratedRegex(@"^tests/OrleansPim\.[\w.]*Tests/")]
    private static partial Regex TestProject();

    [GeneratedRegex(@"the previous one is (\d+\.\d+\.\d+)")]
    private static partial Regex PreviousVersion();
}
