namespace OrleansPim.Gateway.Requests.Limits;

/// <summary>Runs a limited number of long jobs at once. The caller limits how many jobs wait.</summary>
/// <remarks>
/// A free worker takes the job whose payer has the lowest debt in <see cref="CpuShares"/>. So one subscriber can use all workers, but another's job goes
/// ahead of its backlog. Thread-safe.
/// </remarks>
/// <param name="workers">The most jobs at once.</param>
internal sealed class CpuWorkers(int workers)
{
    private readonly Lock _lock = new();
    private readonly List<Waiter> _waiting = [];
    private int _free = workers;

    /// <summary>Runs a long computation on a thread of its own.</summary>
    /// <remarks>The thread pool has about one thread for each processor, so a few such jobs on it would keep all short requests waiting.</remarks>
    public static async Task<T> ComputeAsync<T>(Func<T> computation)
    {
        var work = new Task<T>(computation, TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously);
        work.Start(TaskScheduler.Default);
        return await work;
    }

    /// <summary>Waits for a worker, and runs the job.</summary>
    public async Task<T> RunAsync<T>(Func<Task<T>> job, CancellationToken cancellationToken)
    {
        if (TakeOrQueue() is { } waiter)
        {
            await using var registration = cancellationToken.Register(() => Cancel(waiter, cancellationToken));
            await waiter.Start.Task;
        }

        try
        {
            return await job();
        }
        finally
        {
            PassOn();
        }
    }

    private Waiter? TakeOrQueue()
    {
        lock (_lock)
        {
            if (_free > 0)
            {
                _free--;
                return null;
            }

            _waiting.Add(new Waiter(CpuUse.Current, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)));
            return _waiting[^1];
        }
    }

    private void Cancel(Waiter waiter, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            if (_waiting.Remove(waiter))
                waiter.Start.SetCanceled(cancellationToken);
        }
    }

    private void PassOn()
    {
        lock (_lock)
        {
            var oldestOfEachPayer = _waiting.DistinctBy(waiter => waiter.Use?.Payer);
            if (oldestOfEachPayer.MinBy(waiter => waiter.Use?.Debt ?? 0) is not { } next)
            {
                _free++;
                return;
            }

            _waiting.Remove(next);
            next.Start.SetResult();
        }
    }

    private sealed record Waiter(CpuUse? Use, TaskCompletionSource Start);
}
