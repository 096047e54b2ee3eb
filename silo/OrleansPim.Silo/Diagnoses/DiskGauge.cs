namespace OrleansPim.Silo.Diagnoses;

/// <summary>Measures the free space of a folder's disk in the background, so callers never block.</summary>
internal sealed class DiskGauge(string folder)
{
    private volatile DiskSpace? _space;
    private Task _look = Task.CompletedTask;

    /// <summary>The last measurement; <see langword="null"/> if there is none or it failed.</summary>
    public DiskSpace? Space => _space;

    /// <summary>Starts a measurement unless one is running, so a hung disk blocks at most one thread.</summary>
    public void Look()
    {
        if (_look.IsCompleted)
            _look = LookAsync();
    }

    private async Task LookAsync()
    {
        // Continues on the thread pool.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        try
        {
            var drive = new DriveInfo(folder);
            _space = new DiskSpace(drive.AvailableFreeSpace, drive.TotalSize);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or ArgumentException)
        {
            // The store reports a missing folder.
            _space = null;
        }
    }
}
