using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Ledger;

/// <summary>Tells the metrics which job sends a request to a region store. It affects nothing else.</summary>
/// <remarks>Thread-safe. The cause flows with the execution context, and ends with the async method that set it.</remarks>
public static class RegionTraffic
{
    private static readonly AsyncLocal<TrafficCause?> Current = new();

    private static readonly string[] LedgerPrefixes =
    [
        LedgerKeys.HeadPrefix, LedgerKeys.SegmentPrefix, LedgerKeys.SnapshotPrefix,
        LedgerKeys.ContentPrefix, LedgerKeys.IndexPrefix, LedgerKeys.ExistencePrefix,
    ];

    /// <summary>The cause of a request that is sent now. Outside background jobs the key decides, so serving a phone needs no bookkeeping.</summary>
    /// <param name="key">The key of the blob, or the prefix of a listing.</param>
    public static TrafficCause CauseOf(string key)
    {
        if (Current.Value is { } cause)
            return cause;
        foreach (var prefix in LedgerPrefixes)
        {
            if (key.StartsWith(prefix, StringComparison.Ordinal))
                return TrafficCause.Phone;
        }

        return TrafficCause.Cluster;
    }

    /// <summary>Attributes all requests of the calling async method, and of the work that it starts, to a cause.</summary>
    internal static void AttributeTo(TrafficCause cause) => Current.Value = cause;
}
