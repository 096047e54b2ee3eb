using System.Threading.Channels;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;
using OrleansPim.Vault.Runs;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Silo.Vault;

/// <summary>Merges past days into sorted runs beside the backups, which never wait for it.</summary>
/// <remarks>It works only after a backup run has succeeded, so it never writes to a vault that another deployment or process owns.</remarks>
internal sealed partial class VaultMerging : BackgroundService
{
    /// <summary>The least time between two passes of the merger.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromHours(1);

    private readonly Channel<bool> _wakes = Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });
    private readonly RunMerger _merger;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;

    public VaultMerging(IVaultStore store, NodeSettings settings, TimeProvider time, ILogger<VaultMerging> logger)
    {
        Scratch = ScratchSpace.In(settings.Vault.ScratchPath);
        (_merger, _time, _logger) = (new RunMerger(store, Scratch, time), time, logger);
    }

    /// <summary>The scratch space of this process.</summary>
    public ScratchSpace Scratch { get; }

    /// <summary>Requests a pass. Call it after a successful backup run.</summary>
    public void Wake() => _wakes.Writer.TryWrite(true);

    /// <inheritdoc cref="RunMerger.Reject"/>
    public void Reject(string manifest) => _merger.Reject(manifest);

    /// <inheritdoc/>
    public override void Dispose()
    {
        base.Dispose();
        Scratch.Dispose();
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        long? last = null;
        await foreach (var _ in _wakes.Reader.ReadAllAsync(stoppingToken))
        {
            if (last is { } timestamp && _time.GetElapsedTime(timestamp) < Interval)
                continue;
            last = _time.GetTimestamp();
            try
            {
                if (await _merger.RunAsync(stoppingToken) is > 0 and var days)
                    LogMerged(_logger, days);
            }
            catch (Exception exception) when (exception is not OperationCanceledException)
            {
                // Sorted runs are only caches, so backups continue after any failure here. The estimate of the restore time shows the effect.
                LogFailed(_logger, CollectorSettings.Explain(exception), exception is VaultUnavailableException or VaultRefusedException ? null : exception);
            }
        }
    }

    [LoggerMessage(5323, LogLevel.Information, "The packs of {Days} days were merged into sorted runs.")]
    private static partial void LogMerged(ILogger logger, int days);

    [LoggerMessage(5324, LogLevel.Warning, "Packs could not be merged into a sorted run, so a full restore takes longer. This is retried in an hour. {Reason}")]
    private static partial void LogFailed(ILogger logger, string reason, Exception? exception);
}
