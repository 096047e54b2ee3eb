namespace OrleansPim.Contracts.Errors;

/// <summary>The exception that is thrown when a change may or may not have been committed. Retry with the same request id to find out.</summary>
/// <param name="message">A description of what was required, what succeeded, and each region's failure.</param>
/// <param name="innerException">The exception that caused this one.</param>
[GenerateSerializer, Alias("pim.UnknownOutcomeException")]
public sealed class UnknownOutcomeException(string message, Exception? innerException = null) : PimException(message, innerException)
{
    /// <summary>
    /// Gets the request id to use for the retry, as set by the client library. It is <see langword="null"/> if a silo threw the exception or the operation has
    /// no request id.
    /// </summary>
    [Id(0)]
    public RequestId? RequestId { get; init; }
}
