using System.Collections.Concurrent;

namespace OrleansPim.Gateway.Requests;

/// <summary>The subscribers who have signed in through this gateway and still have to be notified of a rollback.</summary>
/// <remarks>Thread-safe. In memory only: a subscriber who is dropped is added again by the next sign-in.</remarks>
internal sealed class PendingRollbacks
{
    private const int MaximumEntries = 4_096;

    private readonly ConcurrentDictionary<SubscriberId, bool> _subscribers = new();

    public void Add(SubscriberId subscriber)
    {
        if (_subscribers.Count < MaximumEntries)
            _subscribers.TryAdd(subscriber, true);
    }

    /// <summary>Removes and returns all of them.</summary>
    public List<SubscriberId> Take() => [.. _subscribers.Keys.Where(subscriber => _subscribers.TryRemove(subscriber, out _))];
}
