using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using OrleansPim.Benchmarks.Nodes;
using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Clustering.Hosting;

namespace OrleansPim.Benchmarks.Million;

/// <summary>A single node with default settings and a heap limit, in a folder that outlasts its processes, and what all those processes cost.</summary>
internal sealed class MillionNode : IAsyncDisposable
{
    private const string Token = "the-token-of-the-benchmark-named-million";

    private readonly string _folder;
    private readonly MillionOptions _options;
    private readonly int[] _ports = [FreePort.Take(), FreePort.Take(), FreePort.Take(), FreePort.Take()];
    private readonly HttpClient _operators;
    private MeasuredProcess? _process;
    private IHost? _client;
    private TimeSpan _endedTime;
    private long _endedPeak;

    public MillionNode(string folder, MillionOptions options)
    {
        _folder = folder;
        _options = options;
        _operators = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{_ports[1]}/"), Timeout = Timeout.InfiniteTimeSpan };
        Gateway = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{_ports[0]}/"), Timeout = TimeSpan.FromSeconds(60) };
        Administration = new AdministrationClient(_operators, Token);
    }

    public HttpClient Gateway { get; }

    public AdministrationClient Administration { get; }

    /// <summary>The CPU time of all its processes so far.</summary>
    public TimeSpan ProcessorTime => _endedTime + (_process?.ProcessorTime ?? TimeSpan.Zero);

    /// <summary>The most resident memory of one process since <see cref="ForgetPeak"/>.</summary>
    public long PeakBytes => Math.Max(_endedPeak, _process?.PeakBytes ?? 0);

    private string Data => Path.Combine(_folder, "data");

    public void ForgetPeak()
    {
        _endedPeak = 0;
        _process?.ForgetPeak();
    }

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        _process = Start("all");
        await _process.WaitUntilReadyAsync(_operators.BaseAddress!, cancellationToken);
    }

    /// <summary>Returns a client of the grains, which lasts as long as the node's process.</summary>
    public async Task<PimClient> ConnectAsync(CancellationToken cancellationToken)
    {
        _client ??= await BenchmarkNode.ConnectAsync(_ports[3], cancellationToken);
        return _client.Services.GetRequiredService<PimClient>();
    }

    /// <summary>Ends the node without a warning.</summary>
    public async Task KillAsync()
    {
        if (_process is not { } process)
            return;
        await DisconnectAsync();
        if (!process.HasExited)
            (_endedTime, _endedPeak) = (ProcessorTime, PeakBytes);
        _process = null;
        await process.DisposeAsync();
    }

    public void DeleteRegion(string name) => Directory.Delete(Path.Combine(Data, "regions", name), recursive: true);

    /// <summary>Deletes the data folder of the stopped node, with all regions, and runs what <c>pim vault restore --all</c> runs.</summary>
    /// <returns>The time until phones could be served.</returns>
    /// <exception cref="InvalidOperationException">The restore failed.</exception>
    public async Task<TimeSpan> RestoreAsync(CancellationToken cancellationToken)
    {
        Directory.Delete(Data, recursive: true);
        var (began, served) = (TimeProvider.System.GetTimestamp(), TimeSpan.Zero);
        await using var restore = Start("restore");
        restore.OnOutput = line =>
        {
            if (line.StartsWith("Phase 1 of 2 is done", StringComparison.Ordinal))
                served = TimeProvider.System.GetElapsedTime(began);
        };
        var used = await restore.FollowToExitAsync(cancellationToken);
        _endedTime += used.ProcessorTime;
        _endedPeak = Math.Max(_endedPeak, used.PeakBytes);
        if (used.ExitCode != 0)
            throw new InvalidOperationException($"The restore ended with exit code {used.ExitCode}.");
        return served;
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        Gateway.Dispose();
        _operators.Dispose();
    }

    private async Task DisconnectAsync()
    {
        using var client = _client;
        _client = null;
        await (client?.StopAsync(CancellationToken.None) ?? Task.CompletedTask);
    }

    private MeasuredProcess Start(string role) => MeasuredProcess.Start(
        _folder,
        [Path.Combine(_options.Node ?? AppContext.BaseDirectory, "OrleansPim.Silo.dll")],
        [
            ("DOTNET_GCHeapHardLimit", $"{_options.HeapBytes:X}"),
            ("Pim__Role", role),
            ("Pim__DataPath", Data),
            ("Pim__Demo__Subscriber", string.Empty),
            ("Pim__Vault__Interval", $"{_options.Interval:c}"),
            ("Pim__Admin__Token", Token),
            ("Pim__Admin__Url", $"http://127.0.0.1:{_ports[1]}"),
            ("Pim__Gateway__Url", $"http://127.0.0.1:{_ports[0]}"),
            ("Pim__Silo__Port", $"{_ports[2]}"),
            ("Pim__Silo__GatewayPort", $"{_ports[3]}"),
        ]);
}
