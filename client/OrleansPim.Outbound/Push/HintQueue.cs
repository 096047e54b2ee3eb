using System.Threading.Channels;

namespace OrleansPim.Outbound.Push;

/// <summary>Delays change notifications (hints) briefly to merge those with the same key. Each key has its own lane, so keys do not block each other.</summary>
/// <remarks>Thread-safe. The queue is in memory only, so waiting hints are lost when the process exits.</remarks>
/// <typeparam name="TName">The key by which one subscriber's hints are merged.</typeparam>
/// <typeparam name="THint">A hint.</typeparam>
/// <param name="window">How long the first hint waits for others, and the minimum time between two deliveries for a key.</param>
/// <param name="merge">Combines an older and a newer hint.</param>
/// <param name="deliver">Delivers a hint, and returns the retry delay, or <see langword="null"/> for no retry. It may throw only on cancellation.</param>
/// <param name="time">The clock.</param>
internal sealed class HintQueue<TName, THint>(
    TimeSpan window, Func<THint, THint, THint> merge, Func<SubscriberId, THint, CancellationToken, Task<TimeSpan?>> deliver, TimeProvider time)
    where TName : notnull
    where THint : class
{
    /// <summary>The maximum number of lanes.</summary>
    public const int Capacity = 50_000;

    /// <summary>The maximum number of lanes of one subscriber, so that one slow push service cannot fill the queue.</summary>
    public const int CapacityOfSubscriber = 128;

    /// <summary>The maximum number of delivery attempts for one hint.</summary>
    public const int MaximumAttempts = 3;

    private readonly Lock _lock = new();
    private readonly Dictionary<SubscriberId, Dictionary<TName, Lane>> _lanes = [];

    // New lanes, bounded by Capacity. RunAsync starts them, because the caller of Offer is a grain in the middle of a commit.
    private readonly Channel<Lane> _new = Channel.CreateUnbounded<Lane>(new UnboundedChannelOptions { SingleReader = true });

    /// <summary>Waits until a hint may be delivered; newer hints are merged with it meanwhile. If it returns false, the hint is dropped.</summary>
    public Func<SubscriberId, THint, CancellationToken, Task<bool>>? Admit { get; init; }

    /// <summary>The number of lanes: keys with a hint that is waiting, being delivered, or just delivered.</summary>
    public int Count { get; private set; }

    /// <returns>Whether the hint was queued. It is dropped if a capacity is reached.</returns>
    public bool Offer(SubscriberId subscriber, TName name, THint hint)
    {
        lock (_lock)
        {
            var own = _lanes.GetValueOrDefault(subscriber);
            if (own?.GetValueOrDefault(name) is { } known)
            {
                known.Waiting = known.Waiting is { } older ? merge(older, hint) : hint;
                known.Attempts = 0;
                return true;
            }

            if (Count == Capacity || own?.Count == CapacityOfSubscriber)
                return false;
            var lane = new Lane(subscriber, name) { Waiting = hint };
            (own ?? (_lanes[subscriber] = [])).Add(name, lane);
            Count++;
            return _new.Writer.TryWrite(lane);
        }
    }

    /// <summary>Delivers until it is stopped.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            await foreach (var lane in _new.Reader.ReadAllAsync(cancellationToken))
                lane.Run = CarryAsync(lane, cancellationToken);
        }
        finally
        {
            List<Task> running;
            lock (_lock)
                running = [.. _lanes.Values.SelectMany(own => own.Values).Select(lane => lane.Run)];
            await Task.WhenAll(running);
        }
    }

    private async Task CarryAsync(Lane lane, CancellationToken cancellationToken)
    {
        await Task.Delay(window, time, cancellationToken);
        while (PeekOrEnd(lane) is { } first)
        {
            var isAdmitted = Admit is null || await Admit(lane.Subscriber, first, cancellationToken);
            var hint = Take(lane);
            var pause = isAdmitted ? await deliver(lane.Subscriber, hint, cancellationToken) : null;
            if (pause is not null)
                PutBack(lane, hint);
            await Task.Delay(pause > window ? pause.Value : window, time, cancellationToken);
        }
    }

    private THint? PeekOrEnd(Lane lane)
    {
        lock (_lock)
        {
            if (lane.Waiting is { } hint)
                return hint;
            var own = _lanes[lane.Subscriber];
            own.Remove(lane.Name);
            if (own.Count == 0)
                _lanes.Remove(lane.Subscriber);
            Count--;
            return null;
        }
    }

    private THint Take(Lane lane)
    {
        lock (_lock)
        {
            var hint = lane.Waiting!;
            lane.Waiting = null;
            lane.Attempts++;
            return hint;
        }
    }

    private void PutBack(Lane lane, THint hint)
    {
        lock (_lock)
        {
            if (lane.Attempts < MaximumAttempts)
                lane.Waiting = lane.Waiting is { } newer ? merge(hint, newer) : hint;
        }
    }

    private sealed class Lane(SubscriberId subscriber, TName name)
    {
        public SubscriberId Subscriber => subscriber;

        public TName Name => name;

        public THint? Waiting { get; set; }

        /// <summary>The attempts since the newest hint was offered.</summary>
        public int Attempts { get; set; }

        public Task Run { get; set; } = Task.CompletedTask;
    }
}
