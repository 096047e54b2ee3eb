using System.CommandLine;
using OrleansPim.Cli.Output;
using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Commands;

/// <summary><c>pim status</c>: the regions, the quorum, who lags behind, the vault, and the silos and gateways.</summary>
internal static class StatusCommand
{
    // It is asked for most when much is broken: nobody should wait for a list.
    private static readonly TimeSpan ListPatience = TimeSpan.FromSeconds(3);

    public static Command Create(CommandContext context)
    {
        var command = new Command(
            "status", "Show the regions, quorum, replication lag, capacity, backups, silos and gateways. Exits with 1 if anything is unhealthy.");
        context.SetAction(
            command,
            (client, _, cancellationToken) => ReadAsync(client, context.Environment.Time, cancellationToken),
            static (printer, report) => StatusTable.Print(printer, report),
            static report => FindingText.Judge(OlderReports.FindingsOf(report)));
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
            // A vault's process and older releases keep no list, and a silo that has no cluster yet cannot tell.
            return report;
        }
    }
}
