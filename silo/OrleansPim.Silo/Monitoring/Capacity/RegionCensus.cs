using OrleansPim.Client;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Silo.Monitoring.Capacity;

/// <summary>Counts a region store's contents from its listing. It reads no blob, activates no subscriber, and holds one page in memory.</summary>
/// <param name="quota">The quota per subscriber, in bytes.</param>
/// <param name="pageLength">The number of blobs per listing page.</param>
/// <remarks>Not thread-safe.</remarks>
internal sealed class RegionCensus(long quota, int pageLength = RegionCensus.PageLength)
{
    /// <summary>The default number of blobs per listing page.</summary>
    public const int PageLength = 1_000;

    /// <summary>The page length for stores that charge per page.</summary>
    public const int PaidPageLength = IRegionStore.MaximumPageSize;

    private const int MaximumNamed = 10;
    private const double NearShare = 0.9;

    /// <summary>How long one page may take.</summary>
    private static readonly TimeSpan PageLimit = TimeSpan.FromSeconds(30);

    /// <summary>The pause after each page, which leaves the store and the CPU to device requests.</summary>
    private static readonly TimeSpan Rest = TimeSpan.FromMilliseconds(20);

    private readonly List<string> _nearest = [];
    private LedgerId? _owner;
    private long _owned;

    /// <summary>How many blobs there are.</summary>
    public long Blobs { get; private set; }

    /// <summary>Their bytes.</summary>
    public long Bytes { get; private set; }

    /// <summary>How many subscribers exist.</summary>
    public long Subscribers { get; private set; }

    /// <summary>How many of them have contents of over nine tenths of the quota.</summary>
    public long NearQuota { get; private set; }

    /// <summary>The first few of those.</summary>
    public IReadOnlyList<string> Nearest => _nearest;

    /// <summary>The most bytes of contents that one subscriber has.</summary>
    public long LargestBytes { get; private set; }

    /// <summary>Lists the store and accumulates the counts.</summary>
    /// <exception cref="RegionUnavailableException">The listing failed. The partial counts must not be used.</exception>
    /// <exception cref="TimeoutException">A page timed out. The partial counts must not be used.</exception>
    public async Task TakeAsync(IRegionStore store, TimeProvider time, CancellationToken cancellationToken)
    {
        await foreach (var page in Paging.ReadAsync(
            (BlobKey? after) => store.ListAsync(string.Empty, after, pageLength, cancellationToken).AsTask().WaitAsync(PageLimit, time, cancellationToken),
            page => page.After))
        {
            foreach (var blob in page.Blobs)
                Add(blob);
            if (page.After is not null)
                await Task.Delay(Rest, time, cancellationToken);
        }
    }

    private void Add(BlobInfo blob)
    {
        Blobs++;
        Bytes += blob.Length;
        if (BlobCatalog.LedgerOf(blob.Key, LedgerKeys.ExistencePrefix) is not null)
            Subscribers++;
        else if (blob.Key.Value.StartsWith(LedgerKeys.ContentPrefix, StringComparison.Ordinal) && BlobCatalog.OwnerOf(blob.Key) is { } owner)
            AddContent(owner, blob.Length);
    }

    // A listing is in the order of the keys, so the contents of one subscriber follow each other.
    private void AddContent(LedgerId owner, long length)
    {
        var before = owner == _owner ? _owned : 0;
        (_owner, _owned) = (owner, before + length);
        LargestBytes = Math.Max(LargestBytes, _owned);
        if (before > NearShare * quota || _owned <= NearShare * quota)
            return;
        if (++NearQuota <= MaximumNamed)
            _nearest.Add(owner.Value);
    }
}
