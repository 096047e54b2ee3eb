using System.Runtime.CompilerServices;

namespace OrleansPim.Client;

/// <summary>Follows a collection: each call waits at the silo until something changes.</summary>
internal static class ChangeWatch
{
    /// <summary>The longest backoff between polls while the subscriber is unavailable.</summary>
    public static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(100);

    /// <summary>The minimum interval between polls that return no changes. A silo of an older version answers at once instead of waiting.</summary>
    private static readonly TimeSpan Pace = TimeSpan.FromSeconds(1);

    /// <inheritdoc cref="ISubscriberClient.WatchAsync"/>
    public static async IAsyncEnumerable<SyncPage> FollowAsync(
        ISubscriberClient subscriber, SyncRequest request, TimeProvider time, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        while (true)
        {
            var start = time.GetTimestamp();
            var page = await ReadAsync(subscriber, request with { Wait = SyncRequest.MaximumWait }, time, cancellationToken).ConfigureAwait(false);
            if (page.Token != SyncTokenState.Valid || page.Changes.Count > 0 || page.Folders is { Count: > 0 })
                yield return page;
            else if (page.Epoch == request.Epoch && time.GetElapsedTime(start) is var elapsed && elapsed < Pace)
                await Task.Delay(Pace - elapsed, time, cancellationToken).ConfigureAwait(false);
            if (page.Token != SyncTokenState.Valid)
                yield break;
            request = request.After(page);
        }
    }

    private static async Task<SyncPage> ReadAsync(ISubscriberClient subscriber, SyncRequest request, TimeProvider time, CancellationToken cancellationToken)
    {
        for (var pause = FirstPause; ; pause = pause * 2 < LongestPause ? pause * 2 : LongestPause)
        {
            TimeSpan wait;
            try
            {
                return await subscriber.SyncAsync(request, cancellationToken).ConfigureAwait(false) ?? throw Paging.NoCollection(request.Collection);
            }
            catch (UnavailableException refusal)
            {
                // The silo has exited, there is no quorum, or the subscriber is on hold. Retrying with the same token misses no change.
                wait = refusal.RetryAfter ?? pause;
            }

            await Task.Delay(wait, time, cancellationToken).ConfigureAwait(false);
        }
    }
}
