using OrleansPim.Cli.Bulk;
using OrleansPim.Cli.Output;
using OrleansPim.Client.Administration;

namespace OrleansPim.Tests.Cli;

public sealed class ImpactTableTests
{
    [Theory]
    [InlineData(true, "may be incomplete", false)]
    [InlineData(false, "has no vote", true)]
    public void A_region_that_is_not_compared_yet_is_not_said_to_lack_everybody(bool hasVote, string state, bool lacksEverybody)
    {
        using var output = new StringWriter();
        var region = new RegionReport("alpha", Available: true, hasVote, Complete: false, Incarnation: null, Reason: "", UnderReplicated: null, Rebuild: null);
        var report = new ImpactReport(10, 0, 0, 0, 0, 1, [], new RegionsReport(3, 2, 3, true, false, [region]));

        ImpactTable.Print(new Printer(output, TextWriter.Null), report);

        Assert.False(report.IsClear);
        Assert.Contains(state, output.ToString(), StringComparison.Ordinal);
        Assert.Equal(lacksEverybody, output.ToString().Contains("Every subscriber", StringComparison.Ordinal));
    }

    [Fact]
    public void A_running_comparison_is_shown_with_its_time_left()
    {
        using var output = new StringWriter();
        var region = new RegionReport("alpha", Available: true, HasVote: true, Complete: false, null, Reason: "", UnderReplicated: null, Rebuild: null)
        {
            Comparison = "Blobs compared: 10 of about 20; about 2 s left.",
        };

        ImpactTable.PrintRegions(new Printer(output, TextWriter.Null), new RegionsReport(3, 2, 3, true, false, [region]));

        Assert.Contains("the other regions. Blobs compared: 10 of about 20; about 2 s left.", output.ToString(), StringComparison.Ordinal);
    }
}
