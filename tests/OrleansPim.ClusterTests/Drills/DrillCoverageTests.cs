using System.Text.RegularExpressions;
using OrleansPim.ClusterTests.Operators;
using OrleansPim.Drills.Catalog;

namespace OrleansPim.ClusterTests.Drills;

/// <summary>Goal: the full run runs every drill of the catalogue. Method: find each name with a duration in the tests of this folder.</summary>
/// <remarks>A drill that a test only begins, in order to interrupt it, does not count.</remarks>
public sealed partial class DrillCoverageTests
{
    [Fact]
    public void Every_drill_has_a_test_that_runs_it()
    {
        var sources = Directory.GetFiles(Path.Combine(Checkout.Root, "tests", "OrleansPim.ClusterTests", "Drills"), "*Tests.cs").Select(File.ReadAllText);

        var tested = sources.SelectMany(source => NameAndDuration().Matches(source)).Select(match => match.Groups[1].Value);

        Assert.Empty(DrillCatalog.All.Select(drill => drill.Name).Except(tested));
    }

    [GeneratedRegex(@"(?:InlineData\(|(?<!Begin\(.*)ShortDrill\.Write\(folder, )""([a-z-]+)"", \d")]
    private static partial Regex NameAndDuration();
}
