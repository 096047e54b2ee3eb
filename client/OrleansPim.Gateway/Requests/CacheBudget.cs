namespace OrleansPim.Gateway.Requests;

/// <summary>Divides the gateway's memory among its caches that grow with the number of subscribers.</summary>
/// <remarks>The shares are fixed, so that browsing photos cannot evict the passwords of phones.</remarks>
/// <param name="Bytes">The memory for all of them.</param>
internal readonly record struct CacheBudget(long Bytes)
{
    /// <summary>What the key and the bookkeeping of one entry cost, in bytes.</summary>
    public const int EntryOverhead = 256;

    private const long LargestDefault = 384 * 1024 * 1024;

    /// <summary>Bytes for the digests behind the lists of pages.</summary>
    public long Digests => Bytes / 8 * 5;

    /// <summary>Bytes for thumbnails.</summary>
    public long Thumbnails => Bytes / 8 * 2;

    /// <summary>Bytes for verified credentials.</summary>
    public long Credentials => Bytes / 8;

    /// <summary>The budget of this process.</summary>
    public static CacheBudget Of(GatewayOptions options) => Of(options, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes);

    /// <summary>The budget under a heap limit, in bytes.</summary>
    public static CacheBudget Of(GatewayOptions options, long heapLimit) =>
        new(options.CacheBudgetBytes > 0 ? options.CacheBudgetBytes : Math.Min(heapLimit / 8, LargestDefault));
}
