using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register.Leading;

namespace OrleansPim.Replication.Register.Acquiring;

/// <summary>Reads all replicas of one register in parallel.</summary>
internal static class RegisterReads
{
    /// <summary>Starts the reads.</summary>
    /// <param name="context">The register.</param>
    /// <param name="decides">A pure function that returns whether the responses so far suffice.</param>
    /// <param name="leadership">The reader's leadership, which gets every response, however late (rule B5); <see langword="null"/> if it has none.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    public static AnswerCollector Start(
        RegisterContext context, Func<ReplicaAnswer[], bool> decides, Leadership? leadership, CancellationToken cancellationToken)
    {
        var regions = context.Regions;
        return new AnswerCollector(regions.Regions.Count, ReadAsync, decides);

        async Task<ReplicaAnswer> ReadAsync(int index)
        {
            var answer = await ReplicaReader.ReadAsync(regions.Regions[index], context.Name, regions.ConfigurationId, context.Clock, cancellationToken);
            leadership?.Heed(answer);
            return context.IsSupersededBy(answer) ? throw new VotersChangedException() : answer;
        }
    }

    /// <summary>
    /// Waits until the responses suffice, and then for a bounded time for the others (rule V2d): the first quorum may consist of a rolled-back store and a
    /// lagging one. A region that is known to be slow is not awaited.
    /// </summary>
    /// <param name="context">The register.</param>
    /// <param name="collector">The requests.</param>
    /// <param name="promptness">Selects a region's latency history for this kind of request; <see langword="null"/> for a region not to await.</param>
    /// <param name="cancellationToken">Stops the wait for the remaining responses.</param>
    public static async Task<ReplicaAnswer[]> WaitForAllAsync(
        RegisterContext context, AnswerCollector collector, Func<Region, Promptness?> promptness, CancellationToken cancellationToken)
    {
        var answers = await collector.WaitAsync();
        var regions = context.Regions.Regions;
        var late = Enumerable.Range(0, answers.Length)
            .Where(index => answers[index].Kind == AnswerKind.Pending && promptness(regions[index]) is { IsLate: false }).ToList();
        if (late.Count == 0)
            return answers;
        await context.Clock.TryWaitAsync(Task.WhenAll(late.Select(collector.AnswerOf)), context.Clock.Patience, cancellationToken);
        answers = collector.Snapshot();
        foreach (var index in late)
            promptness(regions[index])!.Learn(answers[index].Kind == AnswerKind.Pending);
        return answers;
    }

    /// <summary>Builds an error message with the required quorum and each region's response.</summary>
    public static string Describe(RegisterContext context, ReplicaAnswer[] answers)
    {
        var descriptions = answers.Select((answer, index) => answer.Kind == AnswerKind.Record
            ? $"{context.Regions.Regions[index].Name} is good"
            : $"{context.Regions.Regions[index].Name} {answer.Failure.TrimEnd('.')}");
        var quorum = context.Regions.Quorum;
        return $"Register {context.Name} needs {quorum.Size} good replicas of {quorum.Replicas}: {string.Join("; ", descriptions)}.";
    }
}

/// <summary>Sends a request to all replicas in parallel, and signals as soon as the responses suffice.</summary>
/// <remarks>Thread-safe. Later responses are still collected, so that the lanes can use them.</remarks>
internal sealed class AnswerCollector
{
    private readonly Lock _gate = new();
    private readonly Func<ReplicaAnswer[], bool> _decides;
    private readonly ReplicaAnswer[] _answers;
    private readonly Task<ReplicaAnswer>[] _tasks;
    private readonly TaskCompletionSource _decided = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Starts the requests.</summary>
    /// <param name="count">The number of replicas.</param>
    /// <param name="ask">Sends the request to one replica.</param>
    /// <param name="decides">A pure function that returns whether the responses so far suffice. It is called under a lock.</param>
    public AnswerCollector(int count, Func<int, Task<ReplicaAnswer>> ask, Func<ReplicaAnswer[], bool> decides)
    {
        _decides = decides;
        _answers = new ReplicaAnswer[count];
        Array.Fill(_answers, ReplicaAnswer.Pending);
        _tasks = new Task<ReplicaAnswer>[count];
        for (var index = 0; index < count; index++)
            _tasks[index] = CollectAsync(index, ask);
    }

    /// <summary>Waits until the responses suffice.</summary>
    /// <returns>The responses at that moment, one for each replica.</returns>
    /// <exception cref="OperationCanceledException">The caller canceled the wait.</exception>
    public async Task<ReplicaAnswer[]> WaitAsync()
    {
        await _decided.Task;
        return Snapshot();
    }

    /// <summary>The responses so far, one for each replica.</summary>
    public ReplicaAnswer[] Snapshot()
    {
        lock (_gate)
            return [.. _answers];
    }

    /// <summary>The response of one replica, which may still be pending. The task never faults.</summary>
    public Task<ReplicaAnswer> AnswerOf(int index) => _tasks[index];

    private async Task<ReplicaAnswer> CollectAsync(int index, Func<int, Task<ReplicaAnswer>> ask)
    {
        try
        {
            var answer = await ask(index);
            bool decided;
            lock (_gate)
            {
                _answers[index] = answer;
                decided = _decides(_answers);
            }

            if (decided)
                _decided.TrySetResult();
            return answer;
        }
        catch (Exception exception)
        {
            // WaitAsync throws the exception. If the responses have already sufficed, it no longer affects any caller.
            _decided.TrySetException(exception);
            return ReplicaAnswer.Unavailable(exception.Message);
        }
    }
}
