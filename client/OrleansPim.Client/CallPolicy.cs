using Microsoft.Extensions.Options;
using Orleans.Serialization;

namespace OrleansPim.Client;

/// <summary>Retries calls that can be retried, and maps failures to the five kinds of <see cref="PimException"/>.</summary>
/// <remarks>
/// Every call is safe to repeat: reads have no side effects, and changes carry a request id whose first result the ledger records. Thread-safe.
/// </remarks>
public sealed class CallPolicy(IOptions<PimClientOptions> options, SiloLosses losses, TimeProvider time)
{
    // Calls to a crashed silo fail at once until another silo takes over. Backing off up to this delay avoids a flood of retries.
    internal static readonly TimeSpan LongestDelay = TimeSpan.FromMilliseconds(500);

    private const string OtherRelease =
        "The silo and this client run different versions, and one cannot read the other's message. Run the same version on both, then retry.";

    /// <summary>The clock for all delays and timeouts.</summary>
    internal TimeProvider Time => time;

    /// <summary>The library's options.</summary>
    internal PimClientOptions Options => _options;

    /// <summary>The connection that starts in the background, or <see langword="null"/> if the host connects before it serves.</summary>
    internal SiloConnection? Connection { get; init; }

    /// <summary>The caller's identity, or <see langword="null"/> if calls use the credential of the current async flow.</summary>
    internal CallerBinding? Binding { get; private set; }

    /// <summary>Gets the device of the sign-in.</summary>
    /// <exception cref="InvalidException">The client is an operator's.</exception>
    internal DeviceId OwnDevice => Binding?.Credential?.Device ?? throw UnknownDevice();

    private readonly PimClientOptions _options = options.Value;
    private readonly AttemptRace _race = new(options.Value.AnswerPatience, options.Value.RetryDelay, losses, time);
    private readonly AttemptRace _longRace = new(options.Value.AnswerPatience, options.Value.RetryDelay, losses, time) { IsForLongCalls = true };

    /// <summary>Executes a call, retrying transient failures. Starts a parallel (hedged) attempt if the call gets no response or a silo is lost.</summary>
    /// <typeparam name="TState">The type of the state passed to the call, which allows a static delegate.</typeparam>
    /// <typeparam name="TResult">The type of the result.</typeparam>
    /// <param name="state">The state to pass to <paramref name="call"/>.</param>
    /// <param name="call">The call. It must be safe to repeat and to run several times concurrently.</param>
    /// <param name="isChange">Whether a lost response leaves the outcome unknown.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="PimException">The call failed; the exception is one of the five kinds.</exception>
    public Task<TResult> ExecuteAsync<TState, TResult>(
        TState state, Func<TState, CancellationToken, Task<TResult>> call, bool isChange, CancellationToken cancellationToken) =>
        ExecuteAsync(state, call, isChange, _race, cancellationToken);

    /// <summary>
    /// Executes a call with retries but without parallel attempts. Use it for calls that create a password. Each attempt replaces the
    /// previous password, so of two parallel attempts, the first to respond could return a password that the other has replaced.
    /// </summary>
    /// <remarks>A call to a hung silo waits for the Orleans response timeout, 30 seconds.</remarks>
    /// <typeparam name="TState">The type of the state passed to the call, which allows a static delegate.</typeparam>
    /// <typeparam name="TResult">The type of the result.</typeparam>
    /// <param name="state">The state to pass to <paramref name="call"/>.</param>
    /// <param name="call">The call; must be safe to repeat.</param>
    /// <param name="isChange">Whether a lost response leaves the outcome unknown.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="PimException">The call failed; the exception is one of the five kinds.</exception>
    public Task<TResult> ExecuteAloneAsync<TState, TResult>(
        TState state, Func<TState, CancellationToken, Task<TResult>> call, bool isChange, CancellationToken cancellationToken) =>
        ExecuteAsync(state, call, isChange, race: null, cancellationToken);

    /// <summary>Creates the error for a short form on a client without a sign-in.</summary>
    internal static InvalidException UnknownDevice() => new(
        InvalidReason.DeviceId, "Only a signed-in client knows its device. Name the device in this call: an operator's is DeviceId.Administration.");

    /// <summary>Returns the delay that an overloaded silo requested, or <see langword="null"/> if the failure is not an overload refusal.</summary>
    /// <param name="failure">The failure. It can also be an unknown outcome whose last attempt was refused.</param>
    public static TimeSpan? RetryAfterOf(Exception failure) => failure switch
    {
        UnavailableException refusal => refusal.RetryAfter,
        UnknownOutcomeException { InnerException: { } last } => RetryAfterOf(last),
        _ => null,
    };

    /// <summary>Executes a call that may be slow on a healthy silo, such as a read of the history. Only the loss of a silo starts a parallel attempt.</summary>
    internal Task<TResult> ExecuteLongAsync<TState, TResult>(
        TState state, Func<TState, CancellationToken, Task<TResult>> call, bool isChange, CancellationToken cancellationToken) =>
        ExecuteAsync(state, call, isChange, _longRace, cancellationToken);

    /// <summary>Executes a long poll once. Abandons it as soon as a silo is lost or the response is overdue.</summary>
    /// <exception cref="UnavailableException">The call was abandoned; the caller should poll again.</exception>
    internal async Task<TResult> ExecuteWaitingAsync<TState, TResult>(
        TState state, Func<TState, CancellationToken, Task<TResult>> call, TimeSpan wait, CancellationToken cancellationToken)
    {
        Binding?.Enter();
        await RequireConnectionAsync(cancellationToken).ConfigureAwait(false);
        losses.Calls.Note();
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, losses.Next);
        Task<TResult>? answer = null;
        try
        {
            answer = call(state, end.Token);
            return await answer.WaitAsync(wait + _options.AnswerPatience, time, end.Token).ConfigureAwait(false);
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested && (exception is OperationCanceledException || IsTransport(exception)))
        {
            if (answer is not null)
                AttemptRace.Observe(answer);
            await end.CancelAsync().ConfigureAwait(false);
            throw new UnavailableException(exception is TypeLoadException ? OtherRelease : "The silo's response was lost.", exception);
        }
    }

    /// <summary>Executes a call exactly once, for changes whose caller must see the result of each attempt.</summary>
    /// <typeparam name="TState">The type of the state passed to the call, which allows a static delegate.</typeparam>
    /// <typeparam name="TResult">The type of the result.</typeparam>
    /// <param name="state">The state to pass to <paramref name="call"/>.</param>
    /// <param name="call">The change.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="PimException">The call failed; the exception is one of the five kinds.</exception>
    public static async Task<TResult> ExecuteOnceAsync<TState, TResult>(
        TState state, Func<TState, CancellationToken, Task<TResult>> call, CancellationToken cancellationToken)
    {
        try
        {
            return await call(state, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception exception) when (IsTransport(exception))
        {
            throw new UnknownOutcomeException(exception is TypeLoadException ? OtherRelease : "The silo's response was lost or timed out.", exception);
        }
    }

    /// <summary>Executes a call exactly once, but not before the first connection exists.</summary>
    internal async Task<TResult> ExecuteOnceConnectedAsync<TState, TResult>(
        TState state, Func<TState, CancellationToken, Task<TResult>> call, CancellationToken cancellationToken)
    {
        Binding?.Enter();
        await RequireConnectionAsync(cancellationToken).ConfigureAwait(false);
        return await ExecuteOnceAsync(state, call, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Returns a policy whose calls are all made by one caller. Every client that is built on it is thus bound to that caller.</summary>
    internal CallPolicy For(CallerBinding binding)
    {
        var bound = (CallPolicy)MemberwiseClone();
        bound.Binding = binding;
        return bound;
    }

    /// <summary>Refuses a call before the first connection. Nothing was sent, so even a change has a known outcome.</summary>
    internal Task RequireConnectionAsync(CancellationToken cancellationToken) =>
        Connection is { IsConnected: false } connection ? connection.RequireAsync(cancellationToken) : Task.CompletedTask;

    private async Task<TResult> ExecuteAsync<TState, TResult>(
        TState state, Func<TState, CancellationToken, Task<TResult>> call, bool isChange, AttemptRace? race, CancellationToken cancellationToken)
    {
        Binding?.Enter();
        await RequireConnectionAsync(cancellationToken).ConfigureAwait(false);
        losses.Calls.Note();
        var start = time.GetTimestamp();
        var heard = start;
        var delay = _options.RetryDelay;
        var maybeDone = false;
        var refusals = 0;
        while (true)
        {
            PimException failure;
            bool isLast;
            var isLost = false;
            try
            {
                var attempt = race?.RunAsync(state, call, isChange, cancellationToken) ?? call(state, cancellationToken);
                return await attempt.ConfigureAwait(false);
            }
            catch (PimException exception) when (exception is UnavailableException or UnknownOutcomeException or ConflictException)
            {
                failure = exception;
                delay = refusals == 0 ? _options.RetryDelay : delay;
                isLast = RetryAfterOf(exception) is not null || exception is UnavailableException { IsListingPaused: true }
                    || ++refusals >= _options.MaximumAttempts || time.GetElapsedTime(heard) + delay > _options.RefusalBudget;
            }
            catch (Exception exception) when (IsTransport(exception))
            {
                var cause = exception is TypeLoadException ? OtherRelease : "The silo's response was lost.";
                failure = isChange ? new UnknownOutcomeException(cause, exception) : new UnavailableException(cause, exception);
                isLost = true;
                isLast = time.GetElapsedTime(start) + delay > _options.RetryBudget;
            }

            // An attempt whose outcome is unknown stays unknown when the next one fails, even if that one surely did nothing.
            maybeDone |= failure is UnknownOutcomeException;
            if (isLast)
            {
                throw maybeDone && failure is not UnknownOutcomeException
                    ? new UnknownOutcomeException(failure.Message, failure)
                    : failure;
            }

            await Task.Delay(delay, time, cancellationToken).ConfigureAwait(false);
            delay = delay * 2 < LongestDelay ? delay * 2 : LongestDelay;

            // Restarts the refusal budget: the time so far was spent on reaching a grain, not by a grain that waited for its regions.
            if (isLost)
                heard = time.GetTimestamp();
        }
    }

    /// <summary>Whether a call failed in Orleans and not in the grain. Its outcome is then unknown, and a retry may succeed.</summary>
    /// <remarks>
    /// <see cref="OrleansException"/> covers lost silos and connections, rejected messages, and the grain directory's errors while silos join or leave; the
    /// directory has no exception type of its own. A serializer or type error means that two versions do not understand each other, and during an upgrade the
    /// next silo may.
    /// </remarks>
    internal static bool IsTransport(Exception exception) => exception is TimeoutException or SerializerException or TypeLoadException or OrleansException;
}
