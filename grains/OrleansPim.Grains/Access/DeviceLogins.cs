namespace OrleansPim.Grains.Access;

/// <summary>Keeps each device's last login time in the activation's memory. The ledger records it only about once a day (<see cref="LastUse"/>).</summary>
/// <remarks>Not thread-safe: all calls on the grain's scheduler. It holds only devices that existed during this activation.</remarks>
internal sealed class DeviceLogins(TimeProvider time)
{
    private readonly Dictionary<DeviceId, DateTimeOffset> _logins = [];

    /// <summary>Records a successful login.</summary>
    public void Note(DeviceId device) => _logins[device] = time.GetUtcNow();

    /// <summary>Returns the devices, each with the later of its stored and its in-memory time of last use.</summary>
    public IReadOnlyList<DeviceInfo> Complete(IReadOnlyList<DeviceInfo> devices) => [.. devices.Select(Complete)];

    private DeviceInfo Complete(DeviceInfo device) =>
        _logins.TryGetValue(device.Id, out var login) && !(device.LastUsedAt >= login) ? device with { LastUsedAt = login } : device;
}
