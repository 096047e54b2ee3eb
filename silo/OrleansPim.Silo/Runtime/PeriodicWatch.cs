using OrleansPim.Replication.Errors;

namespace OrleansPim.Silo.Runtime;

/// <summary>Looks at something in the regions again and again. While they cannot tell, what was found last is shown on.</summary>
/// <param name="interval">Time between two looks.</param>
/// <param name="time">The clock.</param>
internal abstract class PeriodicWatch(TimeSpan interval, TimeProvider time) : BackgroundService
{
    /// <summary>Looks.</summary>
    /// <exception cref="ReplicationException">It cannot be told now.</exception>
    public abstract Task LookAsync(CancellationToken cancellationToken);

    /// <summary>Tells the log that a look failed. No alarm: that too few regions answer is told by others.</summary>
    protected abstract void LogUnknown(string reason);

    /// <inheritdoc/>
    protected sealed override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(interval, time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            try
            {
                await LookAsync(stoppingToken);
            }
            catch (ReplicationException exception)
            {
                LogUnknown(exception.Message);
            }
        }
    }
}
