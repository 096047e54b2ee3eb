namespace OrleansPim.Replication.Errors;

/// <summary>The base class for failures of quorum operations. Each derived type calls for a different response from the caller.</summary>
public abstract class ReplicationException : Exception
{
    private protected ReplicationException(string message, Exception? innerException = null)
        : base(message, innerException)
    {
    }
}
