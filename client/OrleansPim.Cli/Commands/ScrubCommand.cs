using System.CommandLine;
using System.Globalization;
using OrleansPim.Cli.Connecting;
using OrleansPim.Cli.Output;
using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Commands;

/// <summary><c>pim scrub</c>: compares all regions and reads every blob whole, now.</summary>
internal static class ScrubCommand
{
    public static Command Create(CommandContext context)
    {
        var command = new Command(
            "scrub", "Compare all regions and verify every blob now. Exits with 1 if data is still missing or damaged, or a region is unhealthy.");
        context.SetAction(
            command,
            ConnectionOptions.Timeout,
            static async (client, _, printer, cancellationToken) => await Watch.UntilAsync(
                printer,
                await client.BeginScrubAsync(cancellationToken).ConfigureAwait(false),
                client.GetScrubAsync,
                static report => !report.IsRunning,
                static report => (report.Done, report.Total, $"{report.Stage}, {Rate(report)}"),
                cancellationToken).ConfigureAwait(false),
            Print,
            static report => report.IsSound && report.Sick.All(region => DiagnosisText.IsWell(region.Diagnosis)) ? ExitCode.Ok : ExitCode.Failed);
        return command;
    }

    private static void Print(Printer printer, ScrubReport report)
    {
        printer.Line(string.Create(
            CultureInfo.InvariantCulture,
            $"Replicas read: {report.Done:N0} in {report.Seconds:N1} s ({Rate(report)}); damaged: {report.Damaged:N0}; "
            + $"blobs missing or outdated in a region: {report.Completed:N0}."));
        if (report.Incomplete > 0)
            printer.Line(string.Create(
                CultureInfo.InvariantCulture,
                $"Subscribers with data missing from all regions: {report.Incomplete:N0}. Run pim impact for the list and the next steps."));
        printer.Line(Judge(report));
        if (report is { IsSound: false, Failed: 0, Incomplete: 0, Sick.Count: 0 })
            printer.Line("A scrub also stays unfinished during a full restore. Run pim status to see whether one is in progress.");
        foreach (var region in report.Sick)
            DiagnosisText.Print(printer, region.Name, region.Diagnosis);
    }

    private static string Judge(ScrubReport report) => report switch
    {
        { IsSound: true } => "All regions are complete and intact.",
        { Failed: 0, Incomplete: > 0 } => "UNHEALTHY: data is missing from all regions.",
        _ => string.Create(CultureInfo.InvariantCulture, $"UNHEALTHY: {report.Failed:N0} replicas are damaged or archived, or a region was not checked."),
    };

    private static string Rate(ScrubReport report) =>
        string.Create(CultureInfo.InvariantCulture, $"{(report.Seconds > 0 ? report.Done / report.Seconds : 0):N0} per second");
}
