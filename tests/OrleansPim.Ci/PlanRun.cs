using System.Diagnostics;
using OrleansPim.Ci.Jobs;
using OrleansPim.Ci.Planning;
using OrleansPim.Ci.Results;

namespace OrleansPim.Ci;

/// <summary>Runs the jobs of a plan. After a failure, the other jobs still run; none is retried.</summary>
/// <param name="logFolder">Where each job's log goes.</param>
/// <param name="output">Gets one line for each result.</param>
/// <param name="onResults">Gets the results of each job when it ends, from one thread at a time.</param>
internal sealed class PlanRun(string logFolder, TextWriter output, Action<IReadOnlyList<Result>> onResults)
{
    /// <summary>The most jobs of a stage at a time, whatever their weights. In a crowded run, a starved job would be recorded as one that waits.</summary>
    private const int MaximumJobs = 4;

    private readonly Lock _gate = new();
    private readonly List<Result> _results = [];
    private readonly List<(string Name, Cost Cost)> _stages = [];

    public IReadOnlyList<Result> Results => _results;

    /// <summary>The cost of each stage to the whole machine, so with that of the background jobs beside it.</summary>
    public IReadOnlyList<(string Name, Cost Cost)> Stages => _stages;

    public async Task RunAsync(Plan plan, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var background = RunJobsAsync(plan.Background, hasLowPriority: true, stop.Token);
        try
        {
            foreach (var stage in plan.Stages)
                await MeasureAsync(stage, () => RunJobsAsync(stage, hasLowPriority: false, stop.Token));
            await MeasureAsync(plan.Background, () => background);
        }
        finally
        {
            // No process may outlive a run that ends early.
            await stop.CancelAsync();
            await background.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await MeasureAsync(plan.Timed, () => RunJobsAsync(plan.Timed, hasLowPriority: false, cancellationToken));
    }

    private async Task MeasureAsync(Stage stage, Func<Task> run)
    {
        if (stage.Jobs.Count == 0)
            return;
        lock (_gate)
            output.WriteLine($"\n== {stage.Name}");
        var elapsed = Stopwatch.StartNew();
        var cpuBefore = CpuTime.OfMachine();
        await run();
        _stages.Add((stage.Name, new Cost(elapsed.Elapsed.TotalSeconds, CpuTime.OfMachine() - cpuBefore)));
    }

    private async Task RunJobsAsync(Stage stage, bool hasLowPriority, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var started = new List<(Job Job, Task Run)>();
        foreach (var job in stage.Jobs)
        {
            var running = started.FindAll(one => !one.Run.IsCompleted);
            while (running.Count >= MaximumJobs || running.Sum(one => one.Job.Weight) + job.Weight > stage.Width)
            {
                await Task.WhenAny(running.Select(one => one.Run));
                running.RemoveAll(one => one.Run.IsCompleted);
            }

            started.Add((job, RunOrStopAsync(job)));
        }

        await Task.WhenAll(started.Select(one => one.Run));

        // A failed test is a result. An exception is a fault of this program, and ends the other jobs.
        async Task RunOrStopAsync(Job job)
        {
            try
            {
                await RunJobAsync(job, hasLowPriority, stop.Token);
            }
            catch
            {
                await stop.CancelAsync();
                throw;
            }
        }
    }

    private async Task RunJobAsync(Job job, bool hasLowPriority, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        using var process = new JobProcess(job, LogPathOf(job));
        Report(job, await process.RunAsync(hasLowPriority, cancellationToken));
    }

    private string LogPathOf(Job job)
    {
        var words = job.Name.Split([' ', ':', ',', '(', ')'], StringSplitOptions.RemoveEmptyEntries);
        return Path.Combine(logFolder, string.Join('-', words) + ".log");
    }

    private void Report(Job job, IReadOnlyList<Result> results)
    {
        lock (_gate)
        {
            foreach (var result in results)
            {
                var outcome = result.HasPassed ? "passed" : "FAILED";
                output.WriteLine($"{outcome} {result.Cost.Elapsed,5:0} s {result.Cost.Cpu,5:0} CPU s  {result.Name}");
            }

            if (results.Any(result => !result.HasPassed))
                output.WriteLine($"See {LogPathOf(job)}");
            _results.AddRange(results);
            onResults(results);
        }
    }
}
