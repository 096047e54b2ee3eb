using OrleansPim.Client.Checks;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Limits;

namespace OrleansPim.Gateway.ImportExport;

/// <summary>Opens the temporary files of imports, and keeps idle ones for a while, so that a large archive is uploaded only once.</summary>
/// <remarks>
/// Idle files count towards <see cref="GatewayLimits.TemporaryFiles"/>. Another subscriber's idle file is evicted only for bytes that have arrived, and only
/// if they then fit. So neither a refused request nor a mere Content-Length forces anyone to upload again. Thread-safe.
/// </remarks>
internal sealed class ArchiveSpools(GatewayLimits limits, TimeProvider time) : IDisposable
{
    public static readonly TimeSpan IdleTime = TimeSpan.FromMinutes(30);

    private const int MaximumIdle = 64;

    /// <summary>The part of the disk that a long archive leaves free. A node may keep its data there, and Kubernetes evicts pods below 15 %.</summary>
    private const double FreeDiskShare = 0.16;

    private readonly Lock _lock = new();

    // A file moves to the end when it becomes idle. A subscriber has at most one idle file.
    private readonly List<SpoolFile> _files = [];

    /// <summary>Returns the free and the total bytes of the disk that has the temporary folder.</summary>
    public Func<(long Free, long Total)> MeasureDisk { get; init; } = MeasureTemporaryDisk;

    private List<SpoolFile> Idle => _files.FindAll(file => file.Users == 0);

    /// <summary>Creates an empty file.</summary>
    /// <param name="subscriber">The subscriber whose share of the disk space is charged.</param>
    /// <param name="expectedLength">In bytes, if it is known. Further space is reserved as the file grows.</param>
    /// <param name="maximumLength">The length at which the upload is refused, in bytes.</param>
    /// <exception cref="HttpRefusal">429 or 503: a limit is reached.</exception>
    /// <exception cref="UnavailableException">The file cannot be created.</exception>
    public ArchiveSpool Open(SubscriberId subscriber, long? expectedLength, long maximumLength = ImportLimits.ArchiveBytes)
    {
        RequestTrial.Exclude();
        var import = limits.Imports.Reserve(LimitHolder.Of(subscriber), 1);
        SpoolFile? file = null;
        try
        {
            file = new SpoolFile(limits.TemporaryFiles, subscriber) { Users = 1 };
            lock (_lock)
                _files.Add(file);
            Reserve(file, Math.Min(expectedLength ?? 0, maximumLength), hasArrived: false);
            return new ArchiveSpool(this, file, import) { MaximumLength = maximumLength };
        }
        catch
        {
            import.Dispose();
            if (file is not null)
                Release(file);
            throw;
        }
    }

    public bool Has(SubscriberId subscriber, string id)
    {
        RequestTrial.Exclude();
        lock (_lock)
            return Find(subscriber, id) is not null;
    }

    /// <summary>Opens an uploaded file again. Another request may still be reading it, as when a preview is reloaded.</summary>
    /// <returns><see langword="null"/> if the file was deleted, or is on another gateway.</returns>
    /// <exception cref="HttpRefusal">429 or 503: too many imports are running. The file stays.</exception>
    public ArchiveSpool? TryTake(SubscriberId subscriber, string id)
    {
        RequestTrial.Exclude();
        lock (_lock)
        {
            if (Find(subscriber, id) is not { } file)
                return null;
            var import = limits.Imports.Reserve(LimitHolder.Of(subscriber), 1);
            try
            {
                var spool = new ArchiveSpool(this, file, import);
                file.Users++;
                file.Expiry?.Dispose();
                return spool;
            }
            catch
            {
                import.Dispose();
                throw;
            }
        }
    }

    /// <summary>Reserves disk space for a file's length, and evicts idle files if necessary.</summary>
    /// <remarks>
    /// The limit counts a file only up to <see cref="ImportLimits.ArchiveBytes"/>. That is more than half of it, so only one file at a time is longer, and
    /// only while the disk has room.
    /// </remarks>
    /// <exception cref="HttpRefusal">429 or 503: a limit is reached.</exception>
    /// <exception cref="UnavailableException">The disk would become too full.</exception>
    public void Reserve(SpoolFile file, long length, bool hasArrived)
    {
        if (length > ImportLimits.ArchiveBytes)
        {
            RequireDiskSpace(length - file.Length);
            length = ImportLimits.ArchiveBytes;
        }

        if (file.TryReserve(length))
            return;
        lock (_lock)
        {
            Idle.FindAll(other => other.Subscriber == file.Subscriber).ForEach(Delete);

            // A subscriber's only file may exceed the share, so only the total can refuse it. A second one gets no room at the cost of others.
            var (space, idle) = (limits.TemporaryFiles, Idle);
            var canFit = _files.Count(other => other.Subscriber == file.Subscriber) == 1
                && space.Used - idle.Sum(other => other.Reserved) - file.Reserved + length <= space.Total;
            if (file.TryReserve(length) || (canFit && !hasArrived))
                return;
            foreach (var other in idle.TakeWhile(_ => canFit && !file.TryReserve(length)))
                Delete(other);
            file.Reserve(length);
        }
    }

    /// <summary>Ends one use of a file. After the last one, the file becomes idle or is deleted.</summary>
    public void Release(SpoolFile file)
    {
        lock (_lock)
        {
            if (--file.Users > 0)
                return;
            if (!file.IsKept)
            {
                Delete(file);
                return;
            }

            _files.Remove(file);
            Idle.FindAll(other => other.Subscriber == file.Subscriber).ForEach(Delete);
            if (Idle is { Count: MaximumIdle } idle)
                Delete(idle[0]);
            _files.Add(file);

            // The timer must not keep the request's context alive.
            using (ExecutionContext.SuppressFlow())
                file.Expiry = time.CreateTimer(_ => Expire(file), null, IdleTime, Timeout.InfiniteTimeSpan);
        }
    }

    public void Dispose()
    {
        lock (_lock)
            Idle.ForEach(Delete);
    }

    private static (long Free, long Total) MeasureTemporaryDisk()
    {
        var disk = new DriveInfo(Path.GetTempPath());
        return (disk.AvailableFreeSpace, disk.TotalSize);
    }

    private void RequireDiskSpace(long moreBytes)
    {
        var (free, total) = MeasureDisk();
        if (free - moreBytes < total * FreeDiskShare)
            throw new UnavailableException("The gateway's temporary directory has no room for an archive of this size. Import it in parts of up to 5 GiB.");
    }

    private SpoolFile? Find(SubscriberId subscriber, string id) => _files.Find(file => file.Subscriber == subscriber && file.Id == id);

    private void Expire(SpoolFile file)
    {
        lock (_lock)
        {
            if (file.Users == 0)
                Delete(file);
        }
    }

    private void Delete(SpoolFile file)
    {
        _files.Remove(file);
        file.Dispose();
    }
}
