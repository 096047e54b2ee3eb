namespace OrleansPim.Replication.Errors;

/// <summary>
/// The exception that is thrown when another proposer has a higher ballot. The operation had no effect. Discard all cached state of the register and read it
/// again.
/// </summary>
/// <param name="message">A description of what was required, what succeeded, and how each region failed.</param>
/// <param name="innerException">The exception that caused this one.</param>
public sealed class FencedException(string message, Exception? innerException = null) : ReplicationException(message, innerException);
