namespace OrleansPim.Grains.Items;

/// <summary>Limits the bytes that each device adds to the history, which keeps every version of an item in every region.</summary>
/// <remarks>
/// A faulty device may store one contact hundreds of times a second, while the quota counts one contact. So a device may store twice the quota at once,
/// enough to upload everything twice, and then one quota a day. Other devices and deletions are never refused. Only this activation knows the levels.
/// Not thread-safe: all calls on the grain's scheduler.
/// </remarks>
internal sealed class HistoryAllowance(TimeProvider time)
{
    /// <summary>The bytes that every device may store each second, however low the quota is.</summary>
    public const long MinimumRate = 4 * 1024;

    /// <summary>Enough for all devices of a subscriber, and a replacement for each.</summary>
    private const int MaximumDevices = 2 * State.SubscriberLimits.Devices;

    private readonly Dictionary<DeviceId, LeakyBucket> _buckets = [];

    /// <summary>Returns whether a device has to wait. The quota is in bytes; <see langword="null"/> means no limit.</summary>
    public bool IsSpent(DeviceId device, long? quota) => quota is { } limit && BucketOf(device, limit).LevelAt(time.GetMonotonicTime()) > 2.0 * limit;

    /// <summary>Counts bytes that a device has stored.</summary>
    public void Spend(DeviceId device, long? quota, long bytes)
    {
        if (quota is { } limit)
            BucketOf(device, limit).Add(bytes, time.GetMonotonicTime());
    }

    private LeakyBucket BucketOf(DeviceId device, long quota)
    {
        if (!_buckets.TryGetValue(device, out var bucket))
        {
            _buckets.MakeRoom(MaximumDevices, other => other.EmptyAt);
            _buckets[device] = bucket = new LeakyBucket(MinimumRate, TimeSpan.FromSeconds(1));
        }

        // The quota may have changed since the last call.
        bucket.Leak = Math.Max(MinimumRate, (double)quota / TimeSpan.SecondsPerDay);
        return bucket;
    }
}
