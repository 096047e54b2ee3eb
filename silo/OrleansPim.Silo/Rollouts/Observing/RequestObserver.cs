using System.Buffers.Text;
using System.Text;
using OrleansPim.Gateway.Requests.Checks;

namespace OrleansPim.Silo.Rollouts.Observing;

/// <summary>Counts a gateway's HTTP requests during a rollout, so that the judge can compare new gateways with old ones. Thread-safe.</summary>
internal sealed class RequestObserver(CallObserver calls, TimeProvider time)
{
    /// <summary>The key in <see cref="HttpContext.Items"/> that marks a response which the gateway's own check has withheld.</summary>
    public const string FailedCheckKey = ResponseChecks.FailedItem;

    /// <summary>How long this gateway refuses requests after the judge last asked it to. Only the judge knows whether an old gateway serves.</summary>
    public static readonly TimeSpan RefusalTime = TimeSpan.FromSeconds(15);

    /// <summary>A request whose body has more bytes is not timed, because its duration depends on the device's connection.</summary>
    private const int LongestTimedBody = 64 * 1024;

    private long _refusesUntil = long.MinValue;

    public CallCounter Counter { get; } = new();

    /// <summary>Whether this gateway's version was stopped, and an old gateway can serve instead.</summary>
    public bool IsRefusing => Volatile.Read(ref _refusesUntil) is var until and not long.MinValue && time.GetTimestamp() < until;

    /// <summary>Takes the judge's response to a report.</summary>
    public void Follow(Cohort? cohort)
    {
        calls.Cohort = cohort;
        var until = time.GetTimestamp() + (long)(RefusalTime.TotalSeconds * time.TimestampFrequency);
        Volatile.Write(ref _refusesUntil, cohort is { RefusesRequests: true } ? until : long.MinValue);
    }

    /// <summary>The middleware.</summary>
    public Task InvokeAsync(HttpContext http, RequestDelegate next) => calls.Cohort is { } cohort ? ObserveAsync(http, next, cohort) : next(http);

    private static CallSignal? OutcomeOf(int status, CallSignal kind) => status switch
    {
        < StatusCodes.Status400BadRequest => null,
        StatusCodes.Status401Unauthorized => CallSignal.Denied,
        StatusCodes.Status404NotFound when kind == CallSignal.Read => CallSignal.Missing,
        StatusCodes.Status412PreconditionFailed when kind == CallSignal.Change => CallSignal.PreconditionFailed,
        StatusCodes.Status507InsufficientStorage when kind == CallSignal.Change => CallSignal.OverLimit,
        < StatusCodes.Status500InternalServerError => kind == CallSignal.Read ? CallSignal.RefusedRead : CallSignal.RefusedChange,
        _ => CallSignal.Failed,
    };

    // Returns null without credentials. Such requests, like a load balancer's probes, are not counted: they are spread differently over the gateways.
    private static string? FindCaller(HttpRequest request)
    {
        var authorization = request.Headers.Authorization.ToString();
        if (authorization.Split(' ') is ["Basic", var encoded] && Base64.IsValid(encoded))
            return Encoding.UTF8.GetString(Convert.FromBase64String(encoded)).Split(':')[0];
        return authorization.Length > 0 ? authorization : request.Headers.Cookie.FirstOrDefault();
    }

    private async Task ObserveAsync(HttpContext http, RequestDelegate next, Cohort cohort)
    {
        var (observed, start, request) = (calls.Request.Value = new ObservedRequest(), time.GetTimestamp(), http.Request);
        var kind = request.Method is "GET" or "HEAD" or "OPTIONS" or "PROPFIND" or "REPORT" ? CallSignal.Read : CallSignal.Change;
        var (caller, isUpload) = (FindCaller(request), request.ContentLength > LongestTimedBody || request.Headers.TransferEncoding.Count > 0);
        TimeSpan? latency = null;
        CallSignal? outcome = CallSignal.Failed;
        http.Response.OnStarting(() =>
        {
            latency = time.GetElapsedTime(start);
            return Task.CompletedTask;
        });
        try
        {
            await next(http);
            outcome = OutcomeOf(http.Response.StatusCode, kind);
        }
        finally
        {
            if (http.Items.ContainsKey(FailedCheckKey))
                AddFailedCheck(observed);

            // A device that hangs up is no failure, but the time that it has waited counts.
            outcome = http.RequestAborted.IsCancellationRequested ? null : outcome;
            if (caller is not null)
            {
                var waited = isUpload || observed.HasWaited ? TimeSpan.Zero : latency ?? time.GetElapsedTime(start);
                Counter.Add(isCohort: true, cohort.GroupOf(caller), kind, outcome, waited);
            }
        }
    }

    // The fault may be the gateway's or that of the silo whose response it checked, so it counts against both.
    private void AddFailedCheck(ObservedRequest observed)
    {
        Counter.AddFailedCheck();
        if (observed.HasCalledCohort)
            calls.Counter.AddFailedCheck();
    }
}
