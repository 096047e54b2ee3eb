using OrleansPim.Gateway.Requests.Checks;

namespace OrleansPim.Silo.Rollouts.Observing;

/// <summary>Notes during a rollout when a gateway's check withholds a response for the cohort, which may be the fault of a new silo. Thread-safe.</summary>
internal sealed class RequestObserver(CallObserver calls, TimeProvider time)
{
    /// <summary>The key in <see cref="HttpContext.Items"/> that marks a response which the gateway's own check has withheld.</summary>
    public const string FailedCheckKey = ResponseChecks.FailedItem;

    /// <summary>How long this gateway refuses requests after the judge last asked it to. Only the judge knows whether an old gateway serves.</summary>
    public static readonly TimeSpan RefusalTime = TimeSpan.FromSeconds(15);

    private long _refusesUntil = long.MinValue;

    /// <inheritdoc cref="Cohort.RefusesRequests"/>
    public bool IsRefusing => Volatile.Read(ref _refusesUntil) is var until and not long.MinValue && time.GetTimestamp() < until;

    /// <summary>Takes the judge's response to a report.</summary>
    public void Follow(Cohort? cohort)
    {
        // A judge that has just started does not know the other gateways yet.
        if (cohort is { Routes: null } && calls.Cohort is { } known && known.Rollout == cohort.Rollout)
            cohort = cohort with { Routes = known.Routes };
        calls.Cohort = cohort;
        var until = time.GetTimestamp() + (long)(RefusalTime.TotalSeconds * time.TimestampFrequency);
        Volatile.Write(ref _refusesUntil, cohort is { RefusesRequests: true } ? until : long.MinValue);
    }

    /// <summary>The middleware.</summary>
    public Task InvokeAsync(HttpContext http, RequestDelegate next) => calls.Cohort is null ? next(http) : ObserveAsync(http, next);

    private async Task ObserveAsync(HttpContext http, RequestDelegate next)
    {
        var observed = calls.Request.Value = new ObservedRequest();
        try
        {
            await next(http);
        }
        finally
        {
            if (observed.HasCalledCohort && http.Items.ContainsKey(FailedCheckKey))
                calls.Counter.AddFailedCheck();
        }
    }
}
