using OrleansPim.Client;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Silo.Monitoring.Capacity;

/// <summary>One count of what a region store holds, from its listing: no blob is read, no subscriber opened, and no more than a page is in memory.</summary>
/// <param name="quota">What a subscriber may store, in bytes.</param>
/// <param name="pageLength">The lines of one page.</param>
/// <remarks>Not thread-safe.</remarks>
internal sealed class RegionCensus(long quota, int pageLength = RegionCensus.PageLength)
{
    /// <summary>Lines of one page.</summary>
    public const int PageLength = 1_000;

    /// <summary>The same where each page is paid for.</summary>
    public const int PaidPageLength = IRegionStore.MaximumPageSize;

    private const int MaximumNamed = 10;
    private const double NearShare = 0.9;

    /// <summary>How long one page may take.</summary>
    private static readonly TimeSpan PageLimit = TimeSpan.FromSeconds(30);

    /// <summary>The rest after each page, in which phones have the store and the processor.</summary>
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

    /// <summary>Counts.</summary>
    /// <exception cref="RegionUnavailableException">The store could not be listed to the end: what was counted is a part, and means nothing.</exception>
    /// <exception cref="TimeoutException">The same, because it hangs.</exception>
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
