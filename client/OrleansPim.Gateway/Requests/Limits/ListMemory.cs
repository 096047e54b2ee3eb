namespace OrleansPim.Gateway.Requests.Limits;

/// <summary>The memory of a list while it is built from a subscriber's items, before a cache counts it. Disposing releases it.</summary>
/// <remarks>An ordinary account's list counts as a response, so the lists of very large accounts cannot keep it from loading. Not thread-safe.</remarks>
internal sealed class ListMemory(GatewayLimits limits, SubscriberId subscriber, bool isForPhotos = false) : IDisposable
{
    private SharedLimit.Reservation? _reservation;

    /// <summary>How much the list has grown, in bytes.</summary>
    public long Growth { get; set; }

    /// <summary>Reserves memory for the growth so far and for the next page of items, before their long bodies are read.</summary>
    /// <param name="page">The bytes of the page.</param>
    /// <param name="longBodies">The bytes of long bodies that are in memory at once.</param>
    /// <exception cref="HttpRefusal">429 or 503: a limit is reached.</exception>
    public void Reserve(long page, long longBodies)
    {
        var bytes = Growth + page + (RequestBudget.BodyCopies * longBodies);
        if (bytes <= GatewayLimits.SmallBytes)
            return;
        var limit = bytes <= limits.Responses.Share / 8 && _reservation?.Limit != limits.Lists ? limits.Responses : limits.Lists;
        if (_reservation?.Limit == limit)
        {
            _reservation.GrowTo(bytes);
            return;
        }

        var larger = limit.Reserve(LimitHolder.Of(subscriber, isForPhotos), bytes);
        _reservation?.Dispose();
        _reservation = larger;
    }

    public void Dispose() => _reservation?.Dispose();
}
