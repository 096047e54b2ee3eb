namespace OrleansPim.Client;

/// <summary>
/// Hedges one attempt at a call: if no response arrives in time, or a silo is lost, the same call is sent again in parallel, and the first response wins.
/// </summary>
/// <remarks>
/// A call to a hung silo, or one that was forwarded to a crashed silo, gets no response. It would wait for the Orleans timeout of 30 seconds, long after
/// another silo has taken over. The first call is not abandoned, because it may only be slow. Thread-safe.
/// </remarks>
/// <param name="patience">How long to wait for a response before the first hedged call.</param>
/// <param name="retryDelay">The delay after a hedged call that failed at once in transport. It doubles with each such failure.</param>
/// <param name="losses">Signals the loss of a silo.</param>
/// <param name="time">The clock.</param>
internal sealed class AttemptRace(TimeSpan patience, TimeSpan retryDelay, SiloLosses losses, TimeProvider time)
{
    /// <summary>
    /// The maximum number of outstanding hedged calls per attempt: enough to span the Orleans timeout of 30 seconds. With fewer, all of them could go to a hung
    /// silo before it is declared dead, and none to the silo that takes over.
    /// </summary>
    public const int MaximumExtras = 11;

    /// <summary>How many hedged calls follow at half the interval. A hung silo is declared dead soon, so a longer silence has another cause.</summary>
    public const int QuickExtras = 4;

    /// <summary>
    /// The maximum number of outstanding hedged calls in a process. It suffices for several hundred calls that one silo has lost; under general overload, more
    /// would make the overload worse.
    /// </summary>
    public const int MaximumExtrasInAll = 2_048;

    /// <summary>
    /// The time after which the next transport failure ends the attempt; equal to the Orleans timeout. Without this limit, an attempt whose calls all fail
    /// slowly would never end, because another call would always be outstanding.
    /// </summary>
    public static readonly TimeSpan LongestRace = TimeSpan.FromSeconds(30);

    /// <summary>Beyond this many outstanding hedged calls, only the loss of a silo adds one to a long call. Each may read a whole history.</summary>
    public const int MaximumLongExtras = 3;

    private int _extras;

    /// <summary>Whether a healthy silo may need long for a call. The first hedged call then waits for the loss of a silo.</summary>
    public bool IsForLongCalls { get; init; }

    private TimeSpan FirstWait => IsForLongCalls ? Timeout.InfiniteTimeSpan : patience;

    private int TimedExtras => IsForLongCalls ? MaximumLongExtras : MaximumExtras;

    /// <summary>Makes the call.</summary>
    /// <param name="state">Handed to <paramref name="call"/>.</param>
    /// <param name="call">The call; must be safe to make several times at once.</param>
    /// <param name="isChange">Whether a call without a response may still change data.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>
    /// The first response, which may be a refusal by the grain. A transport failure is ignored while another call is outstanding, up to
    /// <see cref="LongestRace"/>.
    /// </returns>
    /// <exception cref="UnknownOutcomeException">The grain refused one call, but another call may have taken effect.</exception>
    public async Task<TResult> RunAsync<TState, TResult>(
        TState state, Func<TState, CancellationToken, Task<TResult>> call, bool isChange, CancellationToken cancellationToken)
    {
        var (loss, start) = (losses.Next, time.GetTimestamp());
        var first = call(state, cancellationToken);
        if (first.IsCompleted || !await IsSilentAsync(first, FirstWait, loss).ConfigureAwait(false))
            return await first.ConfigureAwait(false);

        var running = new List<Task<TResult>>(1 + MaximumExtras) { first };
        var (done, isAlone) = await FirstAnswerAsync(running, start, state, call, cancellationToken).ConfigureAwait(false);
        running.ForEach(Observe);
        if (isChange && !isAlone && done.Exception?.GetBaseException() is UnavailableException or ConflictException)
            throw new UnknownOutcomeException("One parallel attempt was refused, and the outcome of another is unknown.", done.Exception!.GetBaseException());
        return await done.ConfigureAwait(false);
    }

    private async Task<(Task<TResult> Answer, bool IsAlone)> FirstAnswerAsync<TState, TResult>(
        List<Task<TResult>> running, long start, TState state, Func<TState, CancellationToken, Task<TResult>> call, CancellationToken cancellationToken)
    {
        var isAlone = true;
        var delay = retryDelay;
        while (true)
        {
            var loss = losses.Next;
            if (running.Count <= MaximumExtras && TryEnter())
            {
                running.Add(JoinAsync(state, call, cancellationToken));
                isAlone = false;
            }

            var limit = running.Count <= 1 + QuickExtras ? patience / 2 : patience;
            while (true)
            {
                var next = Task.WhenAny(running);
                var mayHedge = running.Count <= MaximumExtras;
                var wait = running.Count <= TimedExtras ? limit : Timeout.InfiniteTimeSpan;
                if (mayHedge && await IsSilentAsync(next, wait, loss).ConfigureAwait(false))
                    break;
                var done = await next.ConfigureAwait(false);
                if (running.Count == 1 || IsAnswer(done) || time.GetElapsedTime(start) >= LongestRace)
                    return (done, isAlone);
                running.Remove(done);
                Observe(done);

                // Backs off, because calls to a crashed silo fail at once until another silo has taken over.
                limit = delay < limit ? delay : limit;
                delay = delay * 2 < CallPolicy.LongestDelay ? delay * 2 : CallPolicy.LongestDelay;
            }
        }
    }

    private async Task<bool> IsSilentAsync(Task task, TimeSpan limit, CancellationToken loss)
    {
        try
        {
            await task.WaitAsync(limit, time, loss).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is TimeoutException or OperationCanceledException && !task.IsCompleted)
        {
            return true;
        }
        catch (Exception) when (task.IsCompleted)
        {
            // The caller sees the exception when it awaits the task.
        }

        return false;
    }

    private bool TryEnter()
    {
        if (Interlocked.Increment(ref _extras) <= MaximumExtrasInAll)
            return true;
        Interlocked.Decrement(ref _extras);
        return false;
    }

    private async Task<TResult> JoinAsync<TState, TResult>(
        TState state, Func<TState, CancellationToken, Task<TResult>> call, CancellationToken cancellationToken)
    {
        try
        {
            return await call(state, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            Interlocked.Decrement(ref _extras);
        }
    }

    private static bool IsAnswer(Task call) => !call.IsFaulted || call.Exception.GetBaseException() is PimException;

    /// <summary>Observes and discards a later failure of an abandoned call.</summary>
    internal static void Observe(Task task) => task.ContinueWith(
        static loser => _ = loser.Exception, CancellationToken.None, TaskContinuationOptions.OnlyOnFaulted | TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
}

/// <summary>Gives a change one consistent result, even if it is sent again while the outcome of earlier attempts is unknown.</summary>
/// <remarks>
/// A refusal is returned only if no other attempt can commit later: either there is no other attempt, or the ledger has recorded the refusal. Otherwise a
/// paused silo could resume, run a deletion that was reported as refused, and remove an item that another phone has since created. Thread-safe.
/// </remarks>
internal sealed class RepeatableChange(ISubscriberGrain grain, ChangeRequest request, SharePass? pass = null)
{
    // Set to int.MinValue when the only attempt is refused, so that later attempts return that refusal without being sent.
    private int _attempts;
    private ChangeResult? _refused;

    /// <summary>Makes one attempt.</summary>
    public async Task<ChangeResult> AttemptAsync(CancellationToken cancellationToken)
    {
        var attempt = Interlocked.Increment(ref _attempts);
        if (attempt < 0)
            return _refused!;
        if (attempt == 1 && !request.IsRepeated)
        {
            var result = await SendAsync(request, cancellationToken).ConfigureAwait(false);
            if (result.IsCommitted)
                return result;
            _refused = result;
            if (Interlocked.CompareExchange(ref _attempts, int.MinValue, 1) == 1)
                return result;
        }

        return await SendAsync(request with { IsRepeated = true }, cancellationToken).ConfigureAwait(false);
    }

    private Task<ChangeResult> SendAsync(ChangeRequest attempt, CancellationToken cancellationToken) =>
        pass is null ? grain.ChangeAsync(attempt, cancellationToken) : grain.ChangeSharedAsync(pass, attempt, cancellationToken);
}
