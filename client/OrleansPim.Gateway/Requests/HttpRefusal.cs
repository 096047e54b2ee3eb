namespace OrleansPim.Gateway.Requests;

/// <summary>Ends a request with a status that tells the client what is wrong with it.</summary>
/// <param name="status">An HTTP status; never a 5xx for bad input.</param>
/// <param name="message">A human-readable sentence for the client's log. It must not contain the contents of items.</param>
/// <param name="precondition">The rule that was broken, where the protocol names one.</param>
internal sealed class HttpRefusal(int status, string message, Precondition? precondition = null) : Exception(message)
{
    public int Status { get; } = status;

    public Precondition? Precondition { get; } = precondition;

    /// <summary>The name of the shared limit that refused the request, which can succeed later; <see langword="null"/> for any other refusal.</summary>
    public string? Limit { get; init; }

    /// <summary>The subscriber's limit that a change would exceed; <see langword="null"/> for any other refusal.</summary>
    public LimitKind? Reached { get; init; }

    /// <summary>Whether a file was refused because it is not in the expected encoding.</summary>
    public bool IsUndecodable { get; init; }

    /// <summary>How long the client should wait, if the limit overrides the configured delay.</summary>
    public TimeSpan? RetryAfter { get; init; }

    public static HttpRefusal BadRequest(string message) => new(StatusCodes.Status400BadRequest, message);

    public static HttpRefusal NotFound() => new(StatusCodes.Status404NotFound, "No resource exists at this URL.");

    /// <summary>409: the parent collection of the new resource does not exist (RFC 4918 sections 9.3.1, 9.7.1, 9.8.5).</summary>
    public static HttpRefusal ParentMissing(string? message = null) =>
        new(StatusCodes.Status409Conflict, message ?? "The parent collection does not exist.");

    public static HttpRefusal Forbidden(string message) => new(StatusCodes.Status403Forbidden, message);

    public static HttpRefusal OnlyPhotos() => Forbidden("This password is only for photo backup.");

    public static HttpRefusal Refused(Precondition precondition, string message) =>
        new(StatusCodes.Status403Forbidden, message, precondition);

    public static HttpRefusal PreconditionFailed() =>
        new(StatusCodes.Status412PreconditionFailed, "The resource does not meet the request's preconditions.");

    /// <summary>413, or 403 with a precondition, because a violated precondition requires 403 or 409 (RFC 4791 section 1.3, RFC 6352 section 1).</summary>
    public static HttpRefusal TooLarge(long limit, Precondition? precondition = null) => new(
        precondition is null ? StatusCodes.Status413PayloadTooLarge : StatusCodes.Status403Forbidden, $"The body is limited to {limit} bytes.", precondition);
}
