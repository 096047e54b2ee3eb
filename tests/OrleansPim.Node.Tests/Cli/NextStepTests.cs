using OrleansPim.Cli.Commands;
using OrleansPim.Cli.Output;
using OrleansPim.Client.Administration;

namespace OrleansPim.Tests.Cli;

/// <summary>Goal: an operator learns that a store which has left calls for a key rotation. Method: print the results of both commands.</summary>
public sealed class NextStepTests
{
    [Theory, InlineData(true), InlineData(false)]
    public void Shrink_and_replacement_end_with_the_rotation(bool isShrink)
    {
        using var output = new StringWriter();
        var regions = Enumerable.Range(0, isShrink ? 5 : 3).Select(index => new RegionReport($"r{index}", true, index < 3, true, null, "", null, null));
        var report = new RegionsReport(3, 2, 3, HasQuorum: true, Healthy: true, [.. regions]) { Findings = [] };

        if (isShrink)
            ResizeCommand.Print(new Printer(output, output), report);
        else
            ReplacementText.Print(new Printer(output, output), report with { Replacement = new("r0", "r3", ReplacementReport.Finished, false) });

        Assert.EndsWith("\n  pim region rotate-key", output.ToString().TrimEnd(), StringComparison.Ordinal);
    }
}
