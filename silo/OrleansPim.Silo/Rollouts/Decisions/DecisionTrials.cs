using Microsoft.Extensions.Options;
using Orleans.Serialization;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Limits;
using OrleansPim.Grains.Hosting;
using OrleansPim.Grains.Subscribers;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Silo.Rollouts.Judging;

namespace OrleansPim.Silo.Rollouts.Decisions;

/// <summary>Runs the <see cref="DecisionTrial"/>s of one silo, within limits that protect its subscribers. Thread-safe.</summary>
internal sealed partial class DecisionTrials(
    LedgerSettings ledgers, Serializer serializer, IOptions<PimGrainsOptions> options, IServiceProvider silo, ILogger<DecisionTrials> logger) : IDisposable
{
    private const int MaximumRunning = 4;
    private const long BytesPerSecond = 4 * 1024 * 1024;

    /// <summary>Includes the wait for a turn. It is below the timeout of a grain call.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    private readonly SemaphoreSlim _turns = new(MaximumRunning);
    private readonly Lock _gate = new();
    private readonly LeakyBucket _read = new(BytesPerSecond, TimeSpan.FromSeconds(1));

    /// <summary>Whether another comparison may begin.</summary>
    public bool HasBudget
    {
        get
        {
            lock (_gate)
                return _read.LevelAt(ledgers.Time.GetMonotonicTime()) < ReadComparison.MaximumLength;
        }
    }

    /// <returns>The values of the trial; <see langword="null"/> if it is too expensive or has failed.</returns>
    public async Task<Dictionary<string, string>?> RunAsync(TrialCall call, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(Timeout, ledgers.Time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            var head = LedgerHead.Read(new LedgerId(call.Subscriber), call.Head);

            // The further rounds confirm a difference, so the budget must not end them.
            var isAffordable = call.Round > 0 || HasBudget;
            if (head.LoadLength > ReadComparison.MaximumLength || !isAffordable)
                return null;
            await _turns.WaitAsync(stop.Token);
            return await RunInTurnAsync(call, head, stop.Token);
        }
        catch (Exception exception) when (exception is ReplicationException or PimException or SerializerException or OperationCanceledException)
        {
            LogFailed(call.Method, exception.GetType().Name);
            return null;
        }
#pragma warning disable CA1031 // A trial runs any grain code, and its failure must not end the comparison of other calls.
        catch (Exception exception)
#pragma warning restore CA1031
        {
            // The message may quote a subscriber's data.
            LogThrown(call.Method, exception.GetType().Name, exception.StackTrace);
            return null;
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _turns.Dispose();

    private async Task<Dictionary<string, string>?> RunInTurnAsync(TrialCall call, LedgerHead head, CancellationToken cancellationToken)
    {
        var blobs = new TrialBlobs(ledgers);
        try
        {
            var arguments = serializer.Deserialize<object?[]>(call.Arguments)!;
            var trial = new DecisionTrial(call, ledgers, blobs, SiloServices.Of(silo), options);

            // Grain code needs a scheduler that runs one continuation at a time.
            var scheduler = new TaskFactory(new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler);
            return await scheduler.StartNew(() => trial.RunAsync(head, arguments, cancellationToken), cancellationToken).Unwrap();
        }
        finally
        {
            _turns.Release();
            lock (_gate)
                _read.Add(blobs.BytesRead, ledgers.Time.GetMonotonicTime());
        }
    }

    [LoggerMessage(5460, LogLevel.Debug, "The trial of a call of {Method} has no result: {Failure}.")]
    private partial void LogFailed(string method, string failure);

    [LoggerMessage(5461, LogLevel.Warning, "The trial of a call of {Method} threw {Failure}, so the rollout does not compare that call. {Stack}")]
    private partial void LogThrown(string method, string failure, string? stack);
}
