using Microsoft.Extensions.Logging;
using OrleansPim.Replication.Errors;

namespace OrleansPim.Clustering.Membership;

/// <summary>Retries membership operations while a silo joins its cluster, so that a temporary loss of quorum does not abort the start.</summary>
/// <remarks>
/// Orleans retries failed operations once a silo is a member, but aborts a start at the first failure. After the silo has joined, this class
/// passes every failure on immediately. Thread-safe.
/// </remarks>
/// <param name="time">Measures the waits.</param>
/// <param name="logger">Logs the reason for the wait.</param>
/// <param name="stopping">Cancels the wait, so that a shutdown does not wait for regions.</param>
internal sealed partial class JoinPatience(TimeProvider time, ILogger<JoinPatience> logger, CancellationToken stopping)
{
    /// <summary>The wait before the next try.</summary>
    public static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private volatile bool _hasJoined;

    /// <summary>Whether the silo is a member of its cluster.</summary>
    public bool HasJoined => _hasJoined;

    /// <summary>Records that the silo has joined, which ends the retries.</summary>
    public void End() => _hasJoined = true;

    /// <summary>Runs an operation, and retries it while too few regions respond and the silo has not joined.</summary>
    /// <param name="work">An operation that is safe to repeat: a read, or a write that is conditional on ETags read earlier.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="ReplicationException">The operation failed after the silo joined, or the regions are damaged, which is not transient.</exception>
    /// <exception cref="OperationCanceledException">The process stops.</exception>
    public async Task<T> RunAsync<T>(Func<CancellationToken, Task<T>> work, CancellationToken cancellationToken)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, stopping);
        for (var said = ""; ;)
        {
            try
            {
                return await work(cancellationToken);
            }
            catch (ReplicationException exception) when (!_hasJoined && exception is not CorruptReplicasException && !stopping.IsCancellationRequested)
            {
                if (said != exception.Message)
                    LogWaiting(said = exception.Message);
            }

            await Task.Delay(RetryDelay, time, either.Token);
        }
    }

    [LoggerMessage(7011, LogLevel.Error, "This silo cannot join its cluster and serves no requests. It retries until enough regions respond. {Reason}")]
    private partial void LogWaiting(string reason);
}
