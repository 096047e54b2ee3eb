using System.Diagnostics;
using OrleansPim.Ci.Results;

namespace OrleansPim.Ci.Jobs;

/// <summary>Runs the process of one job: measures it, writes its log, ends it if it hangs or the run is cancelled, and ends what it leaves running.</summary>
internal sealed class JobProcess(Job job, string logPath) : IDisposable
{
    private const int QuotedLines = 15;

    private static readonly TimeSpan SampleInterval = TimeSpan.FromSeconds(1);

    /// <summary>How long the output may stay open after the exit. A daemon that the job started may keep it open for ever.</summary>
    private static readonly TimeSpan OutputTimeout = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly Process _process = new();
    private readonly StreamWriter _log = new(logPath) { AutoFlush = true };
    private readonly Queue<string> _lastLines = [];
    private readonly Stopwatch _elapsed = new();
    private readonly Stopwatch _silence = new();
    private double _cpu;
    private bool _isFinished;

    /// <summary>Runs the job to its end.</summary>
    /// <param name="hasLowPriority">Whether it gets only the processor time that other jobs leave.</param>
    /// <param name="cancellationToken">Ends the process.</param>
    public async Task<IReadOnlyList<Result>> RunAsync(bool hasLowPriority, CancellationToken cancellationToken)
    {
        Start(hasLowPriority);
        var output = Task.WhenAll(ReadAsync(_process.StandardOutput, cancellationToken), ReadAsync(_process.StandardError, cancellationToken));
        string? problem;
        try
        {
            problem = await WatchAsync(cancellationToken);
        }
        finally
        {
            await EndAllAsync();
        }

        _elapsed.Stop();
        await await Task.WhenAny(output, Task.Delay(OutputTimeout, cancellationToken));
        lock (_gate)
        {
            _isFinished = true;
            var cost = new Cost(_elapsed.Elapsed.TotalSeconds, _cpu);
            if (problem is null)
                return job.Finish(new JobEnd(cost, Problem: null));
            return job.Finish(new JobEnd(cost, $"{problem}. {logPath} ends with:\n{string.Join('\n', _lastLines)}"));
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isFinished = true;
            _log.Dispose();
        }

        _process.Dispose();
    }

    private void Start(bool hasLowPriority)
    {
        // Without a limit, timeout only creates a process group. A new session would also do that, but could cancel the effect of nice.
        var niceness = hasLowPriority ? "19" : "0";
        _process.StartInfo = new ProcessStartInfo("timeout", ["0", "nice", "-n", niceness, .. job.Command])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var (name, value) in job.Variables)
            _process.StartInfo.Environment[name] = value;

        _log.WriteLine($"$ {string.Join(' ', job.Command)}");
        _elapsed.Start();
        _silence.Start();
        _process.Start();
        _process.StandardInput.Close();
    }

    /// <returns>What is wrong with the end of the process; <see langword="null"/> if it exited with 0.</returns>
    private async Task<string?> WatchAsync(CancellationToken cancellationToken)
    {
        var exit = _process.WaitForExitAsync(cancellationToken);
        while (await Task.WhenAny(exit, Task.Delay(SampleInterval, CancellationToken.None)) != exit)
        {
            lock (_gate)
            {
                Measure();
                if (_silence.Elapsed > job.MaximumSilence)
                    return $"printed nothing for {job.MaximumSilence.TotalMinutes:0} minutes, and was ended";
            }
        }

        await exit;
        return _process.ExitCode == 0 ? null : $"ended with exit code {_process.ExitCode}";
    }

    // The nodes of a test process that has crashed are no longer its descendants, but they are still in its process group.
    private async Task EndAllAsync()
    {
        _process.Kill(entireProcessTree: true);
        var start = new ProcessStartInfo("kill", ["-KILL", "--", $"-{_process.Id}"]) { RedirectStandardOutput = true, RedirectStandardError = true };
        using var kill = Process.Start(start)!;
        await kill.WaitForExitAsync(CancellationToken.None);
    }

    private async Task ReadAsync(StreamReader output, CancellationToken cancellationToken)
    {
        while (await output.ReadLineAsync(cancellationToken) is { } line)
        {
            lock (_gate)
            {
                if (_isFinished)
                    return;
                _silence.Restart();
                if (job.Read(line, Measure) is { } text)
                    Log(text);
            }
        }
    }

    private void Log(string text)
    {
        _log.WriteLine(text);
        _lastLines.Enqueue(text);
        if (_lastLines.Count > QuotedLines)
            _lastLines.Dequeue();
    }

    // The time of a process is gone once it has ended, so the last sample stands for it.
    private Cost Measure()
    {
        _cpu = Math.Max(_cpu, CpuTime.OfTree(_process.Id));
        return new Cost(_elapsed.Elapsed.TotalSeconds, _cpu);
    }
}
