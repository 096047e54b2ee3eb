using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.Options;
using OrleansPim.Gateway;
using OrleansPim.Gateway.Requests;
using OrleansPim.Portal.Frame;

namespace OrleansPim.Portal.Items;

/// <summary>The little that lists show of one item. Immutable, and the same for every reader.</summary>
internal abstract record ItemDigest(CollectionId Collection, ItemName Name)
{
    /// <summary>What objects and references add to the texts of a digest, in bytes.</summary>
    protected const int Overhead = 400;

    /// <summary>About how much memory it takes, in bytes.</summary>
    public virtual int Size => Overhead;

    /// <summary>Whether a failure says that a body is malformed, or has dates beyond the calendar.</summary>
    public static bool IsMalformed(Exception exception) => exception is ContentFormatException or ArgumentOutOfRangeException or OverflowException;
}

/// <summary>The digests of all items in a subscriber's collections of one kind, as pages need them. Immutable.</summary>
internal interface IDigestList<TSelf>
    where TSelf : class, IDigestList<TSelf>
{
    static abstract CollectionKind Kind { get; }

    /// <param name="item">The item.</param>
    /// <param name="body">Empty for a photo, and for what is damaged everywhere: that is listed as well.</param>
    static abstract ItemDigest Digest(ItemInfo item, ReadOnlyMemory<byte> body);

    static abstract TSelf Arrange(IEnumerable<ItemDigest> digests);
}

/// <summary>Remembers the digests of those who look at their pages, so that no page reads ten thousand items.</summary>
/// <remarks>
/// It never answers by itself. Each request brings what the subscriber's grain says now, and whatever differs is synchronised first, as a phone does it; if
/// that fails, so does the request. Thread-safe.
/// </remarks>
internal sealed class DigestCache(IOptions<GatewayOptions> options) : IDisposable
{
    /// <summary>What a list without items costs, with its key, its dictionaries and its semaphore.</summary>
    private const int EmptyListBytes = 4 * CacheBudget.EntryOverhead;

    private static readonly TimeSpan Idle = TimeSpan.FromMinutes(30);

    private readonly MemoryCache _cache = new(new MemoryCacheOptions { SizeLimit = CacheBudget.Of(options.Value).Digests });
    private readonly Lock _lock = new();

    /// <summary>The list as it is now.</summary>
    /// <exception cref="PimException">It cannot be told.</exception>
    public async Task<TList> ReadAsync<TList>(Visit visit)
        where TList : class, IDigestList<TList>
    {
        // Where an operator has accepted a loss, nothing from before it counts.
        var key = (visit.Subscriber.Id, visit.Info.Epoch, TList.Kind);
        Known<TList>? known;
        lock (_lock)
        {
            if (!_cache.TryGetValue(key, out known))
                Remember(key, known = new Known<TList>(), 0);
        }

        await known!.Turn.WaitAsync(visit.Cancellation);
        try
        {
            await known.CatchUpAsync(visit);
            return known.List ??= TList.Arrange(known.Digests);
        }
        finally
        {
            // Also what was read before a browser gave up: it goes on from there.
            if (known.TakeSize() is { } size)
                Remember(key, known, size);
            known.Turn.Release();
        }
    }

    public void Dispose() => _cache.Dispose();

    private void Remember(object key, object known, long size) =>
        _cache.Set(key, known, new MemoryCacheEntryOptions { Size = size + EmptyListBytes, SlidingExpiration = Idle });

    [SuppressMessage("Design", "CA1001", Justification = "The semaphore holds no handle, and requests may still wait for it when the cache drops it.")]
    private sealed class Known<TList>
        where TList : class, IDigestList<TList>
    {
        private readonly Dictionary<CollectionId, CollectionDigests> _collections = [];
        private long _sequence;
        private bool _isChanged;

        /// <summary>One request at a time uses all other members.</summary>
        public SemaphoreSlim Turn { get; } = new(1);

        public TList? List { get; set; }

        public IEnumerable<ItemDigest> Digests => _collections.Values.SelectMany(collection => collection.Digests);

        /// <summary>Its size, if that has changed since it was last taken.</summary>
        public long? TakeSize() => Interlocked.Exchange(ref _isChanged, false) ? Digests.Sum(digest => (long)digest.Size) : null;

        public async Task CatchUpAsync(Visit visit)
        {
            var info = visit.Info.Sequence >= _sequence ? visit.Info : await AskAgainAsync(visit);
            _sequence = info.Sequence;
            var now = info.Collections.Concat(visit.OtherCollections)
                .Where(collection => collection.Id.Kind == TList.Kind && collection.ItemCount > 0).ToDictionary(collection => collection.Id);
            foreach (var gone in _collections.Where(pair => now.GetValueOrDefault(pair.Key)?.CreatedSequence != pair.Value.CreatedSequence).ToList())
            {
                _collections.Remove(gone.Key);
                (List, _isChanged) = (null, true);
            }

            foreach (var (id, collection) in now)
            {
                if (!_collections.TryGetValue(id, out var digests))
                    _collections.Add(id, digests = new CollectionDigests(id, collection.CreatedSequence, TList.Digest));
                if (digests.IsAt(collection.Sequence))
                    continue;
                (List, _isChanged) = (null, true);
                await digests.SyncAsync(visit, collection.Origin is null ? info.Sequence : 0);
            }
        }

        /// <summary>Mostly a later request has had its turn first. Otherwise the ledger went back in time: what was seen here holds the subscriber, as a phone's token does.</summary>
        private async Task<SubscriberInfo> AskAgainAsync(Visit visit)
        {
            var info = await visit.Subscriber.GetInfoAsync(ReadConsistency.Linearizable, visit.Cancellation);
            if (info.Epoch == visit.Info.Epoch && info.Sequence >= _sequence)
                return info;
            if (info.Epoch == visit.Info.Epoch)
            {
                var token = new SyncRequest { Collection = CollectionId.Contacts, Since = _sequence, Epoch = info.Epoch, Device = visit.Device };
                await visit.Subscriber.SyncAsync(token, visit.Cancellation);
            }

            throw new UnavailableException("The portal has already shown newer data for this subscriber than the ledger now contains.");
        }
    }
}
