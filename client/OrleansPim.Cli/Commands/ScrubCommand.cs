using System.CommandLine;
using System.Globalization;
using OrleansPim.Cli.Connecting;
using OrleansPim.Cli.Output;
using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Commands;

/// <summary><c>pim scrub</c>: compares all regions and reads every blob whole, now.</summary>
internal static class ScrubCommand
{
    /// <summary>From this many bytes on, the command says how much it reads.</summary>
    private const long NotableBytes = 1L << 30;

    /// <summary>From this many bytes on, it asks a person at a terminal first, because cloud stores charge for them.</summary>
    private const long CostlyBytes = 1L << 40;

    public static Command Create(CommandContext context)
    {
        var yes = new Option<bool>("--yes") { Description = "Do not ask at a terminal before reading 1 TiB or more." };
        var command = new Command(
            "scrub", "Compare all regions and verify every blob now. Exits with 1 if data is still missing or damaged, or a region is unhealthy.")
        {
            yes,
        };
        context.SetAction(
            command,
            ConnectionOptions.Timeout,
            async (client, parsed, printer, cancellationToken) =>
            {
                var latest = await client.GetScrubAsync(cancellationToken).ConfigureAwait(false);
                if (latest.IsRunning)
                    return await FollowAsync(client, printer, latest, cancellationToken).ConfigureAwait(false);
                var regions = await client.GetRegionsAsync(cancellationToken).ConfigureAwait(false);
                await AnnounceAsync(regions.Room, context.Environment, mayAsk: !parsed.GetValue(yes), cancellationToken).ConfigureAwait(false);
                var begun = await client.BeginScrubAsync(cancellationToken).ConfigureAwait(false);
                return await FollowAsync(client, printer, begun, cancellationToken).ConfigureAwait(false);
            },
            Print,
            static report => report.IsSound && report.Sick.All(region => DiagnosisText.IsWell(region.Diagnosis)) ? ExitCode.Ok : ExitCode.Failed);
        return command;
    }

    /// <summary>Says how much a scrub reads, and asks first if that is costly and a person can answer.</summary>
    /// <exception cref="CliException">The person declined.</exception>
    public static async Task AnnounceAsync(RoomReport? room, CliEnvironment environment, bool mayAsk, CancellationToken cancellationToken)
    {
        var bytes = room?.RegionBytes ?? 0;
        if (bytes < NotableBytes)
            return;
        await environment.Error.WriteLineAsync(
            $"This reads all {RoomReport.Describe(bytes)} in the regions, including old photos. Cloud stores charge for that, and more in a cold tier.",
            CancellationToken.None)
            .ConfigureAwait(false);
        if (bytes < CostlyBytes || !mayAsk || !environment.IsInteractive)
            return;
        await environment.Error.WriteAsync("Continue? Type yes: ", CancellationToken.None).ConfigureAwait(false);
        var answer = await environment.Input.ReadLineAsync(cancellationToken).ConfigureAwait(false);
        if (answer?.Trim().ToUpperInvariant() is not ("YES" or "Y"))
            throw new CliException(ExitCode.Usage, "The scrub was not started. Answer yes, or pass --yes.");
    }

    /// <summary>Returns the progress of a scrub's current step. The pace of the comparison says nothing about that of the verification.</summary>
    public static (long Done, long Total, string Text) Describe(ScrubReport report) => report.Stage switch
    {
        "waiting" => (0, report.Total, "waiting for the current background check"),
        "comparing" => (report.Compared, report.Total, "step 1 of 2: comparing"),
        _ => (report.Done, report.Total, $"step 2 of 2: {report.Stage}, {Rate(report)}"),
    };

    /// <summary>Waits for the end of a running scrub.</summary>
    /// <exception cref="CliException">The wait was cancelled, which does not stop the scrub.</exception>
    public static Task<ScrubReport> FollowAsync(AdministrationClient client, Printer? printer, ScrubReport begun, CancellationToken cancellationToken) =>
        Watch.ExplainCancellationAsync(
            Watch.UntilAsync(printer, begun, client.GetScrubAsync, static report => !report.IsRunning, Describe, cancellationToken),
            "The scrub continues in the node. While it runs, pim scrub follows it; later, that starts another.",
            cancellationToken);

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
