using System.CommandLine;
using OrleansPim.Cli.Output;
using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Commands;

/// <summary><c>pim status</c>: shows the regions, the quorum, the replication lag, the vault, and the silos and gateways.</summary>
internal static class StatusCommand
{
    // The status is needed most during an outage, so it waits only briefly for the process list.
    private static readonly TimeSpan ListPatience = TimeSpan.FromSeconds(3);

    public static Command Create(CommandContext context)
    {
        var command = new Command(
            "status", "Show the regions, quorum, replication lag, capacity, backups, silos and gateways. Exits with 1 if anything is unhealthy.");
        context.SetAction(
            command,
            (client, _, cancellationToken) => ReadAsync(client, context.Environment.Time, cancellationToken),
            static (printer, report) => StatusTable.Print(printer, report),
            static report => FindingText.Judge(FindingText.Require(report.Findings)));
        return command;
    }

    private static async Task<RegionsReport> ReadAsync(AdministrationClient client, TimeProvider time, CancellationToken cancellationToken)
    {
        var report = await client.GetRegionsAsync(cancellationToken).ConfigureAwait(false);
        using var limit = new CancellationTokenSource(ListPatience, time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            return report with { Processes = await client.GetProcessesAsync(stop.Token).ConfigureAwait(false) };
        }
        catch (Exception exception) when (exception is AdministrationException || (exception is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            // The vault process has no process list, nor has a silo that has not joined a cluster yet.
            return report;
        }
    }
}
