using System.Collections.Frozen;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using OrleansPim.Client.Checks;

namespace OrleansPim.Gateway.Requests;

/// <summary>Counts, times and traces the requests of phones.</summary>
/// <remarks>Thread-safe; one for a process. Labels have a fixed set of values, whatever clients send, and never name a subscriber.</remarks>
internal sealed class RequestInstruments
{
    /// <summary>The meter of this assembly.</summary>
    public const string MeterName = "OrleansPim.Gateway";

    private const string OtherMethod = "other";

    private readonly TimeProvider _time;
    private readonly FrozenSet<string> _methods;
    private readonly Counter<long> _requests;
    private readonly Histogram<double> _duration;
    private readonly ServiceLevels _levels;

    /// <summary>Makes the instruments.</summary>
    /// <param name="meters">Owns the meter.</param>
    /// <param name="methods">The HTTP methods that are served. All other methods share one label.</param>
    /// <param name="time">Measures the durations.</param>
    public RequestInstruments(IMeterFactory meters, IEnumerable<string> methods, TimeProvider time)
    {
        _time = time;
        _methods = methods.ToFrozenSet();
        var meter = meters.Create(MeterName);
        _requests = meter.CreateCounter<long>("pim.dav.requests", description: "Client requests, by response status class.");
        _duration = meter.CreateHistogram<double>("pim.dav.request.duration", "s", "Time from receiving the request headers to the end of the response.");
        _levels = new ServiceLevels(meter);
    }

    /// <summary>Runs a request's handler and measures it, unless it is only a trial.</summary>
    public async Task MeasureAsync(HttpContext http, Func<HttpContext, Task> answer)
    {
        if (RequestTrial.Current is not null)
        {
            await answer(http);
            return;
        }

        var start = _time.GetTimestamp();
        var isAnswered = false;
        var sample = new ServiceSample(http, _levels, _time);
        using var trace = RequestTrace.Start(NameOf(http.Request.Method));
        try
        {
            await answer(http);
            isAnswered = true;
        }
        finally
        {
            if (!isAnswered && !http.RequestAborted.IsCancellationRequested)
                sample.Fail();
            sample.Count();
            RequestTrace.Answer(trace, isAnswered ? http.Response.StatusCode : StatusCodes.Status500InternalServerError);
            var method = new KeyValuePair<string, object?>("method", NameOf(http.Request.Method));
            _requests.Add(1, method, new KeyValuePair<string, object?>("class", ClassOf(http, isAnswered)));

            // The duration of an event stream is not a latency.
            if (!IsStream(http))
                _duration.Record(_time.GetElapsedTime(start).TotalSeconds, method);
        }
    }

    private static bool IsStream(HttpContext http) => http.Response.ContentType == ContentTypes.EventStream;

    private string NameOf(string method) => _methods.Contains(method) ? method : OtherMethod;

    // The host answers an unhandled exception with 500. A connection that either side aborted has no status.
    private static string ClassOf(HttpContext http, bool isAnswered) => http.RequestAborted.IsCancellationRequested && !IsStream(http) ? "aborted"
        : !isAnswered ? "5xx"
        : (http.Response.StatusCode / 100) switch
        {
            1 => "1xx",
            2 => "2xx",
            3 => "3xx",
            4 => "4xx",
            _ => "5xx",
        };
}

/// <summary>Creates the root span of a request's trace.</summary>
/// <remarks>Thread-safe. The span has the method and the status, but not the URL, because URLs name subscribers.</remarks>
internal static class RequestTrace
{
    /// <summary>The name of this assembly's activity source.</summary>
    public const string SourceName = "OrleansPim.Gateway";

    /// <summary>A request's span has this tag from its creation, so that samplers can distinguish it from other root spans.</summary>
    private const string MethodTag = "http.request.method";

    private static readonly ActivitySource Source = new(SourceName);

    /// <summary>Starts a request's span.</summary>
    /// <param name="method">From a small fixed set, whatever the client sent.</param>
    /// <returns><see langword="null"/> if it is not traced.</returns>
    public static Activity? Start(string method)
    {
        if (!Source.HasListeners())
            return null;

        // ASP.NET Core's own activity adopts the client's trace context. It must not be the parent, or a client could decide what is traced.
        var server = Activity.Current;
        Activity.Current = null;
        var request = Source.StartActivity(
            method, ActivityKind.Server, parentContext: default, [new KeyValuePair<string, object?>(MethodTag, method)]);
        if (request is null)
            Activity.Current = server;
        return request;
    }

    /// <summary>Records the response's status in the span.</summary>
    public static void Answer(Activity? request, int status)
    {
        if (request is null)
            return;
        request.SetTag("http.response.status_code", status);
        if (status >= StatusCodes.Status500InternalServerError)
            request.SetStatus(ActivityStatusCode.Error);
    }
}
