using OrleansPim.Contracts.Errors;

namespace OrleansPim.Silo.Subscribers;

/// <summary>Runs one call for each of many subscribers, with bounded concurrency and a timeout per call.</summary>
/// <param name="time">The clock for the timeouts.</param>
/// <remarks>Thread-safe. A failed call still yields a result, so that a fault cannot drop a subscriber from a report.</remarks>
internal sealed class SubscriberRound(TimeProvider time)
{
    /// <summary>The default limits, for scans that run alongside normal traffic.</summary>
    public static readonly RoundPace Pace = new(Parallel: 16, Patience: TimeSpan.FromSeconds(10));

    /// <summary>Runs the calls with the default <see cref="Pace"/>.</summary>
    /// <inheritdoc cref="AskAsync{T}(IReadOnlyList{string}, RoundPace, Func{string, CancellationToken, Task{T}}, Func{string, string, T}, CancellationToken)"/>
    public Task<T[]> AskAsync<T>(
        IReadOnlyList<string> ids, Func<string, CancellationToken, Task<T>> ask, Func<string, string, T> unknown, CancellationToken cancellationToken) =>
        AskAsync(ids, Pace, ask, unknown, cancellationToken);

    /// <summary>Runs the call for each subscriber.</summary>
    /// <param name="ids">The subscriber ids.</param>
    /// <param name="pace">The concurrency and the timeout.</param>
    /// <param name="ask">The call for one subscriber.</param>
    /// <param name="unknown">Builds the result of a failed call from the id and the error message.</param>
    /// <param name="cancellationToken">Stops it.</param>
    /// <returns>One answer for each id, in order.</returns>
    public async Task<T[]> AskAsync<T>(
        IReadOnlyList<string> ids, RoundPace pace, Func<string, CancellationToken, Task<T>> ask, Func<string, string, T> unknown, CancellationToken cancellationToken)
    {
        var answers = new T[ids.Count];
        var options = new ParallelOptions { MaxDegreeOfParallelism = pace.Parallel, CancellationToken = cancellationToken };
        await Parallel.ForAsync(0, answers.Length, options, async (index, stop) => answers[index] = await AskOneAsync(ids[index], pace.Patience, ask, unknown, stop));
        return answers;
    }

    private async Task<T> AskOneAsync<T>(
        string id, TimeSpan limit, Func<string, CancellationToken, Task<T>> ask, Func<string, string, T> unknown, CancellationToken cancellationToken)
    {
        using var patience = new CancellationTokenSource(limit, time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(patience.Token, cancellationToken);
        try
        {
            return await ask(id, stop.Token).WaitAsync(stop.Token);
        }
        catch (PimException exception)
        {
            return unknown(id, exception.Message);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return unknown(id, $"The subscriber did not answer within {limit.TotalSeconds:0} s.");
        }
    }
}

/// <summary>The limits for a round of calls over many subscribers.</summary>
/// <param name="Parallel">The maximum number of concurrent calls.</param>
/// <param name="Patience">The timeout for one call.</param>
internal sealed record RoundPace(int Parallel, TimeSpan Patience);
