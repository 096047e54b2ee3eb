namespace OrleansPim.Contracts.Errors;

/// <summary>The exception that is thrown when a concurrent change prevented the operation. Nothing changed: read again before you retry.</summary>
/// <param name="message">A description of the concurrent change.</param>
/// <param name="innerException">The exception that caused this one.</param>
/// <remarks>
/// This exception reports a lost race between two writers of the same ledger. A failed precondition is an expected outcome, and is returned as a
/// <see cref="ChangeRefusal"/> instead.
/// </remarks>
[GenerateSerializer, Alias("pim.ConflictException")]
public sealed class ConflictException(string message, Exception? innerException = null) : PimException(message, innerException);
