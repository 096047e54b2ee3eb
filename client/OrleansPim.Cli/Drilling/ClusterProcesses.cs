using System.Diagnostics;
using System.Globalization;
using OrleansPim.Cli.Processes;
using OrleansPim.Drills.Running;
using OrleansPim.Drills.Targets;

namespace OrleansPim.Cli.Drilling;

/// <summary>Lets a drill control the processes that a local cluster's state file lists.</summary>
internal sealed class ClusterProcesses(ClusterStateFile file, ClusterState state, string program, CliEnvironment environment) : IClusterProcesses
{
    private static readonly Version FirstWithS3 = new(0, 3);

    /// <inheritdoc/>
    public bool Restarts => state.Restarts;

    /// <inheritdoc/>
    public bool SharesFiles => state.Processes.All(process => process.Kind != MemberKind.Region);

    /// <inheritdoc/>
    public int? FindProcess(string member) => Find(member) is { } known && Directory.Exists($"/proc/{known.Id}") ? known.Id : null;

    /// <inheritdoc/>
    public async Task SignalAsync(string member, string signal, CancellationToken cancellationToken)
    {
        if (FindProcess(member) is not { } process)
            return;
        using var kill = Process.Start(new ProcessStartInfo("kill", [$"-{signal}", Text(process)]) { RedirectStandardError = true })!;
        await kill.WaitForExitAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public IDisposable GuardStopped(string member, TimeSpan limit)
    {
        var process = FindProcess(member) ?? throw new DrillRefusedException($"{member} is not running. No fault was injected.");

        // A separate process sends SIGCONT after the limit, so the member resumes even if this process is killed.
        return new Guard(Process.Start("/bin/sh", ["-c", "exec $(command -v setsid) sh -c 'sleep $0; kill -CONT $1' $0 $1", $"{limit.TotalSeconds:0}", Text(process)]));
    }

    /// <inheritdoc/>
    public bool SupportsRegions(string program) => !LocalRegions.Of(state).OfType<LocalSeaweed>().Any()
        || (Version.TryParse(FileVersionInfo.GetVersionInfo(program).FileVersion, out var version) && version >= FirstWithS3);

    /// <inheritdoc/>
    public void ChooseProgram(string member, string? program, params IReadOnlyList<string> arguments)
    {
        if (Find(member) is { } known)
            ReleaseChoice.Of(known.Log).Set(program, arguments);
    }

    /// <inheritdoc/>
    public async Task<IRivalCluster> StartRivalAsync(CancellationToken cancellationToken)
    {
        var plan = new ClusterPlan(program, state.Data, $"{state.Cluster}-rival", Silos: 1, Gateways: 1, AnyPort: true, Restarts: false)
        {
            RunningRegions = LocalRegions.Of(state),
            Settings = StartedCluster.Broken,
        };
        try
        {
            return await StartedCluster.StartAsync(plan, environment, cancellationToken).ConfigureAwait(false);
        }
        catch (CliException exception)
        {
            throw new DrillRefusedException($"The second cluster could not be started: {exception.Message}");
        }
    }

    private MemberState? Find(string member) => file.Read()?.Processes.FirstOrDefault(process => process.Name == member);

    private static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);

    private sealed class Guard(Process process) : IDisposable
    {
        public void Dispose()
        {
            process.Kill(entireProcessTree: true);
            process.Dispose();
        }
    }
}
