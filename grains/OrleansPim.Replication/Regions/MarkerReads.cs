using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Regions;

/// <summary>Limits the concurrent reads of one store's marker: callers beyond the limit wait, and share the next read.</summary>
/// <param name="store">The store.</param>
/// <remarks>
/// <para>
/// The marker proves that the caller's earlier read or write reached a store that had not been wiped (rules V2, V2c and V3). So a caller never gets the result
/// of a read that began before its call: the callers that share a read are chosen before that read is sent.
/// </para>
/// <para>Thread-safe. One of those callers sends the read, on its own scheduler and under its own deadline. If it gives up, the others queue again.</para>
/// </remarks>
internal sealed class MarkerReads(IRegionStore store)
{
    /// <summary>More than one, so that light load never waits, and a read that hangs does not delay all others.</summary>
    public const int MaximumInFlight = 4;

    private static readonly Turn Abandoned = new();

    private readonly Queue<TaskCompletionSource<Turn>> _waiting = new();
    private int _inFlight;

    /// <summary>Returns the marker's blob, from a read that begins after this call; <see langword="null"/> if the store has none.</summary>
    /// <exception cref="RegionUnavailableException">That read failed.</exception>
    /// <exception cref="OperationCanceledException">The caller stopped the wait.</exception>
    public async ValueTask<Blob?> ReadAsync(CancellationToken cancellationToken)
    {
        while (StartOrQueue() is { } waiter)
        {
            using var stop = cancellationToken.UnsafeRegister(static (state, token) => ((TaskCompletionSource<Turn>)state!).TrySetCanceled(token), waiter);
            var turn = await waiter.Task;
            if (turn.Followers is { } followers)
                return await ReadForAsync(followers, cancellationToken);
            if (turn.Failure is { } failure)
                throw new RegionUnavailableException(failure.Reason, failure.Message, failure) { RetryAfter = failure.RetryAfter };
            if (turn.IsRead)
                return turn.Marker;
        }

        return await ReadForAsync([], cancellationToken);
    }

    // Null means that the caller may read now.
    private TaskCompletionSource<Turn>? StartOrQueue()
    {
        lock (_waiting)
        {
            if (_inFlight < MaximumInFlight)
            {
                _inFlight++;
                return null;
            }

            var waiter = new TaskCompletionSource<Turn>(TaskCreationOptions.RunContinuationsAsynchronously);
            _waiting.Enqueue(waiter);
            return waiter;
        }
    }

    private async ValueTask<Blob?> ReadForAsync(TaskCompletionSource<Turn>[] followers, CancellationToken cancellationToken)
    {
        var turn = Abandoned;
        try
        {
            turn = new Turn { Marker = await store.ReadAsync(StoreMarker.Key, cancellationToken), IsRead = true };
            return turn.Marker;
        }
        catch (RegionUnavailableException failure)
        {
            turn = new Turn { Failure = failure };
            throw;
        }
        finally
        {
            foreach (var follower in followers)
                follower.TrySetResult(turn);
            PassOn();
        }
    }

    // The first caller that still waits reads for all that are queued now.
    private void PassOn()
    {
        lock (_waiting)
        {
            while (_waiting.TryDequeue(out var next))
            {
                if (!next.Task.IsCompleted && next.TrySetResult(new Turn { Followers = [.. _waiting] }))
                {
                    _waiting.Clear();
                    return;
                }
            }

            _inFlight--;
        }
    }

    /// <summary>The end of a wait: the duty to read for <paramref name="Followers"/>, the outcome of another caller's read, or neither.</summary>
    private sealed record Turn(
        TaskCompletionSource<Turn>[]? Followers = null, bool IsRead = false, Blob? Marker = null, RegionUnavailableException? Failure = null);
}
