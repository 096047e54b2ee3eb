using System.ComponentModel;
using System.Diagnostics;

namespace OrleansPim.Cli.Processes;

/// <summary>One process that <c>pim</c> started, with a log file of its own.</summary>
internal sealed class ChildProcess : IAsyncDisposable
{
    /// <summary>How long a process may take to drain and exit: slightly longer than a node's own shutdown timeout.</summary>
    public static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(30);

    private readonly Process _process;

    private ChildProcess(string name, string log, Process process)
    {
        Name = name;
        Log = log;
        _process = process;
    }

    /// <summary>The name, such as <c>silo-1</c>.</summary>
    public string Name { get; }

    /// <summary>The path of the log file.</summary>
    public string Log { get; }

    /// <summary>Its process id.</summary>
    public int Id => _process.Id;

    /// <summary>Its exit code; <see langword="null"/> while it runs.</summary>
    public int? ExitCode => _process.HasExited ? _process.ExitCode : null;

    /// <summary>Starts a process.</summary>
    /// <param name="name">The name for messages.</param>
    /// <param name="command">The program and its arguments.</param>
    /// <param name="settings">Environment variables that are added to those of this process, or override them.</param>
    /// <param name="log">The log file, to which the output is appended.</param>
    /// <exception cref="CliException">The process cannot be started.</exception>
    public static ChildProcess Start(string name, IReadOnlyList<string> command, IEnumerable<(string Name, string Value)> settings, string log)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(log)!);

        // The shell opens the log and then execs the program, so logging continues after pim has exited. A separate session shields the process from Ctrl+C in
        // pim's terminal, which would stop the regions before the silos have drained.
        var start = new ProcessStartInfo("/bin/sh", ["-c", "exec $(command -v setsid) \"$@\" >>\"$0\" 2>&1", log, .. command]);
        foreach (var (variable, value) in settings)
            start.Environment[variable] = value;
        try
        {
            return new ChildProcess(name, log, Process.Start(start)!);
        }
        catch (Win32Exception exception)
        {
            throw new CliException(Cli.ExitCode.Failed, $"Cannot start {name}: {exception.Message}");
        }
    }

    /// <summary>Waits until the process exits.</summary>
    /// <returns>The exit code.</returns>
    public async Task<int> WaitAsync(CancellationToken cancellationToken)
    {
        await _process.WaitForExitAsync(cancellationToken).ConfigureAwait(false);
        return _process.ExitCode;
    }

    /// <summary>Asks the process to drain and exit, and kills it if it does not exit in time.</summary>
    /// <returns>Whether it exited without being killed.</returns>
    public async Task<bool> StopAsync(TimeProvider time)
    {
        if (_process.HasExited)
            return true;
        using var limit = new CancellationTokenSource(StopLimit, time);
        try
        {
            await SignalAsync("TERM", limit.Token).ConfigureAwait(false);

            // A process that was suspended with SIGSTOP handles SIGTERM only after it resumes.
            await SignalAsync("CONT", limit.Token).ConfigureAwait(false);
            await _process.WaitForExitAsync(limit.Token).ConfigureAwait(false);
            return true;
        }
        catch (OperationCanceledException)
        {
            _process.Kill();
            await _process.WaitForExitAsync(CancellationToken.None).ConfigureAwait(false);
            return false;
        }
    }

    /// <summary>Sends it a signal, such as <c>STOP</c>; does nothing if it has ended.</summary>
    public async Task SignalAsync(string signal, CancellationToken cancellationToken)
    {
        using var kill = Process.Start(new ProcessStartInfo("kill", [$"-{signal}", $"{_process.Id}"]) { RedirectStandardError = true })!;
        await kill.WaitForExitAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Ends it with SIGKILL, without the delay of starting <c>kill</c>; does nothing if it has ended.</summary>
    public void Kill() => _process.Kill();

    /// <summary>Releases the handle of a process that has exited.</summary>
    public void Forget() => _process.Dispose();

    /// <summary>The last lines of its output.</summary>
    public string Tail(int lines) => File.Exists(Log) ? string.Join(Environment.NewLine, File.ReadLines(Log).TakeLast(lines)) : string.Empty;

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await StopAsync(TimeProvider.System).ConfigureAwait(false);
        _process.Dispose();
    }
}
