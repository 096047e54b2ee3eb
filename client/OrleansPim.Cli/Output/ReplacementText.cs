using System.Globalization;
using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Output;

/// <summary>Prints the outcome of a region's replacement, and the operator's remaining steps.</summary>
internal static class ReplacementText
{
    /// <summary>The last step after a region has left. The markers of two former regions open the key that was active then.</summary>
    public const string Rotation = "Rotate the integrity key, because a store that has left keeps its half of the data key:\n  pim region rotate-key";

    public static string DescribeProgress(ReplacementReport running) => string.Create(
        CultureInfo.InvariantCulture, $"Region {running.New} is replacing {running.Old}: stage {running.Stage}, {running.Done:N0} of {running.Total:N0}.");

    public static void Print(Printer printer, RegionsReport report)
    {
        StatusTable.Print(printer, report);
        if (report.Replacement is not { } replacement)
            return;
        if (replacement.Stage != ReplacementReport.Finished)
        {
            printer.Line($"Region {replacement.Old} has not been replaced by {replacement.New} ({replacement.Stage}). {replacement.Failure}");
            printer.Line($"To resume: pim region replace {replacement.Old} {replacement.New}. To abandon the replacement, add --give-up.");
            return;
        }

        var index = report.Regions.TakeWhile(region => region.Name != replacement.Old).Count();
        printer.Line($"Region {replacement.New} is complete and votes in place of {replacement.Old}, which no longer has a vote for any process.");
        printer.Line("Running processes continue with the other regions, so no other region may fail until they are restarted. Next steps:");
        printer.Line(
            $"1. In the settings of every silo, gateway and client, set Pim:Regions:{index} to {replacement.New} (its Name, "
            + "and its Path, Azure or S3) and remove Pim:Standby.");
        printer.Line("2. Restart them one at a time, in any order. Old and new settings work side by side without data loss.");
        printer.Line($"3. When pim status reports healthy for each process, delete the store of {replacement.Old}.");
        printer.Line($"4. {Rotation}");
    }
}
