using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger.Format;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Ledger;

/// <summary>Converts between blob keys and the entries of a head's condemned list.</summary>
internal static class CondemnedBlobs
{
    /// <summary>The maximum length of the list. It is short because every commit rewrites it until the blobs are deleted.</summary>
    public const int Maximum = 100;

    private static readonly (CondemnedKind Kind, string Prefix)[] Kinds =
    [
        (CondemnedKind.Segment, LedgerKeys.SegmentPrefix),
        (CondemnedKind.Index, LedgerKeys.IndexPrefix),
        (CondemnedKind.Snapshot, LedgerKeys.SnapshotPrefix),
        (CondemnedKind.Content, LedgerKeys.ContentPrefix),
    ];

    /// <summary>The key prefixes of the blobs that can be condemned.</summary>
    public static IEnumerable<string> Prefixes => Kinds.Select(kind => kind.Prefix);

    /// <summary>Converts a key to a list entry.</summary>
    public static CondemnedBlob ToStored(BlobKey key) => new()
    {
        Kind = Kinds.Single(kind => key.Value.StartsWith(kind.Prefix, StringComparison.Ordinal)).Kind,
        Sha256 = BlobHash.In(key).ToByteString(),
    };

    /// <summary>Converts a list entry to a key.</summary>
    /// <exception cref="CorruptReplicasException">The entry has an unknown kind or an invalid hash.</exception>
    public static BlobKey ToKey(LedgerKeys keys, CondemnedBlob stored)
    {
        var hash = BlobHash.Of(stored.Sha256);
        return stored.Kind switch
        {
            CondemnedKind.Segment => keys.Segment(hash),
            CondemnedKind.Index => keys.Index(hash),
            CondemnedKind.Snapshot => keys.Snapshot(hash),
            CondemnedKind.Content => keys.Content(hash),
            _ => throw new CorruptReplicasException($"The head of ledger {keys.Id} condemns a blob of the invalid kind {(int)stored.Kind}."),
        };
    }
}
