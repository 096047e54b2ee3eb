using System.Diagnostics.Metrics;
using Microsoft.AspNetCore.Http.Features;

namespace OrleansPim.Gateway.Requests;

/// <summary>Counts requests by how well they were served. These counts are the service level indicators (SLIs) of docs/operate/slos.md.</summary>
/// <remarks>Thread-safe; one for a process. Every series is reported from the start, so that the first failure is an increase.</remarks>
internal sealed class ServiceLevels
{
    private static readonly string[] Outcomes = ["fast", "slow", "untimed", "failed", "excluded"];

    private readonly long[] _reads = new long[Outcomes.Length];
    private readonly long[] _writes = new long[Outcomes.Length];

    public ServiceLevels(Meter meter) => meter.CreateObservableCounter(
        "pim.slo.requests", () => Observe("read", _reads).Concat(Observe("write", _writes)), description: "Client requests, by how well they were served.");

    public void Add(bool isWrite, ServiceOutcome outcome) => Interlocked.Increment(ref (isWrite ? _writes : _reads)[(int)outcome]);

    private static IEnumerable<Measurement<long>> Observe(string kind, long[] counts) => Outcomes.Select((outcome, index) => new Measurement<long>(
        Interlocked.Read(ref counts[index]), new KeyValuePair<string, object?>("kind", kind), new KeyValuePair<string, object?>("outcome", outcome)));
}

/// <summary>How well a request was served.</summary>
internal enum ServiceOutcome
{
    /// <summary>Served within the latency threshold.</summary>
    Fast,

    /// <summary>Served, but later.</summary>
    Slow,

    /// <summary>A served upload, whose duration depends on its size and on the client's network.</summary>
    Untimed,

    /// <summary>Not served, through the service's fault. This includes load shedding.</summary>
    Failed,

    /// <summary>Says nothing about the service: a client error, a disconnect, or an answer that needs no data.</summary>
    Excluded,
}

/// <summary>Follows one request, and counts it once in <see cref="ServiceLevels"/>.</summary>
/// <remarks>The latency ends when the response starts, and leaves out the wait for the request body. So it does not depend on the client's network.</remarks>
internal sealed class ServiceSample
{
    /// <summary>The longest body of a request whose latency is measured, in bytes.</summary>
    public const int LongestTimedBody = 1024 * 1024;

    public static readonly TimeSpan ReadThreshold = TimeSpan.FromSeconds(1);

    public static readonly TimeSpan WriteThreshold = TimeSpan.FromSeconds(2);

    private readonly HttpContext _http;
    private readonly ServiceLevels _levels;
    private readonly TimeProvider _time;
    private readonly bool _isWrite;
    private long _start;
    private long _bodyAwaitedAt;
    private TimeSpan? _latency;
    private bool _isUpload;
    private bool _hasFailed;
    private bool _isExcluded;
    private bool _isCounted;

    /// <summary>Starts the clock, and attaches the sample to the request.</summary>
    public ServiceSample(HttpContext http, ServiceLevels levels, TimeProvider time)
    {
        (_http, _levels, _time, _start) = (http, levels, time, time.GetTimestamp());
        _isWrite = http.Request.Method is not ("GET" or "HEAD" or "OPTIONS" or "PROPFIND" or "REPORT");

        // A write is an upload unless BodyReader reads its body: photos and imports are processed while they arrive.
        _isUpload = _isWrite && http.Features.Get<IHttpRequestBodyDetectionFeature>() is { CanHaveBody: true };
        http.Features.Set(this);
        http.Response.OnStarting(static sample => ((ServiceSample)sample).OnResponseStarting(), this);
    }

    /// <summary>The sample of a request, if the request is measured.</summary>
    public static ServiceSample? Of(HttpContext http) => http.Features.Get<ServiceSample>();

    /// <summary>Stops the clock while the client sends the body.</summary>
    public void AwaitBody() => (_isUpload, _bodyAwaitedAt) = (true, _time.GetTimestamp());

    /// <summary>Lets the clock continue after <see cref="AwaitBody"/>.</summary>
    public void ReceiveBody(int length) => (_isUpload, _start) = (length > LongestTimedBody, _start + (_time.GetTimestamp() - _bodyAwaitedAt));

    /// <summary>Records a failure of the service that the status code may not show, such as a listing that is cut off.</summary>
    public void Fail() => _hasFailed = true;

    /// <summary>Records that the request waits for a subscriber's decision, so that its 503 is no failure of the service.</summary>
    public void Exclude() => _isExcluded = true;

    /// <summary>Counts the request, unless it has been counted.</summary>
    public void Count()
    {
        if (_isCounted)
            return;
        _isCounted = true;
        _levels.Add(_isWrite, Outcome());
    }

    private Task OnResponseStarting()
    {
        _latency = _time.GetElapsedTime(_start);

        // An event stream is counted when it opens. An outage ends streams, so counting them at their end would record successes during the outage.
        if (!_isCounted && _http.Response.ContentType == ContentTypes.EventStream)
            Count();
        return Task.CompletedTask;
    }

    private ServiceOutcome Outcome()
    {
        if (_hasFailed)
            return ServiceOutcome.Failed;
        if (_isExcluded)
            return ServiceOutcome.Excluded;
        var isLate = !_isUpload && (_latency ?? _time.GetElapsedTime(_start)) > (_isWrite ? WriteThreshold : ReadThreshold);

        // If the service hangs, clients give up before any status is sent.
        if (_latency is null && _http.RequestAborted.IsCancellationRequested)
            return isLate ? ServiceOutcome.Failed : ServiceOutcome.Excluded;
        return _http.Response.StatusCode switch
        {
            // 507 reports the subscriber's own quota. A full region causes 503.
            StatusCodes.Status507InsufficientStorage => ServiceOutcome.Excluded,
            >= StatusCodes.Status500InternalServerError => ServiceOutcome.Failed,

            // Challenges, redirects and OPTIONS are answered even without a silo. Counted as served, they would hide an outage.
            >= StatusCodes.Status300MultipleChoices and not StatusCodes.Status304NotModified => ServiceOutcome.Excluded,
            _ when HttpMethods.IsOptions(_http.Request.Method) => ServiceOutcome.Excluded,
            _ when _isUpload => ServiceOutcome.Untimed,
            _ => isLate ? ServiceOutcome.Slow : ServiceOutcome.Fast,
        };
    }
}
