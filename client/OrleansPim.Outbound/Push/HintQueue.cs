using System.Threading.Channels;

namespace OrleansPim.Gateway.Push;

/// <summary>Holds hints for a moment, so that many about one thing become one, and delivers each kind by itself: none waits for another.</summary>
/// <remarks>Thread-safe. In memory only: what waits when the process ends is lost.</remarks>
/// <typeparam name="TName">Tells which hints of a subscriber are about the same.</typeparam>
/// <typeparam name="THint">A hint.</typeparam>
/// <param name="window">How long the first hint waits for others, and the least time between two about the same.</param>
/// <param name="merge">Makes one of an older and a newer hint.</param>
/// <param name="deliver">Throws only when it is stopped. Answers how long to wait before another attempt, or <see langword="null"/> if none is needed.</param>
/// <param name="time">The clock.</param>
internal sealed class HintQueue<TName, THint>(
    TimeSpan window, Func<THint, THint, THint> merge, Func<SubscriberId, THint, CancellationToken, Task<TimeSpan?>> deliver, TimeProvider time)
    where TName : notnull
    where THint : class
{
    /// <summary>The most things about which hints wait.</summary>
    public const int Capacity = 50_000;

    /// <summary>The most for one subscriber, whose push service may let each of them wait for long.</summary>
    public const int CapacityOfSubscriber = 128;

    /// <summary>How often one hint is tried.</summary>
    public const int MaximumAttempts = 3;

    private readonly Lock _lock = new();
    private readonly Dictionary<SubscriberId, Dictionary<TName, Lane>> _lanes = [];

    // Never more than there are lanes. Whoever offers a hint starts nothing: it is a grain, within a commit.
    private readonly Channel<Lane> _new = Channel.CreateUnbounded<Lane>(new UnboundedChannelOptions { SingleReader = true });

    /// <summary>Waits until a hint may be delivered; newer hints are merged with it meanwhile. If it returns false, the hint is dropped.</summary>
    public Func<SubscriberId, THint, CancellationToken, Task<bool>>? Admit { get; init; }

    /// <summary>About how many things hints wait, are under way, or have just been delivered.</summary>
    public int Count { get; private set; }

    /// <returns>Whether there was room.</returns>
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
