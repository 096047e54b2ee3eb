using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Limits;
using OrleansPim.Portal.Frame;

namespace OrleansPim.Portal.Items;

/// <summary>The cached item summaries (digests) of one collection, and the sync position up to which they are current.</summary>
/// <remarks>After a failure at any point, the next sync resumes, and the digests do not count as current until it ends. Not thread-safe.</remarks>
/// <param name="id">The collection.</param>
/// <param name="createdSequence">The entry that created it.</param>
/// <param name="digest">Makes the digest of an item.</param>
/// <param name="omit">Creates a small placeholder for an item beyond the memory limit, or throws.</param>
internal sealed class CollectionDigests(
    CollectionId id, long createdSequence, Func<ItemInfo, ReadOnlyMemory<byte>, ItemDigest> digest, Func<ItemInfo, ItemDigest> omit)
{
    /// <summary>The maximum number of restarts, and of repeated reads of items that were missing or older than the sync reported.</summary>
    private const int MaximumRetries = 5;

    /// <summary>The limits on concurrent reads of long bodies, such as contacts with portraits. A single body may exceed the byte limit.</summary>
    private const int MaximumReads = 8, MaximumReadBytes = 4 * 1024 * 1024;

    private readonly Dictionary<ItemName, ItemDigest> _digests = [];

    // The changed items whose bodies are still to be read, each with its minimum expected sequence.
    private readonly Dictionary<ItemName, long> _wanted = [];
    private SyncRequest _next = new() { Collection = id, Since = 0 };
    private bool _isWhole;
    private long _room;

    /// <summary>Distinguishes the collection from a recreated one of the same name.</summary>
    public long CreatedSequence => createdSequence;

    public IEnumerable<ItemDigest> Digests => _digests.Values;

    public int Count => _digests.Count;

    /// <summary>The memory of the digests, in bytes.</summary>
    public long Size { get; private set; }

    /// <summary>Whether an item was omitted because of the memory limit.</summary>
    public bool HasOmitted { get; private set; }

    /// <summary>Whether the digests are complete at this sequence of the collection, and so need no sync.</summary>
    public bool IsAt(long sequence) => _isWhole && _next.Since == sequence;

    /// <param name="visit">The signed-in request.</param>
    /// <param name="atLeast">A sequence that the ledger is known to have reached.</param>
    /// <param name="room">The size beyond which items are omitted, in bytes.</param>
    /// <param name="memory">Counts the growth.</param>
    /// <param name="cancellationToken">Cancels the sync, which may outlive the visit's request.</param>
    /// <exception cref="PimException">The digests could not be brought up to date.</exception>
    public async Task SyncAsync(Visit visit, long atLeast, long room, ListMemory memory, CancellationToken cancellationToken)
    {
        (_isWhole, _room) = (false, room);
        for (var retries = 0; retries <= MaximumRetries;)
        {
            var page = await visit.SubscriberOf(id).SyncAsync(
                _next with { Device = visit.Device, AtLeast = Math.Max(Math.Max(_next.Since, _next.AtLeast), atLeast) }, cancellationToken);
            if (page?.Token == SyncTokenState.Ahead)
                throw new UnavailableException("The portal has already shown newer data for this subscriber than the ledger now contains.");
            if (page?.Token != SyncTokenState.Valid)
            {
                _digests.Clear();
                _wanted.Clear();
                (_next, Size) = (new SyncRequest { Collection = id, Since = 0 }, 0);

                // The collection has just been deleted.
                if (page is null)
                    return;
                retries++;
                continue;
            }

            memory.Reserve(page.Changes.Count * RequestBudget.BytesOf(null), longBodies: 0);
            Take(page, memory);
            await ReadWantedAsync(visit, memory, cancellationToken);
            _isWhole = !page.HasMore && _wanted.Count == 0;
            if (_isWhole)
                return;
            retries += page.HasMore ? 0 : 1;
        }

        throw new UnavailableException("The collection changes faster than it can be listed.");
    }

    private void Take(SyncPage page, ListMemory memory)
    {
        foreach (var change in page.Changes)
        {
            if (_digests.Remove(change.Name, out var former))
                Size -= former.Size;
            _wanted.Remove(change.Name);
            if (change.Info is not null && id.Kind == CollectionKind.Photos)
                Add(change.Name, change.Info, default, memory);
            else if (change.Info is not null)
                _wanted[change.Name] = change.Info.Sequence;
        }

        _next = _next.After(page);
    }

    private void Add(ItemName name, ItemInfo item, ReadOnlyMemory<byte> body, ListMemory memory)
    {
        var made = Size < _room ? digest(item, body) : omit(item);
        HasOmitted |= Size >= _room;
        (_digests[name], Size) = (made, Size + made.Size);
        memory.Growth += made.Size;
    }

    /// <summary>Reads the wanted items. A missing or outdated item stays wanted, because only a tombstone proves a deletion.</summary>
    private async Task ReadWantedAsync(Visit visit, ListMemory memory, CancellationToken cancellationToken)
    {
        for (var names = _wanted.Keys.ToArray(); names.Length > 0;)
        {
            var items = await visit.SubscriberOf(id).GetItemsAsync(id, [.. names.Take(ListRequest.MaximumLimit)], cancellationToken);
            names = names[items.Count..];
            var pageBytes = items.Sum(RequestBudget.BytesOf);
            var arrived = items.OfType<Item>().Where(item => item.Info.Sequence >= _wanted[item.Info.Name]).Chunk(MaximumReads);
            foreach (var some in arrived.SelectMany(some => some.Sum(item => item.Info.Length) > MaximumReadBytes ? some.Chunk(1) : [some]))
            {
                memory.Reserve(pageBytes, Size >= _room ? 0 : some.Sum(item => item.Body is null ? item.Info.Length : 0));
                var bodies = Size >= _room ? new ReadOnlyMemory<byte>?[some.Length]
                    : await Task.WhenAll(some.Select(item => ItemBody.TryReadAsync(visit.SubscriberOf(id), item, cancellationToken).AsTask()));
                foreach (var (item, body) in some.Zip(bodies))
                {
                    Add(item.Info.Name, item.Info, body.GetValueOrDefault(), memory);
                    _wanted.Remove(item.Info.Name);
                }
            }
        }
    }
}
