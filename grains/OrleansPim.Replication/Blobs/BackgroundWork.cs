namespace OrleansPim.Replication.Blobs;

/// <summary>Tracks tasks that no caller awaits, until they complete.</summary>
/// <remarks>Thread-safe, because tasks may complete on the thread pool while others are added. Every added task must end by itself.</remarks>
internal sealed class BackgroundWork
{
    private readonly Lock _gate = new();
    private readonly HashSet<Task> _running = [];

    /// <summary>The number of running tasks.</summary>
    public int Count
    {
        get
        {
            lock (_gate)
                return _running.Count;
        }
    }

    /// <summary>Tracks <paramref name="work"/>, which handles its own expected failures.</summary>
    public void Add(Task work)
    {
        if (work.IsCompleted)
            return;
        lock (_gate)
        {
            if (!_running.Add(work))
                return;
        }

        _ = ForgetAsync(work);
    }

    /// <summary>Waits until all tasks have completed, or the timeout expires.</summary>
    /// <returns>Whether all tasks have completed.</returns>
    public async Task<bool> WhenIdleAsync(TimeSpan timeout, TimeProvider time)
    {
        using var stop = new CancellationTokenSource();
        var over = Task.Delay(timeout, time, stop.Token);
        while (Running() is { Length: > 0 } running && !over.IsCompleted)
        {
            await Task.WhenAny(Task.WhenAll(running), over);
            await Task.Yield();
        }

        stop.CancelHere();
        return Count == 0;
    }

    private Task[] Running()
    {
        lock (_gate)
            return [.. _running];
    }

    private async Task ForgetAsync(Task work)
    {
        await Task.WhenAny(work);

        // Mark the exception as observed, in case no caller awaited the task.
        _ = work.Exception;
        lock (_gate)
            _running.Remove(work);
    }
}
