using OrleansPim.Client.Checks;

namespace OrleansPim.Gateway.Feeds;

/// <summary>Finds out whether an address leads to a calendar now, before it is added. Thread-safe; one for a process.</summary>
internal sealed class FeedProbe(FeedFetcher fetcher, OutsideCalendars outside, FeedLimit limit)
{
    public async Task<ProbedFeed> RunAsync(SubscriberId subscriber, string typed, string user, string password, CancellationToken cancellationToken)
    {
        RequestTrial.Exclude();
        var address = fetcher.Understand(typed, user, password);
        return address is null || !limit.TryTake(subscriber.Value)
            ? new ProbedFeed(address, null)
            : new ProbedFeed(address, await outside.FetchAsync(subscriber, address, keepsReminders: false).WaitAsync(cancellationToken));
    }
}

/// <summary>What is at an address.</summary>
/// <param name="Address">Its URL; <see langword="null"/> if it is malformed, or the outbound rules forbid it.</param>
/// <param name="State">The result of the fetch; <see langword="null"/> if there is no address, or the subscriber has asked too often.</param>
internal sealed record ProbedFeed(Uri? Address, FeedState? State)
{
    /// <summary>The calendar, if it may be added. One that has become empty is added with the events that this gateway still has of it.</summary>
    public FeedCopy? Copy => State is { Trouble: null or FeedTrouble.Empty } ? State.Copy : null;
}
