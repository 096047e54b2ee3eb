using OrleansPim.Grains.State;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Stores;
using OrleansPim.Replication.Verification;

namespace OrleansPim.Grains.Verification;

/// <summary>Finds the bodies of a subscriber's contacts, events and tasks that are stored as content. Their keys look like those of photos.</summary>
/// <remarks>This type is thread-safe, and activates no grain.</remarks>
internal sealed class BodySearch(LedgerSettings settings)
{
    private readonly LedgerSearch<SubscriberState> _ledgers = new(settings);

    /// <summary>Returns the keys of those bodies in the present state.</summary>
    public async Task<IReadOnlyList<BlobKey>> FindAsync(LedgerId id, CancellationToken cancellationToken)
    {
        var collections = (await _ledgers.ReadStateAsync(id, cancellationToken))?.Collections.Values ?? [];
        var chunks = collections.Where(collection => collection.Id.Kind != CollectionKind.Photos).SelectMany(SubscriberState.ChunksOf);
        return [.. chunks.Distinct().Select(new LedgerKeys(id).Content)];
    }
}
