namespace OrleansPim.Replication.Repair.Rebuild;

/// <summary>Adapts a rebuild's share of the stores' time, so that it takes no more than its target rate needs.</summary>
/// <param name="time">The clock.</param>
/// <remarks>
/// Until the region is rebuilt, one more loss stops the service, so a rebuild must keep a minimum rate. Above that rate, commits have priority. A store's spare
/// capacity is unknown and varies, so the duration of the last batch sets the share for the next. Not thread-safe.
/// </remarks>
internal sealed class RebuildUrgency(TimeProvider time)
{
    /// <summary>The target rate: 2,000 blobs a second for 1,000 small subscribers, plus half as much for the listings before and after.</summary>
    public const int BlobsPerSecond = 3_000;

    private const double Step = 0.1;

    private long _lastAt = time.GetTimestamp();

    /// <summary>The rebuild's priority, from 0 (commits get all the time that they need) to 1 (the rebuild does).</summary>
    public double Share { get; private set; } = 0.5;

    /// <summary>Adjusts the share after a batch has been completed.</summary>
    /// <param name="blobs">The number of blobs since the last call.</param>
    public void Learn(int blobs)
    {
        var took = time.GetElapsedTime(_lastAt);
        _lastAt = time.GetTimestamp();
        var isLate = took.TotalSeconds * BlobsPerSecond > blobs;
        Share = Math.Clamp(Share + (isLate ? Step : -Step), 0, 1);
    }
}
