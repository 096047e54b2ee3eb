namespace OrleansPim.Replication.Errors;

/// <summary>A blob exists, but cannot be copied or verified until an operator rehydrates it. It is not lost, and other blobs are not affected.</summary>
/// <param name="message">The region, and the store's description of the blob.</param>
internal sealed class ArchivedBlobException(string message) : ReplicationException(message);
