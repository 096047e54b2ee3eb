using OrleansPim.Grains.State;
using OrleansPim.Replication.Blobs;

namespace OrleansPim.Vault.History;

/// <summary>Compares states by the hashes of their records, in any order.</summary>
internal static class RecordHashes
{
    /// <summary>Returns the hashes of a state's records.</summary>
    public static HashSet<BlobHash> Of(SubscriberState state) => [.. state.ToRecords().Select(record => BlobHash.Of(record.Span))];

    /// <summary>Whether two states have the same records.</summary>
    public static bool AreEqual(SubscriberState one, SubscriberState other) => Of(one).SetEquals(Of(other));
}
