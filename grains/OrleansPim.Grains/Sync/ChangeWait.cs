using OrleansPim.Grains.Ledger;

namespace OrleansPim.Grains.Sync;

/// <summary>Implements long polls: delays the response until there is a change or the wait time is over.</summary>
/// <remarks>
/// Orleans does not deactivate a grain with a running call, so all waits end when the silo begins to stop. Not thread-safe: all calls on the grain's scheduler.
/// </remarks>
/// <param name="ledger">Signals each commit.</param>
/// <param name="stopping">Cancelled when the silo begins to stop.</param>
internal sealed class ChangeWait(SubscriberLedger ledger, CancellationToken stopping)
{
    /// <summary>How many calls are only waiting for a change; they do not keep the ledger in memory.</summary>
    public int Waiting { get; private set; }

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
    public async Task<bool> ForAsync(Task next, TimeSpan longest, CancellationToken cancellationToken)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, stopping);
        Waiting++;
        try
        {
            await next.WaitAsync(longest, ledger.Settings.Time, end.Token);
            return true;
        }
        catch (Exception exception) when (exception is TimeoutException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            return false;
        }
        finally
        {
            Waiting--;
        }
    }

    // A token of another epoch is replaced at once.
    private static bool HasNews(SyncPage page, SyncRequest request) =>
        page.Token != SyncTokenState.Valid || page.Epoch != request.Epoch || page.Changes.Count > 0 || page.Folders is { Count: > 0 };
}
