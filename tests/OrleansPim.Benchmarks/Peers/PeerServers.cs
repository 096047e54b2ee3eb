using System.Diagnostics;

namespace OrleansPim.Benchmarks.Peers;

/// <summary>The server processes of another store, and their temporary folder.</summary>
internal sealed class PeerServers : IAsyncDisposable
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(1);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("orleanspim-benchmark-");
    private readonly List<Process> _processes = [];

    public string Folder => _folder.FullName;

    /// <summary>Repeats a first request until it succeeds.</summary>
    public async Task WaitUntilAsync(Func<Task> request, CancellationToken cancellationToken)
    {
        var start = TimeProvider.System.GetTimestamp();
        while (true)
        {
            var attempt = request();
            await attempt.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (attempt.IsCompletedSuccessfully)
                return;
            if (_processes.Find(process => process.HasExited) is { } ended)
                throw new InvalidOperationException($"{ended.StartInfo.FileName} ended with the code {ended.ExitCode}.");
            if (TimeProvider.System.GetElapsedTime(start) > StartTimeout)
                await attempt;
            await Task.Delay(TimeSpan.FromMilliseconds(200), TimeProvider.System, cancellationToken);
        }
    }

    /// <summary>Starts a server. Its output is dropped.</summary>
    public void Start(string[] command)
    {
        var process = Launch(command);
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        _processes.Add(process);
    }

    /// <summary>Sends a signal to the server with an index, in the order of their starts.</summary>
    public Task SignalAsync(int server, string signal) => RunAsync(["sh", "-c", $"kill -{signal} {_processes[server].Id}"], CancellationToken.None);

    /// <summary>Runs a tool to its end.</summary>
    public async Task RunAsync(string[] command, CancellationToken cancellationToken)
    {
        using var process = Launch(command);
        process.BeginOutputReadLine();
        var errors = await process.StandardError.ReadToEndAsync(cancellationToken);
        await process.WaitForExitAsync(cancellationToken);
        if (process.ExitCode != 0)
            throw new InvalidOperationException($"{string.Join(' ', command)} failed: {errors}");
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _processes)
        {
            process.Kill(entireProcessTree: true);
            await process.WaitForExitAsync();
            process.Dispose();
        }

        _folder.Delete(recursive: true);
    }

    private Process Launch(string[] command) => Process.Start(
        new ProcessStartInfo(command[0], command[1..]) { WorkingDirectory = Folder, RedirectStandardOutput = true, RedirectStandardError = true })!;
}
