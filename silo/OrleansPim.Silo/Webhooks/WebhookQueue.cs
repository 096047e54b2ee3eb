using OrleansPim.Contracts.Identity;
using OrleansPim.Grains.Push;
using OrleansPim.Replication;

namespace OrleansPim.Silo.Webhooks;

/// <summary>Holds a silo's undelivered notices, one for each subscriber, and knows the time of the oldest. Thread-safe.</summary>
/// <remarks>
/// Invariant: from before its decision until the receiver accepts its notice, a change is expected, waiting, in a batch, or part of the overflow. It enters
/// each stage before it leaves the last one, so <see cref="LowWaterMark"/> never passes it.
/// </remarks>
internal sealed class WebhookQueue(IIdSource ids, TimeProvider time) : IWebhookOutlet
{
    /// <summary>The most subscribers whose notices wait, which takes about 25 MB.</summary>
    public const int Capacity = 100_000;

    private readonly Lock _lock = new();
    private readonly LinkedList<DateTimeOffset> _expected = [];
    private readonly Dictionary<SubscriberId, ChangeNotice> _waiting = [];
    private readonly Queue<SubscriberId> _order = [];
    private readonly List<WebhookBatch> _batches = [];
    private DateTimeOffset? _overflowSince;
    private long _overflowCount;

    /// <summary>The number of notices that wait or are being sent.</summary>
    public int Count
    {
        get
        {
            lock (_lock)
                return _waiting.Count + _batches.Sum(batch => batch.Count);
        }
    }

    /// <summary>The notices that found the queue full: how many in all, and the oldest time that the journal does not have yet.</summary>
    public (long Count, DateTimeOffset? Since) Overflow
    {
        get
        {
            lock (_lock)
                return (_overflowCount, _overflowSince);
        }
    }

    /// <summary>The time of the oldest change that may be undelivered; <see langword="null"/> if there is none.</summary>
    public DateTimeOffset? Oldest => FindOldest(_expected);

    /// <summary>The same without the changes that are still being committed.</summary>
    public DateTimeOffset? OldestQueued => FindOldest([]);

    /// <summary>All changes of this silo before this time are delivered, or left to a catch-up.</summary>
    public DateTimeOffset LowWaterMark
    {
        get
        {
            // The clock is read first: a change that is announced after the search has a later time.
            var now = time.GetUtcNow();
            return Oldest is { } oldest && oldest < now ? oldest : now;
        }
    }

    /// <inheritdoc/>
    public IDisposable Expect(DateTimeOffset since)
    {
        lock (_lock)
            return new Expectation(this, _expected.AddLast(since));
    }

    /// <inheritdoc/>
    public void Send(ChangeNotice notice)
    {
        lock (_lock)
        {
            if (_waiting.TryGetValue(notice.Subscriber, out var older))
            {
                _waiting[notice.Subscriber] = older.Merge(notice);
            }
            else if (_waiting.Count < Capacity)
            {
                _waiting.Add(notice.Subscriber, notice);
                _order.Enqueue(notice.Subscriber);
            }
            else
            {
                (_overflowCount, _overflowSince) = (_overflowCount + 1, _overflowSince < notice.Since ? _overflowSince : notice.Since);
            }
        }
    }

    /// <summary>Returns the oldest batches, first those that were returned before. Each stays in the queue until <see cref="Remove"/>.</summary>
    public IReadOnlyList<WebhookBatch> Peek(int count)
    {
        lock (_lock)
        {
            while (_batches.Count < count && _order.Count > 0)
            {
                var notices = new List<ChangeNotice>();
                while (notices.Count < WebhookBatch.MaximumNotices && _order.TryDequeue(out var subscriber) && _waiting.Remove(subscriber, out var notice))
                    notices.Add(notice);
                _batches.Add(new WebhookBatch(ids.NextId(), notices));
            }

            return [.. _batches.Take(count)];
        }
    }

    /// <summary>Removes a batch that the receiver has accepted.</summary>
    public void Remove(WebhookBatch batch)
    {
        lock (_lock)
            _batches.Remove(batch);
    }

    /// <summary>Forgets the overflow after the journal has stored it, unless it has grown beyond this count meanwhile.</summary>
    public void ForgetOverflow(long count)
    {
        lock (_lock)
            _overflowSince = _overflowCount == count ? null : _overflowSince;
    }

    private DateTimeOffset? FindOldest(IEnumerable<DateTimeOffset> expected)
    {
        lock (_lock)
        {
            var times = _waiting.Values.Select(notice => notice.Since).Concat(_batches.Select(batch => batch.Since)).Concat(expected);
            return times.Select(since => (DateTimeOffset?)since).Append(_overflowSince).Min();
        }
    }

    private sealed class Expectation(WebhookQueue queue, LinkedListNode<DateTimeOffset> node) : IDisposable
    {
        public void Dispose()
        {
            lock (queue._lock)
                queue._expected.Remove(node);
        }
    }
}
