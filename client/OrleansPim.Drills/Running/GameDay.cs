using OrleansPim.Drills.Catalog;
using OrleansPim.Drills.Reports;

namespace OrleansPim.Drills.Running;

/// <summary>Runs drills one after the other, each within its own time limit. It has a report for every drill at all times.</summary>
/// <param name="drills">The drills, in order.</param>
/// <param name="run">Runs one drill, and reports its steps. An exception means that it injected no fault.</param>
/// <param name="save">Stores <see cref="Reports"/> before each drill, so that a killed run leaves a complete list.</param>
/// <param name="time">The clock.</param>
internal sealed class GameDay(
    IReadOnlyList<DrillDefinition> drills,
    Func<DrillDefinition, Action<string>, CancellationToken, Task<DrillReport>> run,
    Action<IReadOnlyList<DrillReport>> save,
    TimeProvider time)
{
    /// <summary>How long a cancelled drill may take to remove its faults.</summary>
    /// <remarks>The command line exits three minutes after a signal, and needs the rest to stop the clusters that it started.</remarks>
    public static readonly TimeSpan HealingLimit = TimeSpan.FromSeconds(130);

    private const string Killed = "The run was killed or is still in progress.";

    private readonly DrillReport[] _reports = [.. drills.Select(drill => DrillReport.NotRun(drill, time.GetUtcNow(), Killed))];
    private int _next;
    private volatile string? _lastStep;

    /// <summary>One report for each drill.</summary>
    public IReadOnlyList<DrillReport> Reports => _reports;

    /// <summary>Why the last drill that threw an exception was not run.</summary>
    public Exception? Refusal { get; private set; }

    /// <summary>Runs the drills. It returns without an exception if it is cancelled, or if a drill throws or hangs.</summary>
    public async Task RunAsync(Action<string> say, CancellationToken cancellationToken)
    {
        while (_next < drills.Count && !cancellationToken.IsCancellationRequested)
        {
            var drill = drills[_next];
            _reports[_next] = Unfinished(drill, DrillEnding.Interrupted, $"This drill has no result. {Killed}");
            save(_reports);
            var (report, hasStopped) = await RunOneAsync(drill, say, cancellationToken).ConfigureAwait(false);
            _reports[_next++] = report;
            say($"{drill.Name}: {RunSummary.Verdict(report)}. {report.Reason}");
            if (!hasStopped)
                SkipRemaining($"{drill.Name} did not stop, and another drill could add a second failure.");
        }

        SkipRemaining("The run was interrupted.");
    }

    /// <summary>Lists every drill that has not had its turn as not run.</summary>
    public void SkipRemaining(string reason)
    {
        for (; _next < drills.Count; _next++)
            _reports[_next] = DrillReport.NotRun(drills[_next], time.GetUtcNow(), reason);
    }

    private async Task<(DrillReport Report, bool HasStopped)> RunOneAsync(DrillDefinition drill, Action<string> say, CancellationToken interruption)
    {
        var limit = DrillDuration.Limit(drill);
        using var timeout = new CancellationTokenSource(limit, time);
        using var abandon = new CancellationTokenSource(limit + HealingLimit, time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, interruption);
        using var registration = interruption.Register(() => abandon.CancelAfter(HealingLimit));
        var token = stop.Token;
        void Step(string text)
        {
            if (!token.IsCancellationRequested)
                _lastStep = text;
            say(text);
        }

        _lastStep = null;
        var running = TryRunAsync(drill, Step, token);
        await ((Task)running.WaitAsync(abandon.Token)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var hasStopped = running.IsCompleted;
        var report = hasStopped
            ? await running.ConfigureAwait(false)
            : Unfinished(drill, DrillEnding.Interrupted, "The drill did not stop when it was cancelled, so its faults may still be active.");
        if (timeout.IsCancellationRequested && report.Ending != DrillEnding.Finished)
        {
            var reason = $"The time limit of {limit.TotalMinutes:0} minutes was exceeded (last step: {_lastStep ?? "none"}). {report.Reason}";
            report = report with { Ending = report.Ending == DrillEnding.NotRun ? DrillEnding.NotRun : DrillEnding.TimedOut, Reason = reason };
        }

        return (report, hasStopped);
    }

    private async Task<DrillReport> TryRunAsync(DrillDefinition drill, Action<string> say, CancellationToken cancellationToken)
    {
        // Yields first, so that the time limit also applies to a drill that hangs before its first await.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        try
        {
            return await run(drill, say, cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return DrillReport.NotRun(drill, time.GetUtcNow(), "The drill was interrupted during its preparation.");
        }
        catch (Exception exception)
        {
            Refusal = exception;
            return DrillReport.NotRun(drill, time.GetUtcNow(), exception.Message);
        }
    }

    private DrillReport Unfinished(DrillDefinition drill, DrillEnding ending, string reason) => DrillReport.Unfinished(drill, time.GetUtcNow(), ending, reason);
}
