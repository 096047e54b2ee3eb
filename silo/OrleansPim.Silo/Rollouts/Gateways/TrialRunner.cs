using Microsoft.AspNetCore.Http.Features;
using OrleansPim.Client.Checks;
using OrleansPim.Contracts.Identity;

namespace OrleansPim.Silo.Rollouts.Gateways;

/// <summary>Runs a request as a <see cref="RequestTrial"/>, and answers with its <see cref="TrialResult"/>. Thread-safe.</summary>
internal sealed partial class TrialRunner(ILogger<TrialRunner> logger)
{
    /// <summary>A request with a longer response is not compared.</summary>
    public const int MaximumResponseLength = 4 * 1024 * 1024;

    public async Task RunAsync(HttpContext http, RequestDelegate next, TrialTerms terms)
    {
        var response = http.Features.GetRequiredFeature<IHttpResponseFeature>();
        var responseBody = http.Features.GetRequiredFeature<IHttpResponseBodyFeature>();
        var lifetime = http.Features.GetRequiredFeature<IHttpRequestLifetimeFeature>();
        var aborted = lifetime.RequestAborted;
        using var stopping = CancellationTokenSource.CreateLinkedTokenSource(aborted);
        var trial = new RequestTrial(terms.Now, new RequestId(terms.Id), stopping.Cancel);
        await using var body = new CapturedBody(trial);

        // This response drops the handler's callbacks, which the server would run after the trial, with their full effect.
        http.Features.Set<IHttpResponseFeature>(new HttpResponseFeature());
        http.Features.Set<IHttpResponseBodyFeature>(new StreamResponseBodyFeature(body));
        http.Features.Set<IHttpRequestLifetimeFeature>(new TrialLifetime(trial) { RequestAborted = stopping.Token });
        var status = await ServeAsync(http, next, trial);
        var result = new TrialResult(IsComparable: trial.Stopped is null or { Change: not null }, trial.HasCalled, trial.Stopped?.Change, status)
        {
            ETag = http.Response.Headers.ETag.FirstOrDefault(),
            Location = http.Response.Headers.Location.FirstOrDefault(),
            MediaType = http.Response.ContentType?.Split(';')[0],
            Body = trial.Stopped is null ? body.ToArray() : [],
        };
        http.Features.Set(response);
        http.Features.Set(responseBody);
        http.Features.Set(lifetime);
        if (!aborted.IsCancellationRequested)
            await http.Response.WriteAsJsonAsync(result, aborted);
    }

    [LoggerMessage(5456, LogLevel.Error, "The trial of a request failed with an exception, which counts as status 500.")]
    private partial void LogFailed(Exception exception);

    private async Task<int> ServeAsync(HttpContext http, RequestDelegate next, RequestTrial trial)
    {
        RequestTrial.Current = trial;
        try
        {
            await next(http);
            await http.Response.CompleteAsync();
            return http.Response.StatusCode;
        }
        catch (Exception exception)
        {
            // A stop ends the handler with an exception.
            if (!http.RequestAborted.IsCancellationRequested)
                LogFailed(exception);
            return StatusCodes.Status500InternalServerError;
        }
        finally
        {
            trial.End();
        }
    }

    // A handler breaks its response off after a stop or a failed check. The connection must still carry the trial's result.
    private sealed class TrialLifetime(RequestTrial trial) : IHttpRequestLifetimeFeature
    {
        public CancellationToken RequestAborted { get; set; }

        public void Abort() => trial.Stop(change: null);
    }

    private sealed class CapturedBody(RequestTrial trial) : MemoryStream
    {
        // The other overloads of a derived MemoryStream call this one.
        public override void Write(byte[] buffer, int offset, int count)
        {
            if (Length + count > MaximumResponseLength)
                throw trial.Stop(change: null);
            base.Write(buffer, offset, count);
        }
    }
}

/// <summary>What both versions get for their trials of one request.</summary>
internal sealed record TrialTerms(DateTimeOffset Now, Guid Id);

/// <summary>How a trial ended, as JSON. The previous version reads it, so fields may only be added.</summary>
/// <param name="IsComparable">False if the request waits, has too long a response, or uses what only one gateway has.</param>
/// <param name="HasCalled">Whether it called a subscriber.</param>
/// <param name="Change">The <see cref="Trials.CallValues"/> of its first change; <see langword="null"/> if it has a response instead.</param>
/// <param name="Status">The response's status.</param>
internal sealed record TrialResult(bool IsComparable, bool HasCalled, Dictionary<string, string>? Change, int Status)
{
    public string? ETag { get; init; }

    public string? Location { get; init; }

    public string? MediaType { get; init; }

    public byte[] Body { get; init; } = [];
}
