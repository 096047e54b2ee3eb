using System.Globalization;
using OrleansPim.Cli.Output;
using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Commands;

/// <summary>Shows the progress of one subscriber's restore while the node runs it.</summary>
internal static class RestoreWatch
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>Waits for a restore.</summary>
    /// <param name="client">The client that polls the node.</param>
    /// <param name="id">The subscriber's id.</param>
    /// <param name="printer">Shows the progress bar.</param>
    /// <param name="restore">The restore.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    public static Task<RestoreReport> RunAsync(
        AdministrationClient client, string id, Printer printer, Task<RestoreReport> restore, CancellationToken cancellationToken) =>
        printer.WatchAsync<RestoreReport>($"Restoring {id}", async show =>
        {
            while (await Task.WhenAny(restore, Task.Delay(Interval, TimeProvider.System, cancellationToken)).ConfigureAwait(false) != restore && !cancellationToken.IsCancellationRequested)
            {
                if (await TryAskAsync(client, id, cancellationToken).ConfigureAwait(false) is { Total: > 0 } restoring)
                    show(restoring.Done, restoring.Total, string.Create(CultureInfo.InvariantCulture, $"Restoring {id}: {restoring.Done:N0} of {restoring.Total:N0}"));
            }

            return await restore.ConfigureAwait(false);
        });

    // A failed poll is ignored, because only the result of the restore itself matters.
    private static async Task<RestoreFigures?> TryAskAsync(AdministrationClient client, string id, CancellationToken cancellationToken)
    {
        try
        {
            return (await client.GetSubscriberAsync(id, cancellationToken).ConfigureAwait(false)).Restore;
        }
        catch (AdministrationException)
        {
            return null;
        }
    }
}
