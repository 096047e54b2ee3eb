namespace OrleansPim.Replication.Pacing;

/// <summary>Limits the concurrent requests of a long job, and adapts the limit to the load of the stores. Thread-safe.</summary>
internal sealed class RequestWindow(int minimum, int maximum, int initial)
{
    /// <summary>The largest window of a store: as many requests as a cloud store's client has connections.</summary>
    public const int MaximumSize = 256;

    /// <summary>The bounds for background work. The minimum lets a rebuild end under any load.</summary>
    public const int BackgroundMinimum = 8, BackgroundMaximum = 192;

    /// <summary>The fewest responses in a round, so that chance seldom halves the window.</summary>
    private const int ShortestRound = 64;

    /// <summary>The window is halved when more than this share of a round is refused.</summary>
    private const double ToleratedShare = 0.4;

    /// <summary>The window shrinks while the average latency exceeds the lowest by more than this factor.</summary>
    private const double ToleratedSlowdown = 1.5;

    /// <summary>The lowest latency rises by this factor with each item, because a store may become slower for good.</summary>
    private const double Aging = 1.0005;

    // The weight of a new latency in the average, and the requests by which one latency sample grows or shrinks the window.
    private const double Smoothing = 1.0 / 32, Growth = 0.25, Decline = 0.5;

    private readonly Lock _gate = new();
    private readonly Queue<TaskCompletionSource<int>> _waiting = new();
    private double _size = initial;
    private double _lowestLatency;
    private double _averageLatency;
    private int _inFlight;
    private int _peak;
    private int _generation;
    private int _responses;
    private int _refusals;

    /// <summary>The number of requests that may be in flight.</summary>
    public int Size => (int)Volatile.Read(ref _size);

    /// <summary>Creates a window for a job that has the store to itself, and so slows down only for refusals (<see cref="Count"/>).</summary>
    public static RequestWindow ForStore() => new(1, MaximumSize, initial: MaximumSize);

    /// <summary>Creates a window for work that shares the stores with commits, and so slows down when latency rises (<see cref="CountLatency"/>).</summary>
    public static RequestWindow ForBackground() => new(BackgroundMinimum, BackgroundMaximum, initial: BackgroundMinimum);

    /// <summary>Runs the work for each item within the window, and counts its latency. After a failure, no further item starts.</summary>
    public async Task ForEachAsync<T>(IReadOnlyList<T> items, TimeProvider time, Func<T, Task> work, CancellationToken cancellationToken)
    {
        var running = new List<Task>(maximum);
        foreach (var item in items)
        {
            // This wait is not canceled, because the running items must be awaited anyway.
            await EnterAsync(CancellationToken.None);
            running.RemoveAll(task => task.IsCompletedSuccessfully);

            // IsCompleted would also match a task that has succeeded since the previous line.
            if (cancellationToken.IsCancellationRequested || running.Exists(task => task.IsFaulted || task.IsCanceled))
            {
                Leave();
                break;
            }

            running.Add(RunAsync(item));
        }

        await Task.WhenAll(running);
        cancellationToken.ThrowIfCancellationRequested();

        async Task RunAsync(T item)
        {
            var began = time.GetTimestamp();
            try
            {
                await work(item);
            }
            finally
            {
                CountLatency(time.GetElapsedTime(began));
                Leave();
            }
        }
    }

    /// <summary>Waits until a request may be sent, in the order of the calls. The caller must then call <see cref="Leave"/>.</summary>
    /// <returns>The ticket for <see cref="Count"/>.</returns>
    public async Task<int> EnterAsync(CancellationToken cancellationToken)
    {
        var waiter = new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_gate)
        {
            _waiting.Enqueue(waiter);
            Admit();
        }

        using var stop = cancellationToken.UnsafeRegister(static (state, token) => ((TaskCompletionSource<int>)state!).TrySetCanceled(token), waiter);
        return await waiter.Task;
    }

    /// <summary>Counts the outcome of a request. A request that was sent before the last halving says nothing about the present size.</summary>
    /// <remarks>
    /// The increase is additive and the decrease multiplicative (Chiu, Jain, 1989), once in a round of responses. A store may refuse a share of all requests
    /// at any load, so halving for each refusal would end at one request. Under a rate limit, the load stays between five sixths and five thirds of it.
    /// </remarks>
    public void Count(int ticket, bool isRefused)
    {
        lock (_gate)
        {
            if (ticket != _generation)
                return;
            (_responses, _refusals) = (_responses + 1, _refusals + (isRefused ? 1 : 0));
            var round = Math.Max(ShortestRound, Size);
            if (_refusals > round * ToleratedShare)
                (_size, _generation) = (Math.Max(minimum, Math.Min(Size, _peak) / 2), _generation + 1);
            else if (_responses >= round)
                _size = Math.Min(maximum, Size + 1 + (Size / 32));
            else
                return;
            (_responses, _refusals, _peak) = (0, 0, Math.Min(_inFlight, Size));
            Admit();
        }
    }

    /// <summary>Counts the duration of a request. A rising latency shows a queue, in which commits wait too (Brakmo, Peterson, "TCP Vegas", 1995).</summary>
    public void CountLatency(TimeSpan duration)
    {
        var latency = duration.TotalMilliseconds;
        lock (_gate)
        {
            _lowestLatency = _lowestLatency == 0 ? latency : Math.Min(latency, _lowestLatency * Aging);
            _averageLatency = _averageLatency == 0 ? latency : _averageLatency + ((latency - _averageLatency) * Smoothing);
            _size = Math.Clamp(_size + (_averageLatency <= ToleratedSlowdown * _lowestLatency ? Growth : -Decline), minimum, maximum);
        }
    }

    /// <summary>Frees the place of a request.</summary>
    public void Leave()
    {
        lock (_gate)
        {
            _inFlight--;
            Admit();
        }
    }

    private void Admit()
    {
        while (_inFlight < Size && _waiting.TryDequeue(out var next))
        {
            if (next.TrySetResult(_generation))
                _peak = Math.Max(_peak, ++_inFlight);
        }
    }
}
