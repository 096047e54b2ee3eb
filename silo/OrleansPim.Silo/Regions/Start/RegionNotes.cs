using System.Text.Json;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Recovery;
using OrleansPim.Replication.Regions;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;
using OrleansPim.Stores.Files;

namespace OrleansPim.Silo.Regions.Start;

/// <summary>Saves the regions' high-water mark in the data folder, and uses it at startup to detect a rollback of all regions.</summary>
/// <remarks>
/// The regions detect each other's rollbacks, unless all are replaced by older copies, so this needs a record outside them. A recovery then begins
/// before any subscriber is served. A process without a data folder saves nothing, and relies on the other processes.
/// </remarks>
internal sealed partial class RegionNotes(
    RegionRecoverer recoverer, RegionSet regions, NodeOptions options, TimeProvider time, ILogger<RegionNotes> logger) : IPeriodicJob
{
    /// <summary>How often the mark is saved. A rollback by less than this interval may go undetected.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(2);
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web) { WriteIndented = true };

    private readonly string _path = NodeFiles.RegionNotes(options);
    private DeploymentSighting? _noted;
    private bool _isLoaded;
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

    /// <summary>Reads the saved mark, once. Call it before the first inspection: a silo that shares the folder may save a newer one later.</summary>
    public void Load()
    {
        if (!_isLoaded && options.Role.HoldsLedgers())
            _noted = Read();
        _isLoaded = true;
    }

    /// <summary>Compares the regions with the saved mark if a quorum votes. It must run before any subscriber is served.</summary>
    public async Task CompareAsync(CancellationToken cancellationToken)
    {
        while (!_isCompared && options.Role.HoldsLedgers() && recoverer.See() is { } now)
        {
            Load();
            if (_noted is not { } noted || !noted.IsAheadOf(now, regions.Quorum.Size))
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
