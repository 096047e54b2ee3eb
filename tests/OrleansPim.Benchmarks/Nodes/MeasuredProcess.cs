using System.Diagnostics;
using System.Globalization;
using System.Net.Sockets;
using OrleansPim.TestKit.Programs;

namespace OrleansPim.Benchmarks.Nodes;

/// <summary>A program of ours as a process of its own, and what it costs the machine.</summary>
internal sealed class MeasuredProcess : IAsyncDisposable
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(1);

    private readonly Process _process;

    private MeasuredProcess(Process process) => _process = process;

    /// <summary>Gets the further lines of its standard output.</summary>
    public Action<string>? OnOutput { get; set; }

    /// <summary>Processor time that it has used so far.</summary>
    public TimeSpan ProcessorTime
    {
        get
        {
            _process.Refresh();
            return _process.TotalProcessorTime;
        }
    }

    /// <summary>Bytes that it has written so far to files and sockets; 0 where the system does not tell.</summary>
    public long WrittenBytes => ReadIoCounter("wchar:");

    /// <summary>Bytes that it has read so far from files; 0 where the system does not tell.</summary>
    public long ReadBytes => ReadIoCounter("rchar:");

    /// <summary>Whether it has ended.</summary>
    public bool HasExited => _process.HasExited;

    /// <summary>The most memory that was resident since the last <see cref="ForgetPeak"/>, in bytes; 0 where the system does not tell.</summary>
    public long PeakBytes => File.Exists($"/proc/{_process.Id}/status")
        ? 1_024 * long.Parse(
            File.ReadLines($"/proc/{_process.Id}/status").Single(line => line.StartsWith("VmHWM:", StringComparison.Ordinal))
                .Split(' ', StringSplitOptions.RemoveEmptyEntries)[^2], CultureInfo.InvariantCulture)
        : 0;

    /// <summary>Starts a program; what it says of errors is passed on.</summary>
    /// <param name="folder">Where it runs.</param>
    /// <param name="arguments">Those of <c>dotnet</c>.</param>
    /// <param name="environment">Variables that it gets besides this process's own.</param>
    public static MeasuredProcess Start(string folder, IEnumerable<string> arguments, params IEnumerable<(string Name, string Value)> environment)
    {
        var start = new ProcessStartInfo("dotnet", arguments)
        {
            WorkingDirectory = folder,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var (name, value) in environment)
            start.Environment[name] = value;
        var process = Process.Start(start)!;
        var measured = new MeasuredProcess(process);
        process.OutputDataReceived += (_, line) => measured.OnOutput?.Invoke(line.Data ?? string.Empty);
        process.ErrorDataReceived += (_, line) => Console.Error.WriteLine(line.Data);
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        return measured;
    }

    /// <summary>The path of a file that lies beside this program, as all our programs do.</summary>
    public static string PathOf(string file) => Path.Combine(AppContext.BaseDirectory, file);

    /// <summary>Forgets the peak: it is what is resident now.</summary>
    public void ForgetPeak()
    {
        if (File.Exists($"/proc/{_process.Id}/clear_refs"))
            File.WriteAllText($"/proc/{_process.Id}/clear_refs", "5");
    }

    /// <summary>Waits until a node says that it is ready.</summary>
    /// <param name="administration">Where operators reach it.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <inheritdoc cref="WaitUntilAsync"/>
    public async Task WaitUntilReadyAsync(Uri administration, CancellationToken cancellationToken)
    {
        using var http = new HttpClient { BaseAddress = administration };
        await WaitUntilAsync(
            async () => (await http.GetAsync(new Uri("health/ready", UriKind.Relative), cancellationToken)).EnsureSuccessStatusCode(), cancellationToken);
    }

    /// <summary>Waits until it answers.</summary>
    /// <param name="callAsync">Asks it, and fails while it does not serve.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="TimeoutException">It has ended, or did not answer within <see cref="StartTimeout"/>.</exception>
    public async Task WaitUntilAsync(Func<Task> callAsync, CancellationToken cancellationToken)
    {
        for (var startedAt = TimeProvider.System.GetTimestamp(); ; await Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System, cancellationToken))
        {
            try
            {
                await callAsync();
                return;
            }
            catch (Exception failure) when (failure is HttpRequestException or SocketException)
            {
                if (_process.HasExited || TimeProvider.System.GetElapsedTime(startedAt) > StartTimeout)
                    throw new TimeoutException($"The process has ended, or did not serve within {StartTimeout}.", failure);
            }
        }
    }

    /// <summary>Waits until it ends by itself.</summary>
    public Task WaitForExitAsync(CancellationToken cancellationToken) => _process.WaitForExitAsync(cancellationToken);

    /// <summary>Waits until it ends by itself. The figures of an ended process are gone, so they are up to a tenth of a second old.</summary>
    public async Task<(int ExitCode, TimeSpan ProcessorTime, long PeakBytes)> FollowToExitAsync(CancellationToken cancellationToken)
    {
        var (time, peak) = (TimeSpan.Zero, 0L);
        while (!HasExited)
        {
            try
            {
                (time, peak) = (ProcessorTime, Math.Max(peak, PeakBytes));
            }
            catch (Exception exception) when (exception is InvalidOperationException or IOException or System.ComponentModel.Win32Exception)
            {
                // The process is ending.
            }

            await Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System, cancellationToken);
        }

        return (_process.ExitCode, time, peak);
    }

    /// <summary>Asks it to end, and waits until it has.</summary>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        await SignalAsync("TERM");
        await _process.WaitForExitAsync(cancellationToken);
    }

    /// <summary>Sends it a signal, such as <c>STOP</c>.</summary>
    public Task SignalAsync(string signal) => ShortProgram.RunAsync("sh", ["-c", $"kill -{signal} {_process.Id}"], CancellationToken.None);

    /// <summary>Kills it.</summary>
    public async ValueTask DisposeAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync(CancellationToken.None);
        _process.Dispose();
    }

    private long ReadIoCounter(string name) => File.Exists($"/proc/{_process.Id}/io")
        ? long.Parse(
            File.ReadLines($"/proc/{_process.Id}/io").Single(line => line.StartsWith(name, StringComparison.Ordinal)).AsSpan(name.Length),
            CultureInfo.InvariantCulture)
        : 0;
}
