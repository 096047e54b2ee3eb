using Microsoft.AspNetCore.Http.Features;
using OrleansPim.Gateway.Limits;

namespace OrleansPim.Gateway.Requests.Limits;

/// <summary>The memory that one request has reserved. It is released when the request ends.</summary>
/// <remarks>Not thread-safe. Until <see cref="SignIn"/>, the request counts as anonymous and uses the share of its IP address.</remarks>
internal sealed class RequestBudget
{
    /// <summary>A body counts twice: as it arrived, and in its parsed form.</summary>
    public const int BodyCopies = 2;

    /// <summary>The smallest reservation, in bytes. It stands for the request itself, so that tiny bodies are limited in number.</summary>
    private const int SmallestReservation = 4 * 1024;

    private readonly HttpContext _http;
    private readonly GatewayLimits _limits;
    private SubscriberId? _subscriber;
    private SharedLimit.Reservation? _memory;
    private long _bytes;
    private long _longestItem;

    private RequestBudget(HttpContext http, GatewayLimits limits, RouteLimits route) => (_http, _limits, Route) = (http, limits, route);

    /// <summary>The limits that the request's route declares.</summary>
    public RouteLimits Route { get; }

    private LimitHolder Holder =>
        _subscriber is { } subscriber ? LimitHolder.Of(subscriber) : LimitHolder.Of(new ClientAddress(_http.Connection.RemoteIpAddress));

    /// <exception cref="InvalidOperationException">The route is not in a group of <see cref="RouteLimitExtensions.MapLimitedGroup"/>.</exception>
    public static RequestBudget Of(HttpContext http) => http.Features.GetRequiredFeature<RequestBudget>();

    /// <summary>Answers a request with a budget attached.</summary>
    public static async Task ServeAsync(HttpContext http, GatewayLimits limits, RouteLimits route, RequestDelegate answer)
    {
        var budget = new RequestBudget(http, limits, route);
        http.Features.Set(budget);
        try
        {
            await answer(http);
        }
        finally
        {
            budget._memory?.Dispose();
        }
    }

    /// <summary>Charges further reservations, and the connection, to a subscriber whose credential has been verified.</summary>
    public void SignIn(SubscriberId subscriber)
    {
        _subscriber = subscriber;
        _http.Features.Get<ConnectionTable.Entry>()?.SignIn(subscriber);
    }

    /// <summary>Reserves more memory.</summary>
    /// <exception cref="HttpRefusal">429 or 503: a limit is reached.</exception>
    public void Reserve(long bytes)
    {
        var (limit, amount) = Plan(bytes);
        if (_memory?.Limit == limit)
            _memory.GrowTo(amount);
        else
            Replace(limit.Reserve(Holder, amount));
        _bytes += bytes;
    }

    /// <summary>Like <see cref="Reserve"/>, for a caller that has an alternative.</summary>
    public bool TryReserve(long bytes)
    {
        var (limit, amount) = Plan(bytes);
        if (limit.TryReserve(Holder, amount) is not { } reservation)
            return false;
        Replace(reservation);
        _bytes += bytes;
        return true;
    }

    /// <summary>Reserves memory for a stored item that is read whole. Only the longest counts, because a request reads items one after another.</summary>
    /// <inheritdoc cref="Reserve"/>
    public void ReserveItem(long length)
    {
        if (length <= _longestItem)
            return;
        Reserve(BodyCopies * (length - _longestItem));
        _longestItem = length;
    }

    private (SharedLimit Limit, long Amount) Plan(long bytes)
    {
        var amount = Math.Max(_bytes + bytes, SmallestReservation);

        // HTTP/2 puts many requests on one connection, so the limit on connections does not bound the headers that strangers keep in memory.
        if (_subscriber is null)
            amount = Math.Max(amount, sizeof(char) * _http.Request.Headers.Sum(header => header.Key.Length + header.Value.Sum(value => value?.Length ?? 0)));
        return (_subscriber is not null, amount <= GatewayLimits.SmallBytes) switch
        {
            (true, true) => (_limits.SmallBodies, amount),
            (true, false) => (_limits.LargeBodies, amount),
            (false, true) => (_limits.AnonymousSmallBodies, amount),
            (false, false) => (_limits.AnonymousLargeBodies, amount),
        };
    }

    private void Replace(SharedLimit.Reservation reservation)
    {
        _memory?.Dispose();
        _memory = reservation;
    }
}
