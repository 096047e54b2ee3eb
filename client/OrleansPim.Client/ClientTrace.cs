using System.Diagnostics;

namespace OrleansPim.Client;

/// <summary>Creates this assembly's trace spans: one per call on a subscriber, including its retries. No tag identifies a subscriber.</summary>
/// <remarks>Thread-safe. No span is created unless there is a listener.</remarks>
public static class ClientTrace
{
    /// <summary>The name of this assembly's activity source.</summary>
    public const string SourceName = "OrleansPim.Client";

    private const string Async = "Async";

    private static readonly ActivitySource Source = new(SourceName);

    /// <summary>Executes a call, in a span if there is a listener.</summary>
    /// <param name="method">The name of the calling method.</param>
    /// <param name="state">Handed to <paramref name="call"/>.</param>
    /// <param name="call">The call.</param>
    internal static Task<TResult> RunAsync<TState, TResult>(string method, TState state, Func<TState, Task<TResult>> call) =>
        Source.HasListeners() ? TraceAsync(method, state, call) : call(state);

    private static async Task<TResult> TraceAsync<TState, TResult>(string method, TState state, Func<TState, Task<TResult>> call)
    {
        using var span = Source.StartActivity($"pim {(method.EndsWith(Async, StringComparison.Ordinal) ? method[..^Async.Length] : method)}", ActivityKind.Client);
        try
        {
            return await call(state).ConfigureAwait(false);
        }
        catch (Exception exception)
        {
            span?.SetTag("error.type", exception.GetType().Name).SetStatus(ActivityStatusCode.Error);
            throw;
        }
    }
}

/// <summary>Wraps <see cref="CallPolicy"/> with a trace span for each call.</summary>
/// <param name="policy">Makes the calls.</param>
/// <param name="method">The name of the calling method, which names the span.</param>
internal readonly struct TracedCalls(CallPolicy policy, string method)
{
    /// <summary>Executes a call, with retries after transient failures and with parallel (hedged) attempts if no response arrives.</summary>
    public Task<TResult> ExecuteAsync<TState, TResult>(TState state, Func<TState, CancellationToken, Task<TResult>> call, bool isChange, CancellationToken cancellationToken) =>
        ClientTrace.RunAsync(
            method,
            (policy, state, call: Count(call, isChange), isChange, cancellationToken),
            static one => one.policy.ExecuteAsync(one.state, one.call, one.isChange, one.cancellationToken));

    /// <inheritdoc cref="CallPolicy.ExecuteLongAsync"/>
    public Task<TResult> ExecuteLongAsync<TState, TResult>(
        TState state, Func<TState, CancellationToken, Task<TResult>> call, bool isChange, CancellationToken cancellationToken) =>
        ClientTrace.RunAsync(
            method,
            (policy, state, call: Count(call, isChange), isChange, cancellationToken),
            static one => one.policy.ExecuteLongAsync(one.state, one.call, one.isChange, one.cancellationToken));

    /// <summary>Executes a call whose late attempt would do harm, such as replace a password: with retries, but without parallel attempts.</summary>
    public Task<TResult> ExecuteAloneAsync<TState, TResult>(TState state, Func<TState, CancellationToken, Task<TResult>> call, bool isChange, CancellationToken cancellationToken) =>
        ClientTrace.RunAsync(
            method,
            (policy, state, call: Count(call, isChange), isChange, cancellationToken),
            static one => one.policy.ExecuteAloneAsync(one.state, one.call, one.isChange, one.cancellationToken));

    /// <summary>Executes a call without retries.</summary>
    public Task<TResult> ExecuteOnceAsync<TState, TResult>(TState state, Func<TState, CancellationToken, Task<TResult>> call, CancellationToken cancellationToken) =>
        ClientTrace.RunAsync(
            method, (policy, state, call, cancellationToken), static one => one.policy.ExecuteOnceConnectedAsync(one.state, one.call, one.cancellationToken));

    /// <summary>Executes a long poll.</summary>
    public Task<TResult> ExecuteWaitingAsync<TState, TResult>(TState state, Func<TState, CancellationToken, Task<TResult>> call, TimeSpan wait, CancellationToken cancellationToken) =>
        ClientTrace.RunAsync(method, (policy, state, call, wait, cancellationToken), static one => one.policy.ExecuteWaitingAsync(one.state, one.call, one.wait, one.cancellationToken));

    private static Func<TState, CancellationToken, Task<TResult>> Count<TState, TResult>(Func<TState, CancellationToken, Task<TResult>> call, bool isChange) =>
        isChange ? new AuthorizedAttempts<TState, TResult>(call).AttemptAsync : call;
}
