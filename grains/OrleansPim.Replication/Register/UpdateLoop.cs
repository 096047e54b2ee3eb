using OrleansPim.Replication.Errors;

namespace OrleansPim.Replication.Register;

/// <summary>The read-change-write loop of registers: it repeats an update that has lost a race against another writer.</summary>
/// <remarks>
/// Every attempt must read the register again. <see cref="RegisterUpdate"/> provides the usual attempt. A change that must take effect exactly once needs
/// <see cref="UncertainWrite"/>. Thread-safe.
/// </remarks>
/// <param name="attempts">The maximum number of attempts.</param>
internal sealed class UpdateLoop(int attempts)
{
    /// <summary>Selects the failures that are retried. The default includes an unknown outcome, so a change may be applied to its own result.</summary>
    public Predicate<ReplicationException> Retries { get; init; } = static failure => failure is FencedException or OutcomeUnknownException;

    /// <summary>Runs between two attempts, with the number and the exception of the failed one. An exception from it ends the loop.</summary>
    public Func<int, ReplicationException, CancellationToken, Task>? BeforeRetryAsync { get; init; }

    /// <summary>Creates a loop that retries only writes that had no effect, and reports an unknown outcome to the caller.</summary>
    public static UpdateLoop AtMostOnce(int attempts) => new(attempts) { Retries = static failure => failure is FencedException };

    /// <summary>Runs attempts, numbered from 1, until one returns.</summary>
    /// <exception cref="ReplicationException">The last attempt failed. An earlier attempt with an unknown outcome may have taken effect.</exception>
    public async Task<T> RunAsync<T>(Func<int, Task<T>> attemptAsync, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await attemptAsync(attempt);
            }
            catch (ReplicationException failure) when (attempt < attempts && Retries(failure))
            {
                if (BeforeRetryAsync is not null)
                    await BeforeRetryAsync(attempt, failure, cancellationToken);
            }
        }
    }

    /// <summary>Like <see cref="RunAsync"/>, for a conditional write, which reports a lost race in its result.</summary>
    /// <exception cref="QuorumUnavailableException">No attempt succeeded.</exception>
    public async Task<T> RunConditionalAsync<T>(string subject, Func<Task<(bool IsDone, T Result)>> attemptAsync, CancellationToken cancellationToken)
    {
        try
        {
            return await RunAsync(
                async _ => await attemptAsync() is (true, var result) ? result : throw new FencedException("Another writer was faster."), cancellationToken);
        }
        catch (ReplicationException failure) when (Retries(failure))
        {
            throw new QuorumUnavailableException($"{subject} was changed concurrently {attempts} times; try again.", failure);
        }
    }
}
