using OrleansPim.Gateway.Requests;
using OrleansPim.Portal.Frame;

namespace OrleansPim.Portal.Items;

/// <summary>The digests of one collection, and the sync token up to which they are true.</summary>
/// <remarks>A failure at any point leaves it able to go on, and never at the collection's sequence. Not thread-safe.</remarks>
internal sealed class CollectionDigests(CollectionId id, long createdSequence, Func<ItemInfo, ReadOnlyMemory<byte>, ItemDigest> digest)
{
    /// <summary>How often it begins again, or asks again for an item that was not what sync had said.</summary>
    private const int MaximumRetries = 5;

    /// <summary>How many long bodies, such as contacts with portraits, are read at once.</summary>
    private const int MaximumReads = 8;

    private readonly Dictionary<ItemName, ItemDigest> _digests = [];

    // What sync has named and is still to be read, by the sequence that it has at least.
    private readonly Dictionary<ItemName, long> _wanted = [];
    private SyncRequest _next = new() { Collection = id, Since = 0 };
    private bool _isWhole;

    /// <summary>Tells it from another collection of the same name.</summary>
    public long CreatedSequence => createdSequence;

    public IEnumerable<ItemDigest> Digests => _digests.Values;

    public int Count => _digests.Count;

    /// <summary>Whether nothing has to be asked while the collection is at a sequence.</summary>
    public bool IsAt(long sequence) => _isWhole && _next.Since == sequence;

    /// <param name="visit">Who asks.</param>
    /// <param name="atLeast">How far the ledger is known to be.</param>
    /// <param name="cancellationToken">Stops it. It may outlive the visit's request.</param>
    /// <exception cref="PimException">The digests are not known to be true.</exception>
    public async Task SyncAsync(Visit visit, long atLeast, CancellationToken cancellationToken)
    {
        _isWhole = false;
        for (var retries = 0; retries <= MaximumRetries;)
        {
            var page = await visit.SubscriberOf(id).SyncAsync(
                _next with { Device = visit.Device, AtLeast = Math.Max(_next.AtLeast, atLeast) }, cancellationToken);
            if (page?.Token == SyncTokenState.Ahead)
                throw new UnavailableException("The portal has already shown newer data for this subscriber than the ledger now contains.");
            if (page?.Token != SyncTokenState.Valid)
            {
                _digests.Clear();
                _wanted.Clear();
                _next = new SyncRequest { Collection = id, Since = 0 };

                // It was deleted a moment ago.
                if (page is null)
                    return;
                retries++;
                continue;
            }

            Take(page);
            await ReadWantedAsync(visit, cancellationToken);
            _isWhole = !page.HasMore && _wanted.Count == 0;
            if (_isWhole)
                return;
            retries += page.HasMore ? 0 : 1;
        }

        throw new UnavailableException("The collection changes faster than it can be listed.");
    }

    private void Take(SyncPage page)
    {
        foreach (var change in page.Changes)
        {
            _digests.Remove(change.Name);
            _wanted.Remove(change.Name);
            if (change.Info is not null && id.Kind == CollectionKind.Photos)
                _digests[change.Name] = digest(change.Info, default);
            else if (change.Info is not null)
                _wanted[change.Name] = change.Info.Sequence;
        }

        _next = _next.After(page);
    }

    /// <summary>What is missing, or older than sync has said, stays wanted: only a tombstone says that an item is gone.</summary>
    private async Task ReadWantedAsync(Visit visit, CancellationToken cancellationToken)
    {
        for (var names = _wanted.Keys.ToArray(); names.Length > 0;)
        {
            var items = await visit.SubscriberOf(id).GetItemsAsync(id, [.. names.Take(ListRequest.MaximumLimit)], cancellationToken);
            names = names[items.Count..];
            foreach (var some in items.OfType<Item>().Where(item => item.Info.Sequence >= _wanted[item.Info.Name]).Chunk(MaximumReads))
            {
                var bodies = await Task.WhenAll(some.Select(item => ItemBody.TryReadAsync(visit.SubscriberOf(id), item, cancellationToken).AsTask()));
                foreach (var (item, body) in some.Zip(bodies))
                {
                    _digests[item.Info.Name] = digest(item.Info, body.GetValueOrDefault());
                    _wanted.Remove(item.Info.Name);
                }
            }
        }
    }
}
