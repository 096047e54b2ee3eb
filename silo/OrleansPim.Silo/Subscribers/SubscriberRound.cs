using OrleansPim.Contracts.Errors;

namespace OrleansPim.Silo.Subscribers;

/// <summary>Asks one question about each of many subscribers, a few at a time, beside all traffic.</summary>
/// <param name="time">The clock of the patience.</param>
/// <remarks>Thread-safe. Whoever cannot be told of is answered for all the same: a report must not be shorter because of a fault.</remarks>
internal sealed class SubscriberRound(TimeProvider time)
{
    /// <summary>How everybody is looked at beside all traffic.</summary>
    public static readonly RoundPace Pace = new(Parallel: 16, Patience: TimeSpan.FromSeconds(10));

    /// <summary>Asks at <see cref="Pace"/>.</summary>
    /// <inheritdoc cref="AskAsync{T}(IReadOnlyList{string}, RoundPace, Func{string, CancellationToken, Task{T}}, Func{string, string, T}, CancellationToken)"/>
    public Task<T[]> AskAsync<T>(
        IReadOnlyList<string> ids, Func<string, CancellationToken, Task<T>> ask, Func<string, string, T> unknown, CancellationToken cancellationToken) =>
        AskAsync(ids, Pace, ask, unknown, cancellationToken);

    /// <summary>Asks.</summary>
    /// <param name="ids">About whom.</param>
    /// <param name="pace">How many at a time, and how long each may take.</param>
    /// <param name="ask">Gets the answer for one.</param>
    /// <param name="unknown">Makes an answer of an id and of why there is none.</param>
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

/// <summary>How a round goes over many subscribers.</summary>
/// <param name="Parallel">How many are looked at or treated at a time.</param>
/// <param name="Patience">How long one of them may take.</param>
internal sealed record RoundPace(int Parallel, TimeSpan Patience);
