namespace OrleansPim.Contracts.Errors;

/// <summary>The exception that is thrown when stored data failed verification and cannot be repaired automatically. Stop and contact an operator.</summary>
/// <param name="message">A description of the failure and its location.</param>
/// <param name="innerException">The exception that caused this one.</param>
[GenerateSerializer, Alias("pim.CorruptException")]
public sealed class CorruptException(string message, Exception? innerException = null) : PimException(message, innerException);
