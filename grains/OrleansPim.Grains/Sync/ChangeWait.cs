using OrleansPim.Grains.Capacity;
using OrleansPim.Grains.Ledger;
using OrleansPim.Replication;

namespace OrleansPim.Grains.Sync;

/// <summary>Implements long polls: delays the response until there is a change or the wait time is over.</summary>
/// <remarks>
/// Orleans does not deactivate a grain with a running call, so all waits end when the silo begins to stop. Not thread-safe: all calls on the grain's scheduler.
/// </remarks>
/// <param name="ledger">Signals each commit.</param>
/// <param name="stopping">Cancelled when the silo begins to stop.</param>
internal sealed class ChangeWait(SubscriberLedger ledger, CancellationToken stopping)
{
    private readonly List<CancellationTokenSource> _waits = [];

    /// <summary>How many calls are only waiting for a change; they do not keep the ledger in memory.</summary>
    public int Waiting => _waits.Count;

    /// <summary>Ends all waits with an overload refusal, so that the activation can end.</summary>
    public void Close()
    {
        var waits = _waits.ToArray();
        _waits.Clear();
        foreach (var wait in waits)
            wait.CancelHere();
    }

    /// <summary>Ends all waits as their timeouts would, so that the callers poll again at the subscriber's new home.</summary>
    public void End()
    {
        foreach (var wait in _waits.ToArray())
            wait.CancelHere();
    }

    /// <summary>Reads pages until one has news for the device, or the wait time is over.</summary>
    /// <param name="request">The request, with its wait time.</param>
    /// <param name="read">Reads a page.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    public async Task<SyncPage?> RunAsync(SyncRequest request, Func<SyncRequest, CancellationToken, Task<SyncPage?>> read, CancellationToken cancellationToken)
    {
        var time = ledger.Settings.Time;
        var arrivedAt = time.GetTimestamp();
        while (true)
        {
            // Taken before the read, so a commit during the read is either in the page or ends the wait.
            var next = ledger.Changed.Next;
            var page = await read(request, cancellationToken);
            var rest = request.Wait - time.GetElapsedTime(arrivedAt);
            if (rest <= TimeSpan.Zero || stopping.IsCancellationRequested || page is null || HasNews(page, request))
                return page;

            // After a timeout, read once more: a commit in another cluster raises no signal here.
            if (!await ForAsync(next, rest, cancellationToken))
                request = request with { Wait = TimeSpan.Zero };
        }
    }

    /// <summary>Waits for a task from <see cref="ChangeSignal.Next"/>.</summary>
    /// <returns>Whether it completed before the timeout, and before the silo began to stop.</returns>
    /// <exception cref="UnavailableException">The wait was closed to free memory.</exception>
    public async Task<bool> ForAsync(Task next, TimeSpan longest, CancellationToken cancellationToken)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, stopping);
        _waits.Add(end);
        ledger.Residency?.Touch();
        try
        {
            await next.WaitAsync(longest, ledger.Settings.Time, end.Token);
            return true;
        }
        catch (Exception exception) when (exception is TimeoutException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            // Close has ended the wait if it is no longer listed. The refusal has a random retry delay; after an empty response, the caller would poll at once.
            return !_waits.Contains(end) && ledger.Residency is { } residency
                ? throw residency.Capacity.Refuse(OpenPriority.Background, "The silo is overloaded: it has no memory for this long poll.")
                : false;
        }
        finally
        {
            _waits.Remove(end);
            ledger.Residency?.Touch();
        }
    }

    // A token of another epoch is replaced at once.
    private static bool HasNews(SyncPage page, SyncRequest request) =>
        page.Token != SyncTokenState.Valid || page.Epoch != request.Epoch || page.Changes.Count > 0 || page.Folders is { Count: > 0 };
}
