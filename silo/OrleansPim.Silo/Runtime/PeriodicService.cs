using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection.Extensions;
using OrleansPim.Replication.Errors;

namespace OrleansPim.Silo.Runtime;

/// <summary>Runs a job on its timer. Any failure is logged and counted, and the job runs again at the next tick.</summary>
/// <remarks>
/// Runs never overlap. A job that must end the process uses <see cref="NodeStop"/>. If even reporting a failure fails, as it may when the heap is full,
/// <see cref="ServiceWatch"/> ends the process.
/// </remarks>
internal sealed class PeriodicService<TJob>(TJob job, IMeterFactory meters, TimeProvider time, ILogger<TJob> logger) : BackgroundService
    where TJob : IPeriodicJob
{
    private readonly Counter<long> _failures =
        meters.Create(SiloMeter.Name).CreateCounter<long>("pim.background.failures", description: "Failed runs of periodic background tasks.");

    private Type? _lastUnexpected;

    /// <inheritdoc/>
    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken);
        await TryAsync(_ => job.StopAsync(), CancellationToken.None);
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        // The counter is published as 0 first, because Prometheus sees no increase in a series that begins at 1.
        Count(0, isExpected: false);
        using var timer = new PeriodicTimer(job.Period, time);
        if (job.RunsAtStart)
            await TryAsync(job.RunAsync, stoppingToken);
        while (await timer.WaitForNextTickAsync(stoppingToken))
            await TryAsync(job.RunAsync, stoppingToken);
    }

    private async Task TryAsync(Func<CancellationToken, Task> run, CancellationToken cancellationToken)
    {
        try
        {
            await run(cancellationToken);
            _lastUnexpected = null;
        }
        catch (Exception failure) when (failure is not OperationCanceledException || !cancellationToken.IsCancellationRequested)
        {
            var isExpected = job.IsExpected(failure);
            var isNews = !isExpected && _lastUnexpected != failure.GetType();
            _lastUnexpected = isExpected ? _lastUnexpected : failure.GetType();
            var log = LoggerMessage.Define<string, string>(
                isNews ? LogLevel.Error : LogLevel.Debug, job.FailureEvent, "The background task {Task} failed and will run again: {Reason}");
            log(logger, job.Name, failure.Message, isNews ? failure : null);
            Count(1, isExpected);
        }
    }

    private void Count(int failures, bool isExpected) =>
        _failures.Add(failures, new("task", job.Name), new("kind", isExpected ? "expected" : "unexpected"));
}

/// <summary>Work that a <see cref="PeriodicService{TJob}"/> repeats while the node runs.</summary>
internal interface IPeriodicJob
{
    const int DefaultFailureEvent = 5060;

    /// <summary>The job's name in the log, and its label in the metric of failures.</summary>
    string Name => GetType().Name;

    /// <summary>The time between the starts of two runs. A run that takes longer is followed by the next one at once.</summary>
    TimeSpan Period { get; }

    /// <summary>Whether the first run starts with the node, instead of one period later.</summary>
    bool RunsAtStart => false;

    /// <summary>The log event id of a failure. A job overrides it only to keep a released id.</summary>
    int FailureEvent => DefaultFailureEvent;

    /// <summary>Does the work once.</summary>
    Task RunAsync(CancellationToken cancellationToken);

    /// <summary>Called once when the node stops.</summary>
    Task StopAsync() => Task.CompletedTask;

    /// <summary>Whether a failure is a symptom of an outage that is reported elsewhere. Other failures are errors, logged once until a run succeeds.</summary>
    bool IsExpected(Exception failure) => failure is ReplicationException;
}

/// <summary>Registers periodic jobs.</summary>
internal static class PeriodicJobExtensions
{
    /// <summary>Adds a job as a singleton, unless it is registered already, and the service that runs it.</summary>
    public static IServiceCollection AddPeriodicJob<TJob>(this IServiceCollection services)
        where TJob : class, IPeriodicJob
    {
        services.TryAddSingleton<TJob>();
        return services.AddHostedService<PeriodicService<TJob>>();
    }
}
