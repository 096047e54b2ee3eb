using OrleansPim.Grains.Ledger;

namespace OrleansPim.Grains.Sync;

/// <summary>Answers who wants to know of the next change only once there is one, or after a while.</summary>
/// <remarks>Orleans ends no activation that somebody waits for, so all waits end when the silo is told to. On the grain's scheduler.</remarks>
/// <param name="ledger">Tells when something is committed.</param>
/// <param name="stopping">Set once the silo ends.</param>
internal sealed class ChangeWait(SubscriberLedger ledger, CancellationToken stopping)
{
    /// <summary>How many calls are only waiting for a change; they do not keep the ledger in memory.</summary>
    public int Waiting { get; private set; }

    /// <summary>Reads until a page tells something new.</summary>
    /// <param name="request">What is asked, and for how long.</param>
    /// <param name="read">Reads a page.</param>
    /// <param name="cancellationToken">Stops it.</param>
    public async Task<SyncPage?> RunAsync(SyncRequest request, Func<SyncRequest, CancellationToken, Task<SyncPage?>> read, CancellationToken cancellationToken)
    {
        var time = ledger.Settings.Time;
        var came = time.GetTimestamp();
        while (true)
        {
            // Taken first: what is committed while the page is read is in it, or ends the wait.
            var next = ledger.NextNote;
            var page = await read(request, cancellationToken);
            var rest = request.Wait - time.GetElapsedTime(came);
            if (rest <= TimeSpan.Zero || stopping.IsCancellationRequested || page is null || TellsSomething(page, request))
                return page;

            // If nothing has come, it is read once more: another cluster may have changed something.
            if (!await ForAsync(next, rest, cancellationToken))
                request = request with { Wait = TimeSpan.Zero };
        }
    }

    /// <summary>Waits for a <see cref="SubscriberLedger.NextNote"/>.</summary>
    /// <returns>Whether it came before the time was over, and before the silo was told to end.</returns>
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
    private static bool TellsSomething(SyncPage page, SyncRequest request) =>
        page.Token != SyncTokenState.Valid || page.Epoch != request.Epoch || page.Changes.Count > 0 || page.Folders is { Count: > 0 };
}
