namespace OrleansPim.Gateway.Requests;

/// <summary>Makes a read linearizable if the client sends <c>Cache-Control: no-cache</c> (RFC 9111 section 5.2.1.4).</summary>
/// <remarks>
/// Without the header, a response may miss commits of the last 5 s that were acknowledged through another cluster. Writes do not need it,
/// because their commit confirms the state on which they were decided.
/// </remarks>
internal static class FreshRead
{
    private const string Directive = "no-cache";

    /// <summary>If the client sends the header, confirms with a quorum that the subscriber's state is current.</summary>
    /// <param name="request">The request.</param>
    /// <param name="subscriber">The subscriber whose data the request reads.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="PimException">The state cannot be confirmed now, so the request must fail.</exception>
    public static async ValueTask EnsureAsync(HttpRequest request, SubscriberClient subscriber, CancellationToken cancellationToken)
    {
        if (IsRead(request.Method) && IsAsked(request))
            await subscriber.ConfirmAsync(cancellationToken);
    }

    private static bool IsRead(string method) => method is "GET" or "HEAD" or "PROPFIND" or "REPORT";

    private static bool IsAsked(HttpRequest request)
    {
        foreach (var line in request.Headers.CacheControl)
        {
            foreach (var part in (line ?? string.Empty).Split(','))
            {
                if (part.Trim().Equals(Directive, StringComparison.OrdinalIgnoreCase))
                    return true;
            }
        }

        return false;
    }
}
