using System.Diagnostics.Metrics;
using System.Globalization;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using OrleansPim.Contracts.Push;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Limits;
using OrleansPim.Outbound.Limits;

namespace OrleansPim.Gateway.JsonApi;

/// <summary>Server-sent events: one for each collection that changes, for as long as the device is signed in.</summary>
/// <remarks>Thread-safe; one for a process.</remarks>
internal sealed class EventStreams
{
    /// <summary>The maximum number of streams of one subscriber at one gateway.</summary>
    public const int MaximumOfSubscriber = 16;

    /// <summary>After this time the stream ends, so the client must reconnect and authenticate again.</summary>
    private static readonly TimeSpan Lifetime = TimeSpan.FromHours(1);

    /// <summary>Changes within this interval are sent together.</summary>
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(250);

    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(2);

    private readonly int _maximum;
    private readonly RefusalCounter _limit;
    private readonly TimeProvider _time;
    private readonly CancellationToken _stopping;
    private readonly Lock _lock = new();
    private readonly Dictionary<LimitHolder, int> _open = [];
    private int _count;

    public EventStreams(IOptions<GatewayOptions> options, GatewayLimits limits, IMeterFactory meters, TimeProvider time, IHostApplicationLifetime? host = null)
    {
        _limit = limits.EventStreams;
        (_maximum, _time, _stopping) = (options.Value.MaximumEventStreams, time, host?.ApplicationStopping ?? CancellationToken.None);
        meters.Create(RequestInstruments.MeterName).CreateObservableGauge("pim.event.streams", () => _count, description: "Open event streams.");
    }

    /// <summary>The limit of streams per IP address: half of the total, but enough for a thousand phones with two streams each.</summary>
    public static int MaximumOfAddress(int total) => Math.Max(total / 2, 2_000);

    /// <summary>Answers <c>GET /events</c>.</summary>
    public Task<IResult> EventsAsync(HttpContext http) =>
        OpenAsync(http, JsonCall.Of(http).Subscriber, JsonCall.Of(http).Device, since: null, withInbox: true);

    /// <summary>Opens the stream of an authenticated device.</summary>
    /// <param name="http">The request.</param>
    /// <param name="subscriber">The subscriber whose changes are sent.</param>
    /// <param name="device">The device whose sign-out ends the stream.</param>
    /// <param name="since">A sequence. Own collections that changed after it are sent first. <c>Last-Event-ID</c> overrides it.</param>
    /// <param name="withInbox">Whether changes of the scheduling inbox are sent too.</param>
    /// <exception cref="PimException">The current sequences of the collections cannot be read.</exception>
    public async Task<IResult> OpenAsync(HttpContext http, SubscriberClient subscriber, DeviceId device, long? since, bool withInbox = false)
    {
        if (long.TryParse(http.Request.Headers["Last-Event-ID"].ToString(), NumberStyles.None, CultureInfo.InvariantCulture, out var seen))
            since = seen;
        var marks = await subscriber.Push.GetMarksAsync(device, http.RequestAborted);
        var missed = marks.Collections.Where(mark => mark.Value > since && ShareId.Of(mark.Key) is null).Select(mark => mark.Key);
        var inbox = withInbox ? await subscriber.Scheduling.GetInfoAsync(http.RequestAborted) : null;
        var opening = $"{Changed(missed)}{Invited(inbox, since)}{Id(marks)}event: ready\ndata: {{}}\n\n";
        return new Answer(this, subscriber, device, new FollowedMarks(marks), opening, withInbox: inbox is { IsEnabled: true });
    }

    private static string Invited(SchedulingInfo? inbox, long? since) => inbox?.InboxSequence > since ? "event: invitations\ndata: {}\n\n" : string.Empty;

    private static string Changed(IEnumerable<CollectionId> collections) => string.Concat(collections.Select(id =>
        $"event: changed\ndata: {new JsonObject { ["kind"] = CollectionAddress.KindText(id.Kind), ["name"] = id.Name }.ToJsonString()}\n\n"));

    private static string Id(ChangeMarks marks) => string.Create(CultureInfo.InvariantCulture, $"id: {marks.Sequence}\n");

    /// <summary>Acquires a slot for a stream.</summary>
    /// <returns><see langword="null"/> if the stream was admitted.</returns>
    public Exceeded? Enter(SubscriberId subscriber, ClientAddress address)
    {
        var (own, shared) = (LimitHolder.Of(subscriber), LimitHolder.Of(address));
        lock (_lock)
        {
            if (_open.GetValueOrDefault(own) >= MaximumOfSubscriber || _open.GetValueOrDefault(shared) >= MaximumOfAddress(_maximum))
                return Exceeded.Share;
            if (_count >= _maximum)
                return Exceeded.Total;
            (_open[own], _open[shared], _count) = (_open.GetValueOrDefault(own) + 1, _open.GetValueOrDefault(shared) + 1, _count + 1);
            return null;
        }
    }

    /// <summary>Releases a stream's slot.</summary>
    public void Leave(SubscriberId subscriber, ClientAddress address)
    {
        lock (_lock)
        {
            _count--;
            foreach (var holder in (ReadOnlySpan<LimitHolder>)[LimitHolder.Of(subscriber), LimitHolder.Of(address)])
            {
                if (--_open[holder] == 0)
                    _open.Remove(holder);
            }
        }
    }

    private sealed class Answer(EventStreams streams, SubscriberClient subscriber, DeviceId device, FollowedMarks seen, string opening, bool withInbox)
        : IResult
    {
        public async Task ExecuteAsync(HttpContext httpContext)
        {
            var (response, address) = (httpContext.Response, new ClientAddress(httpContext.Connection.RemoteIpAddress));
            if (streams.Enter(subscriber.Id, address) is { } exceeded)
            {
                // This 429 is load shedding, unless the client has reached its own limit.
                if (exceeded == Exceeded.Total)
                    ServiceSample.Of(httpContext)?.Fail();
                streams._limit.Refusals.Add(exceeded);
                (response.Headers.RetryAfter, response.Headers[FailureAnswer.LimitHeader]) = ("60", streams._limit.Name);
                var refusal = $"A gateway allows at most {MaximumOfSubscriber} event streams per account, {MaximumOfAddress(streams._maximum)} per "
                    + $"IP address and {streams._maximum} in total.";
                await ProblemAnswer.Of(StatusCodes.Status429TooManyRequests, refusal).ExecuteAsync(httpContext);
                return;
            }

            using var lifetime = new CancellationTokenSource(Lifetime, streams._time);
            using var end = CancellationTokenSource.CreateLinkedTokenSource(httpContext.RequestAborted, streams._stopping, lifetime.Token);
            try
            {
                // The last header keeps nginx from holding events back.
                (response.ContentType, response.Headers.CacheControl, response.Headers["X-Accel-Buffering"]) = (ContentTypes.EventStream, "no-store", "no");
                if (!HttpMethods.IsHead(httpContext.Request.Method))
                    await FollowAsync(response, end.Token);
            }
            catch (Exception exception) when (exception is PimException || end.IsCancellationRequested)
            {
                // The stream ends. The client reconnects, and then gets the error if it persists.
            }
            finally
            {
                streams.Leave(subscriber.Id, address);
            }
        }

        private async Task FollowAsync(HttpResponse response, CancellationToken cancellationToken)
        {
            var (stamp, text) = (seen.Last.Stamp, opening);
            while (stamp is not null && seen.Last.Stamp == stamp)
            {
                await response.WriteAsync(text, cancellationToken);
                await Task.Delay(Pace, streams._time, cancellationToken);
                var known = seen.Last;
                var changed = await WaitAsync(cancellationToken);
                if (changed is null)
                    break;
                var marks = seen.Last;
                var inbox = withInbox && marks.Stamp == stamp && marks.Sequence > known.Sequence
                    ? await subscriber.Scheduling.GetInfoAsync(cancellationToken)
                    : null;

                // The id follows the events, so that a client that is disconnected among them misses none. An id alone is a keep-alive for proxies.
                text = $"{Changed(changed)}{Invited(inbox, known.Sequence)}{Id(marks)}\n";
            }

            await response.WriteAsync("event: signed-out\ndata: {}\n\n", cancellationToken);
        }

        /// <returns>The collections that have changed; <see langword="null"/> if the device may no longer ask.</returns>
        private async Task<List<CollectionId>?> WaitAsync(CancellationToken cancellationToken)
        {
            (CallContext.Current with { AcceptsPartialMarks = true }).Enter();
            try
            {
                var marks = await subscriber.Push.WaitAsync(device, seen.Last, cancellationToken);
                if (!seen.CanTake(marks))
                    marks = await subscriber.Push.GetMarksAsync(device, cancellationToken);
                return seen.Take(marks);
            }
            catch (UnavailableException exception)
            {
                // A silo has stopped or is overloaded, or there is no quorum. The next successful call returns the changes missed meanwhile.
                await Task.Delay(exception.RetryAfter ?? RetryInterval, streams._time, cancellationToken);
                return [];
            }
            catch (InvalidException exception) when (exception.Reason is InvalidReason.AccountDeleted or InvalidReason.CredentialRevoked)
            {
                return null;
            }
        }
    }
}
