using System.Text.Json;
using OrleansPim.Client.Administration;
using OrleansPim.Grains.Hosting;
using OrleansPim.Silo.Monitoring.Health;
using OrleansPim.Silo.Monitoring.Logs;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.AdminApi.Debugging;

/// <summary>Executes debug requests in this process. It calls no grain and no store, so it responds while the cluster does not.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed partial class DebugAgent(
    NodeSettings settings, IAdminListener listener, LogLevelSwitch levels, Readiness readiness, BundleFiles files, ILogger<DebugAgent> logger) : IDebugAgent
{
    /// <summary>The vault process's fixed name. A cluster has only one, and silos know neither its host name nor its own port.</summary>
    public const string VaultName = "vault";

    /// <summary>This process's name.</summary>
    public string Name => settings.Node.Role == NodeRole.Vault
        ? VaultName
        : NameOf(settings.Node.Role.ToString().ToLowerInvariant(), Environment.MachineName, listener.Address);

    /// <summary>The name of a silo or gateway. The port distinguishes the processes of one machine.</summary>
    public static string NameOf(string role, string host, Uri? administration) => $"{role}-{host}-{administration?.Port}";

    /// <summary>Executes a request that an operator was allowed to make.</summary>
    public async Task<ProcessDiagnostics> RunAsync(DebugRequest request, CancellationToken cancellationToken)
    {
        if (request.Checked().Operation == DebugOperation.SetLogLevel)
        {
            LogSet(request.Category, Enum.Parse<LogLevel>(request.Level, ignoreCase: true), request.Minutes);
            levels.Set(request.Level, request.Category, TimeSpan.FromMinutes(request.Minutes));
        }
        else if (request.Operation == DebugOperation.ResetLogLevel)
        {
            levels.Reset();
            LogReset();
        }

        return new ProcessDiagnostics(Name, listener.Address?.Authority, new PimGrainsOptions().WriterRelease)
        {
            IsReady = readiness.Obstacles().Count == 0,
            LogLevel = levels.Current,
            Files = request.Operation == DebugOperation.Collect ? await files.ReadAsync(cancellationToken) : null,
        };
    }

    /// <inheritdoc/>
    public async Task<string> RelayAsync(string request) =>
        JsonSerializer.Serialize(await RunAsync(JsonSerializer.Deserialize<DebugRequest>(request)!, CancellationToken.None), BundleFiles.Json);

    [LoggerMessage(5601, LogLevel.Information, "An operator set the log level of {Setting} to {Level} for {Minutes} minutes.")]
    private partial void LogSet(string setting, LogLevel level, int minutes);

    [LoggerMessage(5602, LogLevel.Information, "An operator restored the configured log levels.")]
    private partial void LogReset();
}

/// <summary>How a silo reaches another silo or a gateway: over Orleans' connections, because a gateway may be unable to verify an operator's token.</summary>
[Alias("pim.IDebugAgent")]
internal interface IDebugAgent : IGrainObserver
{
    /// <summary>Executes a <see cref="DebugRequest"/> and returns <see cref="ProcessDiagnostics"/>, both as JSON.</summary>
    [Alias("Relay")]
    Task<string> RelayAsync(string request);
}

/// <summary>What a debug request needs of the admin listener, which is in a higher layer.</summary>
internal interface IAdminListener
{
    /// <summary>Where it listens, once started.</summary>
    Uri? Address { get; }

    /// <summary>What <c>/metrics</c> returns.</summary>
    Task<string> ReadMetricsAsync(CancellationToken cancellationToken);
}
