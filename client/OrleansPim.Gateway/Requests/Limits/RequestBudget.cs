using Microsoft.AspNetCore.Http.Features;
using OrleansPim.Client.Queries;
using OrleansPim.Outbound.Limits;

namespace OrleansPim.Gateway.Requests.Limits;

/// <summary>The memory and the CPU time of one request. The memory is released when the request ends.</summary>
/// <remarks>Not thread-safe. Until <see cref="SignIn"/>, the request counts as anonymous and uses the share of its IP address.</remarks>
internal sealed class RequestBudget : IReadMemory, IDisposable
{
    /// <summary>A body counts twice: as it arrived, and as it is passed on. <see cref="ReserveParsed"/> adds what parsing it takes.</summary>
    public const int BodyCopies = 2;

    /// <summary>The smallest reservation, in bytes. It stands for the request itself, so that tiny bodies are limited in number.</summary>
    private const int SmallestReservation = 4 * 1024;

    /// <summary>What an item of a listing costs beside its body, in bytes.</summary>
    private const int ListedItemBytes = 512;

    /// <summary>How long a request waits for its share of the CPU time. Clients time out after a minute or more.</summary>
    private static readonly TimeSpan LongestCpuWait = TimeSpan.FromSeconds(30);

    private readonly CpuUse _cpu;
    private readonly HttpContext _http;
    private readonly GatewayLimits _limits;
    private SubscriberId? _subscriber;
    private SharedLimit.Reservation? _memory;
    private long _bytes;
    private long _longestItem;
    private long _parsed;
    private SharedLimit.Reservation? _response;
    private bool _hasPage;
    private OverflowForm? _overflow;

    private RequestBudget(HttpContext http, GatewayLimits limits, RouteLimits route)
    {
        (_http, _limits, Route) = (http, limits, route);
        _cpu = limits.Cpu.Begin();
    }

    /// <summary>The limits that the request's route declares.</summary>
    public RouteLimits Route { get; }

    /// <summary>Whose share the request uses.</summary>
    public LimitHolder Holder => _subscriber is { } subscriber
        ? LimitHolder.Of(subscriber, RequestPurpose.IsForPhotos(_http.Request))
        : LimitHolder.Of(new ClientAddress(_http.Connection.RemoteIpAddress));

    private SharedLimit.Reservation Response => _response ??= _limits.Responses.Reserve(Holder, 0);

    /// <exception cref="InvalidOperationException">The route is not in a group of <see cref="RouteLimitExtensions.MapLimitedGroup"/>.</exception>
    public static RequestBudget Of(HttpContext http) => http.Features.GetRequiredFeature<RequestBudget>();

    /// <summary>The memory of an item in a page of a listing, with its inline body.</summary>
    public static long BytesOf(Item? item) => ListedItemBytes + (item?.Body?.Length ?? 0);

    /// <summary>Answers a request with a budget attached.</summary>
    public static async Task ServeAsync(HttpContext http, GatewayLimits limits, RouteLimits route, RequestDelegate answer)
    {
        using var budget = new RequestBudget(http, limits, route);
        http.Features.Set(budget);
        await answer(http);
    }

    public void Dispose()
    {
        _memory?.Dispose();
        _response?.Dispose();
        _overflow?.Dispose();
        _cpu.Dispose();
    }

    /// <summary>Charges further reservations, and the connection, to a subscriber whose credential has been verified.</summary>
    public void SignIn(SubscriberId subscriber)
    {
        _subscriber = subscriber;
        _http.Features.Get<ConnectionTable.Entry>()?.SignIn(subscriber);
    }

    /// <summary>Signs a subscriber in, and waits for its share of the CPU time. A revocation does not wait.</summary>
    /// <exception cref="HttpRefusal">429: the subscriber has too many requests waiting.</exception>
    public ValueTask AdmitAsync(SubscriberId subscriber, bool isPortal = false)
    {
        SignIn(subscriber);
        var kind = isPortal ? CpuPayerKind.Portal : CpuPayerKind.Devices;
        return AdmitAsync(new CpuPayer(subscriber.Value, RequestPurpose.IsForPhotos(_http.Request) ? CpuPayerKind.Photos : kind));
    }

    /// <summary>Waits for the share of the CPU time that the client's address has, for a request that needs no sign-in.</summary>
    /// <exception cref="HttpRefusal">429: the address has too many requests waiting.</exception>
    public ValueTask AdmitStrangerAsync() => AdmitAsync(new CpuPayer(new ClientAddress(_http.Connection.RemoteIpAddress).ToString(), CpuPayerKind.Stranger));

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

    /// <summary>Reserves memory for the objects that a body is parsed into. Only the largest counts, as in <see cref="ReserveItem"/>.</summary>
    /// <remarks>These bytes do not move a small request to the limit for large bodies, where uploads could block a multiget.</remarks>
    /// <inheritdoc cref="Reserve"/>
    public void ReserveParsed(long bytes)
    {
        if (bytes <= _parsed)
            return;
        _parsed = bytes;
        Reserve(0);
    }

    /// <summary>Reserves memory for parsing a contact or calendar object. One of ordinary size is freed so soon that it needs no reservation.</summary>
    /// <inheritdoc cref="Reserve"/>
    public void ReserveParsedItem(ReadOnlySpan<byte> body)
    {
        // The parse cost includes an unfolded copy of the body. It is subtracted, because BodyCopies has counted it.
        if (ParseCost.Of(body) - body.Length is > GatewayLimits.SmallBytes and var bytes)
            ReserveParsed(bytes);
    }

    /// <summary>Admits a small anonymous form whose address holds no memory, although other addresses have used up the total.</summary>
    /// <remarks>Such forms displace each other, the oldest first. So unfinished forms cannot lock out a browser, which sends its form at once.</remarks>
    public bool TryOverflow(long bytes)
    {
        if (Plan(bytes).Limit != _limits.AnonymousSmallBodies || _limits.AnonymousSmallBodies.IsUsedBy(Holder))
            return false;
        _overflow = new OverflowForm(_http, _limits.OverflowForms);
        return true;
    }

    /// <summary>Raises the memory for the response to an amount. A small response needs no reservation.</summary>
    /// <inheritdoc cref="Reserve"/>
    public void ReserveResponse(long bytes)
    {
        if (bytes > GatewayLimits.SmallBytes)
            Response.GrowTo(bytes);
    }

    /// <summary>Reserves memory for a page of items that the grain has returned, before its long bodies are read and the client is waited for.</summary>
    /// <remarks>Only the first page can be refused: some clients never ask again for the items that are missing from an interrupted report.</remarks>
    /// <param name="items">The page.</param>
    /// <param name="withBodies">Whether long bodies are read, one after another.</param>
    /// <param name="more">Further bytes that the response holds.</param>
    /// <inheritdoc cref="Reserve"/>
    public void ReservePage(IEnumerable<Item?> items, bool withBodies, long more = 0)
    {
        var (bytes, longest) = (more, 0L);
        foreach (var item in items)
        {
            bytes += BytesOf(item);
            if (withBodies && item is { Body: null })
                longest = Math.Max(longest, item.Info.Length);
        }

        bytes += BodyCopies * longest;
        if (!_hasPage && !_http.Response.HasStarted)
            ReserveResponse(bytes);
        else if (bytes > GatewayLimits.SmallBytes)
            Response.ForceTo(bytes);
        _hasPage = true;
    }

    private async ValueTask AdmitAsync(CpuPayer payer)
    {
        if (CallContext.CurrentPurpose == CallPurpose.Revocation)
            return;
        var isAdmitted = await _limits.Cpu.TryAdmitAsync(_cpu, payer, LongestCpuWait, _http.RequestAborted);
        if (isAdmitted)
            return;
        _limits.CpuTime.Refusals.Add(Exceeded.Share);
        var message = $"Your requests have reached the limit {_limits.CpuTime.Name}. Your data is safe. Please send fewer at once.";
        throw new HttpRefusal(StatusCodes.Status429TooManyRequests, message) { Limit = _limits.CpuTime.Name };
    }

    private (SharedLimit Limit, long Amount) Plan(long bytes)
    {
        var amount = Math.Max(_bytes + bytes, SmallestReservation);

        // HTTP/2 puts many requests on one connection, so the limit on connections does not bound the headers that strangers keep in memory.
        if (_subscriber is null)
            amount = Math.Max(amount, sizeof(char) * _http.Request.Headers.Sum(header => header.Key.Length + header.Value.Sum(value => value?.Length ?? 0)));
        var limit = (_subscriber is not null, amount <= GatewayLimits.SmallBytes) switch
        {
            (true, true) => _limits.SmallBodies,
            (true, false) => _limits.LargeBodies,
            (false, true) => _limits.AnonymousSmallBodies,
            (false, false) => _limits.AnonymousLargeBodies,
        };
        return (limit, Math.Max(amount, _bytes + bytes + _parsed));
    }

    private void Replace(SharedLimit.Reservation reservation)
    {
        _memory?.Dispose();
        _memory = reservation;
    }

    /// <summary>A place among the overflow forms. The server reuses a context, so an eviction must not abort it after the request has ended.</summary>
    private sealed class OverflowForm : IDisposable
    {
        private readonly Lock _lock = new();
        private readonly ConnectionTable.Entry _entry;
        private HttpContext? _running;

        public OverflowForm(HttpContext http, ConnectionTable table)
        {
            _running = http;
            _entry = table.Add(new ClientAddress(http.Connection.RemoteIpAddress), Abort);
        }

        public void Dispose()
        {
            lock (_lock)
                _running = null;
            _entry.Dispose();
        }

        private void Abort()
        {
            lock (_lock)
                _running?.Abort();
        }
    }
}
