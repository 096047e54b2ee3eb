using System.Text.Json;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Recovery;
using OrleansPim.Replication.Regions;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;
using OrleansPim.Stores.Files;

namespace OrleansPim.Silo.Regions.Start;

/// <summary>Notes down in the data folder how far the regions had come, and finds out at a start when all of them went back in time together.</summary>
/// <remarks>
/// The regions find each other out, but not when older copies of all of them are put back: something apart from them has to. Then a recovery begins
/// before anybody is answered. A process without a folder of its own notes nothing, and leaves it to others.
/// </remarks>
internal sealed partial class RegionNotes(
    RegionRecoverer recoverer, RegionSet regions, NodeOptions options, TimeProvider time, ILogger<RegionNotes> logger) : IPeriodicJob
{
    /// <summary>How often they are noted down: what was put back from a copy that is younger than this may go unseen.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(2);
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web) { WriteIndented = true };

    private readonly string _path = NodeFiles.RegionNotes(options);
    private bool _isCompared;
    private bool _hasFailed;

    /// <summary>If no quorum voted at the start, the comparison is made as soon as one does.</summary>
    public TimeSpan Period => RetryDelay;

    public bool RunsAtStart => true;

    /// <summary>Reads the file; <see langword="null"/> if there is none.</summary>
    public static DeploymentSighting? ReadFile(string path) =>
        File.Exists(path) ? JsonSerializer.Deserialize<DeploymentSighting>(File.ReadAllBytes(path), Json) : null;

    /// <summary>Records a configuration version that the vault has seen, unless the file has a later one.</summary>
    public static void RestoreFile(string path, Guid deployment, long version)
    {
        var noted = TryReadFile(path) is { } read && read.Deployment == deployment ? read : new(deployment, 0, null, new Dictionary<string, StoreSighting>());
        if (noted.Version < version)
            AtomicFile.Replace(path, JsonSerializer.SerializeToUtf8Bytes(noted with { Version = version }, Json));
    }

    /// <summary>Reads the file; <see langword="null"/> if there is none, or it is damaged and so no evidence.</summary>
    public static DeploymentSighting? TryReadFile(string path)
    {
        try
        {
            return ReadFile(path);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Compares, where a quorum votes; nobody may be answered before.</summary>
    public async Task CompareAsync(CancellationToken cancellationToken)
    {
        while (!_isCompared && options.Role.HoldsLedgers() && recoverer.See() is { } now)
        {
            if (Read() is not { } noted || !noted.IsAheadOf(now, regions.Quorum.Size))
            {
                _isCompared = true;
                return;
            }

            LogWentBack(_path, noted.Version, now.Version);
            try
            {
                await recoverer.BeginAsync(RecoveryCause.WentBack, cancellationToken);
                _isCompared = true;
            }
            catch (ReplicationException exception)
            {
                LogNotBegun(exception.Message);
                await Task.Delay(RetryDelay, time, cancellationToken);
            }
        }
    }

    /// <inheritdoc/>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await CompareAsync(cancellationToken);
        Note();
        if (_isCompared)
            await Task.Delay(Interval, time, cancellationToken);
    }

    /// <inheritdoc/>
    public Task StopAsync()
    {
        Note();
        return Task.CompletedTask;
    }

    private void Note()
    {
        if (_isCompared && recoverer.See() is { } now)
            Write(now);
    }

    private DeploymentSighting? Read()
    {
        try
        {
            return ReadFile(_path);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or JsonException)
        {
            LogUnreadable(_path, exception.Message);
            return null;
        }
    }

    private void Write(DeploymentSighting now)
    {
        if (!Directory.Exists(options.DataPath))
            return;
        try
        {
            AtomicFile.Replace(_path, JsonSerializer.SerializeToUtf8Bytes(now, Json));
            _hasFailed = false;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            if (!_hasFailed)
                LogNotNoted(_path, exception.Message);
            _hasFailed = true;
        }
    }

    [LoggerMessage(5040, LogLevel.Error,
        "All regions were rolled back: {Path} records version {Noted} of their configuration or higher counters, but the regions have version {Found}. "
        + "A recovery begins: all subscribers are on hold until an operator lifts the hold. See `pim recover`.")]
    private partial void LogWentBack(string path, long noted, long found);

    [LoggerMessage(5041, LogLevel.Error, "No subscriber is served: the recovery could not start and will be retried. {Reason}")]
    private partial void LogNotBegun(string reason);

    [LoggerMessage(5042, LogLevel.Warning, "{Path} cannot be read, so a rollback of all regions cannot be detected at this start: {Reason}")]
    private partial void LogUnreadable(string path, string reason);

    [LoggerMessage(5043, LogLevel.Warning, "The regions' high-water mark cannot be saved to {Path}; a rollback of all regions may go undetected at the next "
        + "start: {Reason}")]
    private partial void LogNotNoted(string path, string reason);
}
