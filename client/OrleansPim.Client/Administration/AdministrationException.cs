namespace OrleansPim.Client.Administration;

/// <summary>The exception that is thrown when an admin API call fails.</summary>
/// <param name="error">The kind of failure.</param>
/// <param name="message">A message for the operator, taken from the node's response where possible.</param>
/// <param name="innerException">The exception that caused the failure.</param>
public sealed class AdministrationException(AdministrationError error, string message, Exception? innerException = null)
    : Exception(message, innerException)
{
    /// <summary>Gets the kind of failure, which determines the next step.</summary>
    public AdministrationError Error { get; } = error;

    /// <summary>
    /// Gets the cause that the carrier API names: <c>deleted</c>, <c>notDeleted</c>, <c>inUse</c>, <c>suspendedByPerson</c> or <c>shareExceeded</c>.
    /// It is <see langword="null"/> if the response names none.
    /// </summary>
    public string? Reason { get; init; }
}
