using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Pacing;

/// <summary>The retry policy of a restore, a repair or a pruning: requests go to a store as fast as it takes them, and wait while it is busy.</summary>
/// <remarks>
/// <para>Reads and writes have a <see cref="RequestWindow"/> each, because providers limit them separately. The store is given up only in these cases:</para>
/// <para>1. It has never responded, which points to a wrong address.</para>
/// <para>2. For <see cref="Outage"/>, all reads or all writes have failed, and the store has not said that it is busy.</para>
/// <para>
/// 3. The job can do without it, and all reads or all writes have failed for <see cref="Stall"/>, or it has not responded at all for <see cref="Silence"/>.
/// </para>
/// <para>In cases 2 and 3, requests fail at once. One is still sent now and then, and its success ends that state. Thread-safe.</para>
/// </remarks>
/// <param name="name">The store's name, as it begins a sentence.</param>
/// <param name="time">The clock.</param>
/// <param name="ids">The source of the jitter, which a simulation can replay.</param>
/// <param name="refuse">Creates the exception for a request that is not sent, from a message.</param>
internal sealed class StorePace(string name, TimeProvider time, IIdSource ids, Func<string, Exception> refuse)
{
    public static readonly TimeSpan Silence = TimeSpan.FromSeconds(10);
    public static readonly TimeSpan Stall = TimeSpan.FromMinutes(2);
    public static readonly TimeSpan Outage = TimeSpan.FromMinutes(5);

    /// <summary>How long a request is repeated in case 1.</summary>
    public static readonly TimeSpan FirstContact = TimeSpan.FromSeconds(2);

    private const int Doublings = 9;
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan LongestRetryAfter = TimeSpan.FromSeconds(30);

    /// <summary>A failed request keeps its place in the window for this much of its pause. That lowers the request rate even at the smallest window.</summary>
    private static readonly TimeSpan HeldPause = TimeSpan.FromMilliseconds(250);

    private readonly Lock _gate = new();
    private readonly RequestOutcomes _reads = new("reads", time);
    private readonly RequestOutcomes _writes = new("writes", time);
    private readonly FailureRun _failures = new(time);
    private bool _hasAnswered;
    private bool _hasWorked;
    private long? _troubledAt;
    private string? _misconfiguration;

    /// <summary>Returns whether the job can continue without this store. It may ask other instances for <see cref="IsReliable"/>.</summary>
    public Func<bool> IsDispensable { get; init; } = static () => false;

    /// <summary>Whether the store has worked for the last <see cref="Stall"/>. After a shared outage, the other stores thus get that long to recover.</summary>
    public bool IsReliable
    {
        get
        {
            lock (_gate)
                return _troubledAt is not { } at || time.GetElapsedTime(at) >= Stall;
        }
    }

    /// <summary>Sends a request until it succeeds, or fails in a way that waiting does not cure. The last failure is thrown.</summary>
    /// <param name="isWrite">Whether the request changes the store.</param>
    /// <param name="attempt">Sends the request once, with a timeout of its own. The wait for its turn has no limit.</param>
    /// <param name="classify">Returns the meaning of an exception; <see langword="null"/> if it is to be thrown at once.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    public Task<T> SendAsync<T>(bool isWrite, Func<Task<T>> attempt, Func<Exception, StoreFailure?> classify, CancellationToken cancellationToken)
    {
        var (outcomes, failures, failedAt, restOfPause) = (isWrite ? _writes : _reads, 0, default(long?), default(TimeSpan?));
        return Retry.RunAsync(SendInTurnAsync, (_, _) => restOfPause, time, cancellationToken).AsTask();

        // The pause is chosen here, because its first part is spent in the window.
        async ValueTask<T> SendInTurnAsync()
        {
            restOfPause = null;
            var isTrial = Admit(outcomes, mayTry: true);
            var ticket = await outcomes.Window.EnterAsync(cancellationToken);
            var (sentAt, isSent) = (time.GetTimestamp(), false);
            try
            {
                if (!isTrial)
                    Admit(outcomes, mayTry: false);
                isSent = true;
                var result = await attempt();
                Succeed(outcomes, ticket);
                return result;
            }
            catch (Exception exception) when (isSent && classify(exception) is { } failure)
            {
                failedAt = failure.IsOverload ? null : failedAt ?? sentAt;
                if (!Fail(outcomes, ticket, failure, sentAt) || IsHopeless(failure, failures, time.GetElapsedTime(failedAt ?? time.GetTimestamp())))
                    throw;
                var pause = PauseAfter(failures++, failure.RetryAfter);
                await Task.Delay(pause < HeldPause ? pause : HeldPause, time, cancellationToken);
                restOfPause = pause > HeldPause ? pause - HeldPause : TimeSpan.Zero;
                throw;
            }
            finally
            {
                outcomes.Window.Leave();
            }
        }
    }

    /// <summary>A random pause, below a limit that doubles with each failure up to 5 s, after the pause that the store asked for.</summary>
    public TimeSpan PauseAfter(int failures, TimeSpan? retryAfter) => (FirstPause * (1 << Math.Min(failures, Doublings)) * ids.NextFraction())
        + (retryAfter > LongestRetryAfter ? LongestRetryAfter : retryAfter ?? TimeSpan.Zero);

    /// <summary>Describes the failures since the last call, for the progress output; <see langword="null"/> if there were none.</summary>
    public string? TakeReport()
    {
        var isDispensable = IsDispensable();
        lock (_gate)
        {
            var (reads, writes, misconfiguration) = (_reads.TakeReport(), _writes.TakeReport(), _misconfiguration);
            _misconfiguration = null;
            if (misconfiguration is not null)
                return $"{name} refuses requests. {misconfiguration}";
            if ((writes ?? reads) is null)
                return null;
            var outcomes = writes is null ? _reads : _writes;
            return IsGivenUp(outcomes, isDispensable)
                ? $"{name} fails every request{(isDispensable ? ", so the command continues with the other regions" : null)}. {outcomes.Cause}"
                : $"{name} is busy: {string.Join("; ", new[] { reads, writes }.OfType<string>())}. The command continues. {outcomes.Cause}";
        }
    }

    // Throws if the store is given up, except for an occasional trial request. Returns whether this request is that trial.
    private bool Admit(RequestOutcomes outcomes, bool mayTry)
    {
        lock (_gate)
        {
            if (FailingFor(outcomes) < Silence)
                return false;
        }

        var isDispensable = IsDispensable();
        lock (_gate)
        {
            if (!IsGivenUp(outcomes, isDispensable))
                return false;
            if (!mayTry || time.GetElapsedTime(outcomes.TriedAt) < Silence)
                throw refuse(FormattableString.Invariant($"{name} has failed every request for {FailingFor(outcomes).TotalSeconds:0} s. {outcomes.Cause}"));
            outcomes.TriedAt = time.GetTimestamp();
            return true;
        }
    }

    private void Succeed(RequestOutcomes outcomes, int ticket)
    {
        outcomes.Window.Count(ticket, isRefused: false);
        lock (_gate)
        {
            outcomes.Succeed();
            _failures.End();
            (_hasAnswered, _hasWorked) = (true, true);
        }
    }

    // Returns whether waiting may help.
    private bool Fail(RequestOutcomes outcomes, int ticket, StoreFailure failure, long sentAt)
    {
        if (failure.Answer is StoreAnswer.Misconfigured or StoreAnswer.Unusable)
        {
            // A store that has not worked yet may be about to be created.
            lock (_gate)
            {
                if (failure.Answer == StoreAnswer.Misconfigured && _hasWorked)
                    (_misconfiguration, _troubledAt) = (failure.Message, time.GetTimestamp());
            }

            return false;
        }

        outcomes.Window.Count(ticket, isRefused: true);
        lock (_gate)
        {
            outcomes.Fail(failure, sentAt);
            _failures.Extend(failure, sentAt);
            _hasAnswered |= failure.IsOverload;
            if (FailingFor(outcomes) >= Silence)
                _troubledAt = time.GetTimestamp();
            return true;
        }
    }

    // Case 1, or one request that keeps failing while the store takes others. Timeouts end a request only where another store can serve it.
    private bool IsHopeless(StoreFailure failure, int failures, TimeSpan failing)
    {
        lock (_gate)
        {
            if (!_hasAnswered)
                return failures > 0 && failing >= FirstContact;
        }

        return failures >= Doublings && failing >= Stall
            && (IsDispensable() || (failure.Answer is StoreAnswer.Failed or StoreAnswer.Locked && failing >= Outage));
    }

    private TimeSpan FailingFor(RequestOutcomes outcomes) => outcomes.Failures.Length > _failures.Length ? outcomes.Failures.Length : _failures.Length;

    private bool IsGivenUp(RequestOutcomes outcomes, bool isDispensable) => outcomes.Failures.Unanswered >= Outage || _failures.Unanswered >= Outage
        || (isDispensable && (FailingFor(outcomes) >= Stall || _failures.Unanswered >= Silence));
}
