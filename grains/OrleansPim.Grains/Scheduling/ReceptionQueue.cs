using OrleansPim.Grains.Ledger;

namespace OrleansPim.Grains.Scheduling;

/// <summary>Applies the messages for an event one at a time. Otherwise each commit would outdate the others, after they have stored their content.</summary>
/// <remarks>Only speed depends on it. Not thread-safe: all calls on the grain's scheduler.</remarks>
internal sealed class ReceptionQueue(TimeProvider time)
{
    // Well below the time for which the sender waits.
    private static readonly TimeSpan LongestWait = SubscriberChanges.MaximumAge / 2;

    private readonly Dictionary<string, Task> _running = new(StringComparer.Ordinal);

    /// <returns><see cref="DeliveryStatus.Waiting"/> if the turn did not come in time, so that the sender tries again later.</returns>
    public async Task<DeliveryStatus> RunAsync(string uid, Func<Task<DeliveryStatus>> receive, CancellationToken cancellationToken)
    {
        var arrivedAt = time.GetTimestamp();
        while (_running.TryGetValue(uid, out var other))
        {
            await other;
            cancellationToken.ThrowIfCancellationRequested();
            if (time.GetElapsedTime(arrivedAt) > LongestWait)
                return DeliveryStatus.Waiting;
        }

        var turn = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _running[uid] = turn.Task;
        try
        {
            return await receive();
        }
        finally
        {
            _running.Remove(uid);
            turn.SetResult();
        }
    }
}
