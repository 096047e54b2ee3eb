namespace OrleansPim.Replication.Errors;

/// <summary>
/// The exception that is thrown when a write was sent to some replicas but not acknowledged by a quorum. The value may or may not be chosen. The leadership has
/// ended; acquire the register again to determine the outcome.
/// </summary>
/// <param name="message">A description of what was required, what succeeded, and how each region failed.</param>
/// <param name="innerException">The exception that caused this one.</param>
public sealed class OutcomeUnknownException(string message, Exception? innerException = null) : ReplicationException(message, innerException);
