namespace OrleansPim.Replication.Errors;

/// <summary>A blob exists, but cannot be copied or verified until an operator supplies its key. It is not lost, and other blobs are not affected.</summary>
/// <param name="message">The region, the key, and how to obtain it.</param>
internal sealed class UndecryptableBlobException(string message) : ReplicationException(message);
