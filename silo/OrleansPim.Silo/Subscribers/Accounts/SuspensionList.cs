using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Replication.Regions;
using OrleansPim.Silo.Security;
using OrleansPim.Silo.Subscribers.Search;

namespace OrleansPim.Silo.Subscribers.Accounts;

/// <summary>Lists suspensions, from the ledgers and from the gateways' list.</summary>
/// <remarks>Thread-safe. The search index proposes the accounts, and their grains confirm them.</remarks>
internal sealed class SuspensionList(
    PimClient client, SuspensionStore store, SubscriberIndex index, RegionSet regions, SubscriberRound round, TimeProvider time)
{
    /// <summary>Returns a page of suspended accounts in the order of their ids. The first page has all suspended devices too.</summary>
    /// <exception cref="UnavailableException">The subscribers cannot be listed now.</exception>
    public async Task<IReadOnlyList<SuspensionEntry>> ReadAsync(string? after, CancellationToken cancellationToken)
    {
        var listed = await store.ReadAsync(cancellationToken);
        var waiting = listed.Where(entry => entry.Device is null).ToDictionary(entry => entry.Subscriber);
        var proposed = await FindProposedAsync(isFirstPage: after is null, cancellationToken);
        var ids = proposed.Union(waiting.Keys).Where(id => string.CompareOrdinal(id, after) > 0);
        var accounts = new List<SuspensionEntry>();
        foreach (var some in ids.Order(StringComparer.Ordinal).Chunk(SubscriberList.MaximumLimit).TakeWhile(_ => accounts.Count < SubscriberList.MaximumLimit))
        {
            var found = await round.AskAsync(
                some,
                async (id, stop) => waiting.GetValueOrDefault(id)
                    ?? ToEntry(await client.Operator.Subscriber(SubscriberId.Parse(id)).GetInfoAsync(ReadConsistency.Bounded, stop)),
                static (id, _) => new SuspensionEntry(id, null, default, "(the account cannot be read now)"),
                cancellationToken);
            accounts.AddRange(found.OfType<SuspensionEntry>());
        }

        return [.. listed.Where(entry => after is null && entry.Device is not null), .. accounts.Take(SubscriberList.MaximumLimit)];
    }

    /// <summary>Returns the suspensions of one subscriber.</summary>
    /// <param name="id">The subscriber.</param>
    /// <param name="account">Its account; <see langword="null"/> if that cannot be read.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    public async Task<IReadOnlyList<SuspensionEntry>> ReadOwnAsync(SubscriberId id, SubscriberInfo? account, CancellationToken cancellationToken)
    {
        var own = (await store.ReadAsync(cancellationToken)).Where(entry => entry.Subscriber == id.Value).ToList();
        return account is not null && ToEntry(account) is { } entry && own.TrueForAll(one => one.Device is not null) ? [entry, .. own] : own;
    }

    private static SuspensionEntry? ToEntry(SubscriberInfo account) =>
        account.Suspension is { } suspension ? new SuspensionEntry(account.Id.Value, null, suspension.Since, suspension.By) : null;

    private async Task<IEnumerable<string>> FindProposedAsync(bool isFirstPage, CancellationToken cancellationToken)
    {
        if (!regions.Allows(Features.AccountTerms))
            return [];

        // A round lists all subscribers, so the later pages of a long list use that of the first page.
        var since = time.GetTimestamp() - (isFirstPage ? 0 : index.MaximumAge);
        var isCurrent = index.View.WholeAt >= since;
        if (!isCurrent)
            await index.FollowAsync(since, cancellationToken);
        return index.View is { Unread: not null } view
            ? view.Parts.SelectMany(part => part).Where(entry => entry.IsSuspended).Select(entry => entry.Id)
            : throw new UnavailableException("The subscribers cannot be listed completely, so the list of suspensions would be incomplete.");
    }
}
