using System.Text.Json;
using OrleansPim.Contracts.Identity;
using OrleansPim.Silo.Settings;
using OrleansPim.Stores.Files;

namespace OrleansPim.Silo.Regions.Start;

/// <summary>Records devices that have seen a newer state than was restored. A device reveals this only once, and operators query it later.</summary>
/// <remarks>Stored in the data folder, one line per device. Thread-safe. File errors are only logged, and the entry stays in memory.</remarks>
internal sealed partial class AheadDevices(NodeOptions options, TimeProvider time, ILogger<AheadDevices> logger) : IAsyncDisposable
{
    /// <summary>The maximum number of recorded subscribers. A longer report would be of no use.</summary>
    private const int MaximumCount = 100_000;

    /// <summary>Older entries are ignored on loading, as no longer relevant.</summary>
    private static readonly TimeSpan MaximumAge = TimeSpan.FromDays(90);

    private readonly Lock _turn = new();
    private readonly string _path = NodeFiles.AheadDevices(options);
    private readonly LineFile _file = new(NodeFiles.AheadDevices(options));
    private Dictionary<string, IReadOnlyList<AheadDevice>>? _devices;
    private Task? _saving;
    private bool _hasUnsaved;

    /// <summary>The devices of one subscriber.</summary>
    public IReadOnlyList<AheadDevice> Of(string subscriber)
    {
        lock (_turn)
            return Load().TryGetValue(subscriber, out var devices) ? devices : [];
    }

    /// <summary>Records a device. It is reported once per collection, and the highest sequence is kept.</summary>
    public void Note(SubscriberId subscriber, DeviceId? device, long seen, long common)
    {
        var one = new AheadDevice(subscriber.Value, device?.Value ?? string.Empty, seen, common, time.GetUtcNow());
        lock (_turn)
        {
            if (!TryAdd(Load(), one))
                return;
            _file.Queue(JsonSerializer.Serialize(one));
            _hasUnsaved = true;
            _saving ??= SaveAsync();
        }
    }

    /// <summary>Waits until the disk has all devices.</summary>
    public ValueTask DisposeAsync()
    {
        lock (_turn)
            return new ValueTask(_saving ?? Task.CompletedTask);
    }

    // After a restore, many grains call Note at once. One pool thread syncs for all of them, so that no grain waits for the disk.
    private async Task SaveAsync()
    {
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        while (TakeUnsaved())
        {
            try
            {
                _file.Save();
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                LogNotWritten(_path, exception);
            }
        }
    }

    private bool TakeUnsaved()
    {
        lock (_turn)
        {
            if (!_hasUnsaved)
                _saving = null;
            return Interlocked.Exchange(ref _hasUnsaved, false);
        }
    }

    private static bool TryAdd(Dictionary<string, IReadOnlyList<AheadDevice>> devices, AheadDevice one)
    {
        var known = devices.GetValueOrDefault(one.Subscriber) ?? [];
        if (known.Any(other => other.Device == one.Device && other.Seen >= one.Seen) || (known.Count == 0 && devices.Count >= MaximumCount))
            return false;
        devices[one.Subscriber] = [.. known.Where(other => other.Device != one.Device), one];
        return true;
    }

    private Dictionary<string, IReadOnlyList<AheadDevice>> Load()
    {
        if (_devices is not null)
            return _devices;
        _devices = new Dictionary<string, IReadOnlyList<AheadDevice>>(StringComparer.Ordinal);
        try
        {
            foreach (var line in _file.Read())
            {
                if (TryRead(line) is { } one && time.GetUtcNow() - one.At < MaximumAge)
                    TryAdd(_devices, one);
            }
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            LogNotRead(_path, exception);
        }

        return _devices;
    }

    private static AheadDevice? TryRead(string line)
    {
        try
        {
            return JsonSerializer.Deserialize<AheadDevice>(line);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    [LoggerMessage(5310, LogLevel.Warning, "A device that is ahead of the restored data could not be recorded in {Path}; 'pim impact' forgets it when the node "
        + "stops.")]
    private partial void LogNotWritten(string path, Exception exception);

    [LoggerMessage(5311, LogLevel.Warning, "{Path} cannot be read: 'pim impact' does not know which devices are ahead of the restored data.")]
    private partial void LogNotRead(string path, Exception exception);
}

/// <summary>A device that has seen a newer state than was restored.</summary>
/// <param name="Subscriber">The subscriber's id.</param>
/// <param name="Device">Its id; empty if that is not known.</param>
/// <param name="Seen">The newest change that it had seen.</param>
/// <param name="Common">The newest of those changes that the ledger still has.</param>
/// <param name="At">When it was detected.</param>
internal sealed record AheadDevice(string Subscriber, string Device, long Seen, long Common, DateTimeOffset At);
