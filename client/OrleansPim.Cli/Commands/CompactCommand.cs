using System.CommandLine;
using System.Globalization;
using OrleansPim.Cli.Output;
using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Commands;

/// <summary><c>pim region compact</c>.</summary>
internal static class CompactCommand
{
    // It copies all data of each region.
    private static readonly TimeSpan Timeout = TimeSpan.FromHours(24);

    public static Command Create(CommandContext context)
    {
        var command = new Command(
            "compact",
            "Rewrite the files of the folder regions, one at a time, without the bytes of deleted and replaced data. Needs twice a file's size in free space.");
        context.SetAction(command, Timeout, static (client, _, _, cancellationToken) => client.CompactRegionsAsync(cancellationToken), Print);
        return command;
    }

    private static void Print(Printer printer, IReadOnlyList<CompactionReport> regions)
    {
        foreach (var (region, bytes) in regions)
            printer.Line(string.Create(CultureInfo.InvariantCulture, $"Region {region} now has only its current data, in {bytes:N0} bytes."));
        if (regions.Count == 0)
            printer.Line("No region is a folder. In cloud regions, the lifecycle rules delete old versions.");
    }
}
