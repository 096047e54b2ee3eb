using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Ledger;

/// <summary>Attributes region store requests to the job that sends them. It affects only metrics.</summary>
/// <remarks>This type is thread-safe. The cause flows with the execution context, and ends with the async method that set it.</remarks>
public static class RegionTraffic
{
    private static readonly AsyncLocal<TrafficCause?> Current = new();

    private static readonly string[] LedgerPrefixes =
    [
        LedgerKeys.HeadPrefix, LedgerKeys.SegmentPrefix, LedgerKeys.SnapshotPrefix,
        LedgerKeys.ContentPrefix, LedgerKeys.IndexPrefix, LedgerKeys.ExistencePrefix, Terms.TermRegister.Key,
    ];

    /// <summary>
    /// Returns the cause of a request that is sent now. Outside background jobs the key determines it, so client requests need no bookkeeping.
    /// </summary>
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
