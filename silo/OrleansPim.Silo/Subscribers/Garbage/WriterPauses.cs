using OrleansPim.Grains.Subscribers;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Silo.Subscribers.Garbage;

/// <summary>Passes the garbage collector's requests for a pause to the subscriber's grain in this cluster.</summary>
internal sealed partial class WriterPauses(IGrainFactory grains, ILogger<WriterPauses> logger)
{
    /// <inheritdoc cref="LedgerSettings.PauseWriterAsync"/>
    public async Task RequestAsync(LedgerId id, TimeSpan duration, CancellationToken cancellationToken)
    {
        try
        {
            await grains.GetGrain<IPausableWriter>(id.Value).PauseAsync(duration, cancellationToken);
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            // The grain's silo may be gone, or run an older version. The collector can still win without a pause.
            LogNotPaused(exception);
        }
    }

    [LoggerMessage(5744, LogLevel.Debug, "A subscriber's grain did not pause for the garbage collection.")]
    private partial void LogNotPaused(Exception exception);
}
