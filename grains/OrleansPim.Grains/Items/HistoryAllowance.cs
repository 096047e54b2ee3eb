namespace OrleansPim.Grains.Items;

/// <summary>How much each device may have kept for it: whatever it stores stays in the history, in every region, also what it stores again and again.</summary>
/// <remarks>
/// A device with a fault may store one contact hundreds of times a second, and the quota sees one contact. So each device has an allowance that no
/// person needs: twice the quota at once, as for everything it has and for all of that anew, and as much as the quota in each day after. Only that device
/// is refused, deletions never are, and it may go on as soon as it is slower. Known to this activation only. Not thread-safe: all calls on
/// the grain's scheduler.
/// </remarks>
internal sealed class HistoryAllowance(TimeProvider time)
{
    /// <summary>What every device may store each second, however low the quota is: 4 KiB.</summary>
    public const long MinimumRate = 4 * 1024;

    /// <summary>As many as a subscriber may have, and their successors; then all are forgotten.</summary>
    private const int MaximumDevices = 2 * State.SubscriberLimits.Devices;

    private readonly Dictionary<DeviceId, (double Bytes, long At)> _stored = [];

    /// <summary>Whether a device has to wait.</summary>
    /// <param name="device">The device.</param>
    /// <param name="quota">What the subscriber may store, in bytes; <see langword="null"/> for no limit.</param>
    public bool IsSpent(DeviceId device, long? quota) => quota is { } limit && StoredBy(device, limit) > 2.0 * limit;

    /// <summary>A device has made the regions store something.</summary>
    /// <param name="device">The device.</param>
    /// <param name="quota">What the subscriber may store, in bytes; <see langword="null"/> for no limit.</param>
    /// <param name="bytes">How much.</param>
    public void Spend(DeviceId device, long? quota, long bytes)
    {
        if (quota is not { } limit)
            return;
        var stored = StoredBy(device, limit) + bytes;
        if (_stored.Count >= MaximumDevices && !_stored.ContainsKey(device))
            _stored.Clear();
        _stored[device] = (stored, time.GetTimestamp());
    }

    private double StoredBy(DeviceId device, long quota) => _stored.TryGetValue(device, out var stored)
        ? Math.Max(0, stored.Bytes - (time.GetElapsedTime(stored.At).TotalSeconds * Math.Max(MinimumRate, quota / TimeSpan.FromDays(1).TotalSeconds)))
        : 0;
}
