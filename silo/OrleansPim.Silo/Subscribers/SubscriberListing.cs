using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Stores;
using OrleansPim.Silo.Regions.Start;

namespace OrleansPim.Silo.Subscribers;

/// <summary>Lists the subscribers from the existence records of enough regions to miss none.</summary>
internal sealed class SubscriberListing(RegionSet regions, TimeProvider time)
{
    /// <summary>How long a region may take for one page.</summary>
    public TimeSpan Timeout { get; init; } = StoreProbe.Timeout;

    /// <summary>One page, for the query parameters of the admin API.</summary>
    /// <exception cref="InvalidException">A parameter is invalid.</exception>
    /// <exception cref="UnavailableException">Too few regions answered.</exception>
    public Task<SubscriberList> QueryAsync(string? after, int? limit, CancellationToken cancellationToken) => limit is < 1 or > SubscriberList.MaximumLimit
        ? throw new InvalidException(InvalidReason.Limit, $"limit must be 1 to {SubscriberList.MaximumLimit}.")
        : ListAsync(string.IsNullOrEmpty(after) ? null : Key(SubscriberId.Parse(after).Value), limit ?? SubscriberList.DefaultLimit, cancellationToken);

    /// <summary>One page.</summary>
    /// <param name="after">Only ids above this one; <see langword="null"/> from the beginning.</param>
    /// <param name="limit">1 to <see cref="SubscriberList.MaximumLimit"/>.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="UnavailableException">Too few regions answered.</exception>
    public async Task<SubscriberList> ListAsync(BlobKey? after, int limit, CancellationToken cancellationToken)
    {
        // A page may contain only keys that are no subscriber's. A longer page is then read at once, so that the result always ends with an id.
        for (var length = limit; ; length = IRegionStore.MaximumPageSize)
        {
            var (keys, next, _) = await ReadAsync(after, length, cancellationToken);
            List<string> ids = [.. keys.Select(key => BlobCatalog.LedgerOf(key, LedgerKeys.ExistencePrefix)).OfType<LedgerId>().Select(ledger => ledger.Value)];
            if (ids.Count > limit)
                return new SubscriberList(ids[..limit], ids[limit - 1]);
            if (ids.Count > 0 || next is null)
                return new SubscriberList(ids, next is null ? null : ids[^1]);
            after = next;
        }
    }

    /// <summary>The key under which a subscriber is recorded.</summary>
    public static BlobKey Key(string subscriber) => new(StoreProbe.ExistencePrefix + subscriber);

    /// <summary>One page of keys, whether or not they are of subscribers, and what each region listed; <see langword="null"/> where one did not.</summary>
    /// <exception cref="UnavailableException">Too few regions answered.</exception>
    public async Task<(IReadOnlyList<BlobKey> Keys, BlobKey? After, BlobPage?[] Pages)> ReadAsync(BlobKey? after, int length, CancellationToken cancellationToken)
    {
        var answers = await Task.WhenAll(regions.Regions.Select(region => PageAsync(region, after, length, cancellationToken)));
        var pages = answers.OfType<BlobPage>().ToList();
        var needed = regions.Quorum.Size;
        if (pages.Count < needed)
            throw new UnavailableException($"{pages.Count} of {regions.Quorum.Replicas} regions listed their subscribers; {needed} are needed.");
        var (keys, next) = ListingMerge.Merge(pages, length);
        return (keys, next, answers);
    }

    private async Task<BlobPage?> PageAsync(Region region, BlobKey? after, int limit, CancellationToken cancellationToken)
    {
        if (!region.Standing.HasVote)
            return null;
        using var timeout = new CancellationTokenSource(Timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return await Retry.BrieflyAsync(() => region.Store.ListAsync(StoreProbe.ExistencePrefix, after, limit, either.Token), time, either.Token);
        }
        catch (RegionUnavailableException)
        {
            return null;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return null;
        }
    }
}

/// <summary>Unites one page of the same listing from several region stores.</summary>
/// <remarks>
/// Pure. What a quorum acknowledged is in at least one store of any quorum, so the union over a quorum misses nothing. It may show
/// a key that only a minority holds: a write that was never acknowledged, and may yet be.
/// </remarks>
internal static class ListingMerge
{
    /// <summary>Unites pages.</summary>
    /// <param name="pages">The pages, all of the same prefix and start.</param>
    /// <param name="limit">The most keys of the result.</param>
    /// <returns>The keys in order, and where the next page begins (exclusive); <see langword="null"/> when this was the last.</returns>
    public static (IReadOnlyList<BlobKey> Keys, BlobKey? After) Merge(IReadOnlyList<BlobPage> pages, int limit)
    {
        // Keys after the earliest end of a truncated page are left out: that store may hold further keys there, which the union would miss.
        BlobKey? complete = pages.Any(page => page.After is not null)
            ? pages.Where(page => page.After is not null).Min(page => page.After!.Value)
            : null;
        var keys = pages.SelectMany(page => page.Blobs).Select(blob => blob.Key).Distinct()
            .Where(key => complete is not { } end || key.CompareTo(end) <= 0)
            .Order().ToList();
        return keys.Count > limit
            ? (keys[..limit], keys[limit - 1])
            : (keys, complete);
    }
}
