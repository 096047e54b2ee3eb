using Microsoft.Extensions.Options;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Gateway;
using OrleansPim.Grains.Verification;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Register;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.Vault;
using OrleansPim.Vault.Restoring;

namespace OrleansPim.Silo.Subscribers;

/// <summary>Lists the data that ledgers refer to but no region has, and gives up the histories that a full restore has not written.</summary>
/// <remarks>It does not read the vault, which may be lost. Thread-safe.</remarks>
internal sealed class MissingDataRound(SubscriberListing subscribers, LedgerSettings settings, IOptions<NodeOptions> node, IOptions<GatewayOptions> gateway)
{
    private const int PageLength = 100;

    /// <summary>The subscribers that are examined at once. They are few, because each replays a whole history while phones are served.</summary>
    private const int Lanes = 4;

    private const int MaximumAttempts = 8;

    /// <summary>Examines one page of subscribers. Any failure fails the whole page, because a partial list would understate the losses.</summary>
    /// <exception cref="PimException">The id is invalid, or the regions cannot be read now.</exception>
    public async Task<MissingPage> FindAsync(string? after, CancellationToken cancellationToken)
    {
        var page = await subscribers.QueryAsync(after, PageLength, cancellationToken);
        var search = new MissingDataSearch(settings) { HistoryLimit = gateway.Value.SubscriberQuota };
        var found = new MissingSubscriber?[page.Subscribers.Count];
        await ForEachAsync(page.Subscribers, FindOneAsync, cancellationToken);
        return new MissingPage(found.Length, [.. found.OfType<MissingSubscriber>()], page.After);

        async Task FindOneAsync(int index, LedgerId id, CancellationToken stop)
        {
            if (await search.FindAsync(id, includesPast: true, stop) is not { IsAny: true } missing)
                return;
            var items = missing.FindItems().Order(StringComparer.Ordinal).ToList();
            found[index] = new MissingSubscriber(id.Value, $"{id.Value} is missing {missing.Describe()}.")
            {
                HistoryThrough = missing.HistoryThrough,
                ItemCount = items.Count,
                Items = [.. items.Take(MissingSubscriber.MaximumItems)],
            };
        }
    }

    /// <summary>Drops the pending histories of some subscribers. Their items stay, so a repair can still bring back the missing photos.</summary>
    /// <exception cref="PimException">An id is invalid, or the regions failed; the call can be repeated.</exception>
    public Task GiveUpAsync(IReadOnlyList<string> ids, CancellationToken cancellationToken) =>
        ForEachAsync([.. ids.Select(id => SubscriberId.Parse(id).Value)], (_, id, stop) => DropAsync(id, stop), cancellationToken);

    /// <summary>Removes the note of an ended restore from this node's data folder, so that a later restore does not take it for its own.</summary>
    public void ReleaseFolder() => new RestoreFolder(node.Value).Release();

    private static async Task ForEachAsync(IReadOnlyList<string> ids, Func<int, LedgerId, CancellationToken, Task> act, CancellationToken cancellationToken)
    {
        try
        {
            var options = new ParallelOptions { MaxDegreeOfParallelism = Lanes, CancellationToken = cancellationToken };
            await Parallel.ForAsync(0, ids.Count, options, async (index, stop) => await act(index, new LedgerId(ids[index]), stop));
        }
        catch (ReplicationException exception)
        {
            throw new UnavailableException($"{exception.Message} Run the same command again.");
        }
    }

    private async Task DropAsync(LedgerId id, CancellationToken cancellationToken)
    {
        try
        {
            await UpdateLoop.AtMostOnce(MaximumAttempts).RunAsync(_ => LostHistory.DropPendingAsync(settings, id, cancellationToken), cancellationToken);
        }
        catch (ReplicationException exception) when (exception.IsAbsence())
        {
            // The ledger itself is damaged. FindAsync lists that, and `pim subscriber accept-loss` handles it.
        }
    }
}
