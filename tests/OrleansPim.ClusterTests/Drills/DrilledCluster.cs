using System.Diagnostics;
using OrleansPim.ClusterTests.Nodes;
using OrleansPim.ClusterTests.Operators;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Programs;

namespace OrleansPim.ClusterTests.Drills;

/// <summary>Two silos and a gateway on folders, which <c>pim cluster up</c> runs and restarts. Drills run on it in turn.</summary>
public sealed class DrilledCluster : IAsyncLifetime
{
    private readonly TemporaryFolder _folder = new();
    private Process? _process;

    /// <summary>What <c>pim cluster up</c> wrote.</summary>
    internal NodeLog Log { get; } = new();

    /// <summary>The options with which <c>pim drill run</c> finds the cluster.</summary>
    internal string[] Options => ["--cluster", Data, "--program", Program];

    private static string Program => Path.Combine(AppContext.BaseDirectory, "OrleansPim.Silo.dll");

    private string Data => Path.Combine(_folder.Path, "data");

    /// <inheritdoc/>
    public async ValueTask InitializeAsync()
    {
        var start = new ProcessStartInfo(
            "dotnet", [Checkout.Pim, "cluster", "up", "--silos", "2", "--gateways", "1", "--restart", "--any-port", "--data", Data, "--program", Program])
        {
            RedirectStandardOutput = true,
        };
        start.Environment["Pim__Faults__Allowed"] = "true";
        _process = Process.Start(start)!;
        _process.OutputDataReceived += (_, line) => Log.Add(line.Data);
        _process.BeginOutputReadLine();
        await Eventually.HoldsAsync("the cluster is ready", () => Log.Contains("is ready"), Log.ToString);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (_process is { HasExited: false })
        {
            await ShortProgram.RunAsync("kill", ["-TERM", $"{_process.Id}"], CancellationToken.None);
            await _process.WaitForExitAsync(CancellationToken.None);
        }

        _process?.Dispose();
        _folder.Dispose();
    }
}
