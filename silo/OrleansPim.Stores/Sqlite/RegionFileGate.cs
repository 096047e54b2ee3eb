using Microsoft.Extensions.Logging;
using OrleansPim.Replication;
using OrleansPim.Replication.Stores;
using OrleansPim.Stores.Sqlite.Native;

namespace OrleansPim.Stores.Sqlite;

/// <summary>Opens the database on demand, and closes all its connections when a request finds it unusable.</summary>
/// <param name="options">Where the file is, and how long it may become.</param>
/// <param name="readers">How many reading threads there are.</param>
/// <param name="ids">Gives each opening its random session.</param>
/// <param name="logger">Logs unexpected exceptions and failed checkpoints.</param>
/// <remarks>
/// Thread-safe; blocks the calling thread. Failures are not cached: the next request reopens the file, so the
/// store recovers automatically once the cause is fixed.
/// </remarks>
internal sealed class RegionFileGate(SqliteRegionStoreOptions options, int readers, IIdSource ids, ILogger logger)
{
    private readonly string _path = Path.Combine(options.Folder, "region.db");
    private readonly object _lock = new();
    private RegionFile? _file;
    private WriteAheadLog? _formerLog;
    private int _users;
    private bool _isRetired;
    private bool _isDiskFailing;

    /// <summary>Uses the file, opening it first if necessary.</summary>
    /// <param name="mayCreate">Make the store if it is missing.</param>
    /// <param name="state">Passed on to <paramref name="use"/>.</param>
    /// <param name="use">What to do with the file.</param>
    /// <returns>What went wrong; <see langword="null"/> if nothing did.</returns>
    public RegionUnavailableException? TryUse<TState>(bool mayCreate, TState state, Action<RegionFile, TState> use)
    {
        try
        {
            return TryUse(Enter(mayCreate), state, use);
        }
        catch (RegionUnavailableException failure)
        {
            return failure;
        }
        catch (Exception defect)
        {
            return Unexpected(defect);
        }
    }

    /// <summary>Uses the file if it is open; does nothing otherwise.</summary>
    /// <returns>What went wrong; <see langword="null"/> if nothing did.</returns>
    public RegionUnavailableException? TryUseIfOpen(Action<RegionFile> use) =>
        EnterIfOpen() is { } file ? TryUse(file, use, static (file, use) => use(file)) : null;

    /// <summary>Starts or stops injecting fsync failures, for a drill.</summary>
    public void FailDisk(bool isFailing)
    {
        lock (_lock)
        {
            _isDiskFailing = isFailing;
            if (_file is not null)
                _file.Writer.IsDiskFailing = isFailing;
        }
    }

    /// <summary>Closes the file, which must not be in use.</summary>
    public void Close()
    {
        if (TryUseIfOpen(static file => file.CompleteFile()) is { } failure)
            logger.CheckpointFailed(failure, options.Folder);
        lock (_lock)
        {
            Discard();
            _formerLog?.Dispose();
        }
    }

    private RegionUnavailableException? TryUse<TState>(RegionFile file, TState state, Action<RegionFile, TState> use)
    {
        RegionUnavailableException? failure = null;
        try
        {
            if (!file.IsAlone)
            {
                use(file, state);
            }
            else
            {
                lock (file)
                    use(file, state);
            }
        }
        catch (RegionUnavailableException caught)
        {
            failure = caught;
        }
        catch (Exception defect)
        {
            // The store's threads must survive any exception, or all later requests would hang.
            failure = Unexpected(defect);
        }
        Leave(isRetired: failure is not null && !SqliteFailure.LeavesConnectionsUsable(failure));
        return failure;
    }

    private RegionUnavailableException Unexpected(Exception defect)
    {
        logger.Defect(defect, options.Folder);
        return new RegionUnavailableException(RegionFailure.Unreachable, "The region store failed unexpectedly.", defect);
    }

    private RegionFile Enter(bool mayCreate)
    {
        lock (_lock)
        {
            while (_isRetired)
                Monitor.Wait(_lock);
            _file ??= Open(mayCreate);
            _users++;
            return _file;
        }
    }

    private RegionFile? EnterIfOpen()
    {
        lock (_lock)
        {
            if (_file is null || _isRetired)
                return null;
            _users++;
            return _file;
        }
    }

    private void Leave(bool isRetired)
    {
        lock (_lock)
        {
            _users--;
            _isRetired |= isRetired;
            if (!_isRetired || _users > 0)
                return;
            _isRetired = false;
            Monitor.PulseAll(_lock);
            Discard();
        }
    }

    private void Discard()
    {
        if (_file is null)
            return;
        var file = _file;
        _file = null;
        _formerLog = file.Log;
        file.Dispose();
    }

    private RegionFile Open(bool mayCreate)
    {
        var network = options.NetworkOf(options.Folder);
        var created = false;
        while (true)
        {
            try
            {
                RegionCreation.EnsureDone(_path);
                ForgetFormerLog();
                return new RegionFile(_path, NewSession(), readers, options.MaximumBytes, network is not null, _isDiskFailing);
            }
            catch (RegionUnavailableException failure) when (network is not null && failure.Reason == RegionFailure.Locked)
            {
                throw new RegionUnavailableException(
                    RegionFailure.Locked,
                    $"The region's folder is on a network file system ({network}), which allows only one process, and another process is using it. "
                    + "Stop that process, or stop all processes and move the folder to a local disk.",
                    failure);
            }
            catch (RegionUnavailableException failure) when (mayCreate && !created && failure.Reason == RegionFailure.Missing)
            {
                RegionCreation.Run(options.Folder, _path, isAlone: network is not null);
                created = true;
            }
        }
    }

    private void ForgetFormerLog()
    {
        try
        {
            _formerLog?.PutAsideIfOrphaned();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new RegionUnavailableException(
                RegionFailure.Unreachable, "The write-ahead log of a replaced file cannot be moved aside.", failure);
        }
        _formerLog?.Dispose();
        _formerLog = null;
    }

    private long NewSession()
    {
        Span<byte> bits = stackalloc byte[16];
        ids.NextId().TryWriteBytes(bits);
        return BitConverter.ToInt64(bits) ^ BitConverter.ToInt64(bits[8..]);
    }
}
