namespace OrleansPim.Outbound.Push;

/// <summary>Delays push messages so that neither a device's quota nor a push service's rate limit is exceeded.</summary>
/// <remarks>Thread-safe. A device has at most one message in the line of its host, so a busy device delays no other.</remarks>
internal sealed class PushPacer(PushOptions options, TimeProvider time)
{
    private readonly Lock _lock = new();
    private readonly long _start = time.GetTimestamp();
    private readonly Dictionary<string, int> _rates = options.ReadHostLimits()!;
    private readonly PaceTable<(SubscriberId, DeviceId, string), DevicePace> _devices = new();
    private readonly PaceTable<(string, int), HostPace> _hosts = new();

    private TimeSpan Now => time.GetElapsedTime(_start);

    /// <summary>Waits until a message may be sent to this device at this address, and counts it as sent.</summary>
    /// <returns><see langword="false"/>, at once, if too many messages already wait for the host.</returns>
    public async Task<bool> WaitAsync(SubscriberId subscriber, DeviceId deviceId, Uri address, CancellationToken cancellationToken)
    {
        HostPace host;
        DevicePace device;
        lock (_lock)
        {
            host = FindHost(address);
            if (host.Waiting >= host.MaximumWaiting)
                return false;
            device = FindDevice(subscriber, deviceId, host);
            host.Waiting++;
            device.Waiting++;
        }

        try
        {
            await PassAsync(device, () => PassAsync(host, static () => Task.CompletedTask, cancellationToken), cancellationToken);
            return true;
        }
        finally
        {
            lock (_lock)
            {
                host.Waiting--;
                device.Waiting--;
            }
        }
    }

    /// <summary>Records the response to a message. Errors can pause the device or the host.</summary>
    public void Record(SubscriberId subscriber, DeviceId deviceId, Uri address, PushAnswer answer)
    {
        lock (_lock)
        {
            var host = FindHost(address);
            host.Record(subscriber, answer, Now);
            FindDevice(subscriber, deviceId, host).Record(answer, Now);
        }
    }

    private DevicePace FindDevice(SubscriberId subscriber, DeviceId deviceId, HostPace host) =>
        _devices.Find((subscriber, deviceId, host.Name), Now, static () => new DevicePace());

    private HostPace FindHost(Uri address)
    {
        var name = address.IdnHost.TrimEnd('.');
        return _hosts.Find((name, address.Port), Now, () => new HostPace(name, _rates.GetValueOrDefault(name, options.MessagesPerMinute)));
    }

    // The inner wait is that for the host. A device's message is counted only after it, so that messages do not bunch up behind a paused host.
    private async Task PassAsync(Pace pace, Func<Task> inner, CancellationToken cancellationToken)
    {
        await pace.Line.WaitAsync(cancellationToken);
        try
        {
            // A pause can begin or grow during the delay. Timers count whole milliseconds.
            while (Remaining(pace) is { Ticks: > 0 } wait)
                await Task.Delay(TimeSpan.FromMilliseconds(Math.Ceiling(wait.TotalMilliseconds)), time, cancellationToken);
            await inner();
            lock (_lock)
                pace.Count(Now);
        }
        finally
        {
            pace.Line.Release();
        }
    }

    private TimeSpan Remaining(Pace pace)
    {
        lock (_lock)
            return pace.Due - Now;
    }
}

/// <summary>The paces of devices or hosts, in bounded memory. Not thread-safe.</summary>
internal sealed class PaceTable<TKey, TPace>
    where TKey : notnull
    where TPace : Pace
{
    /// <summary>The maximum number of entries. It is twice the capacity of the queue, so at least half of a full table is idle.</summary>
    public const int Capacity = 2 * HintQueue<int, string>.Capacity;

    private static readonly TimeSpan SweepInterval = TimeSpan.FromMinutes(10);

    private readonly Dictionary<TKey, TPace> _paces = [];
    private TimeSpan _sweptAt;

    public int Count => _paces.Count;

    /// <summary>Returns the entry for a key, or adds it. A full table first drops the idle entries that are closest to expiry.</summary>
    public TPace Find(TKey key, TimeSpan now, Func<TPace> create)
    {
        if (_paces.TryGetValue(key, out var known))
            return known;
        var idle = _paces.Where(entry => entry.Value.Waiting == 0);
        if (now - _sweptAt >= SweepInterval)
        {
            Remove(idle.Where(entry => entry.Value.Expiry <= now));
            _sweptAt = now;
        }

        if (_paces.Count >= Capacity)
            Remove(idle.OrderBy(entry => entry.Value.Expiry).Take(Capacity / 4));
        return _paces[key] = create();
    }

    private void Remove(IEnumerable<KeyValuePair<TKey, TPace>> entries)
    {
        foreach (var entry in entries.ToList())
            _paces.Remove(entry.Key);
    }
}
