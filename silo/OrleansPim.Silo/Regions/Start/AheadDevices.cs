using System.Text.Json;
using OrleansPim.Contracts.Identity;
using OrleansPim.Silo.Settings;
using OrleansPim.Stores.Files;

namespace OrleansPim.Silo.Regions.Start;

/// <summary>The devices that had seen more than was brought back: each tells it once, and an operator asks later.</summary>
/// <remarks>Kept in the data folder, a line for each. Thread-safe; never fails: who cannot be written down is remembered until the node stops.</remarks>
internal sealed partial class AheadDevices(NodeOptions options, TimeProvider time, ILogger<AheadDevices> logger) : IAsyncDisposable
{
    /// <summary>No more are remembered: a report of more than these is read by nobody.</summary>
    private const int MaximumCount = 100_000;

    /// <summary>What is older was seen to, or never will be.</summary>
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

    /// <summary>Remembers one; a device comes once for each of its collections, and the furthest counts.</summary>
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

/// <summary>A device that had seen more than was brought back.</summary>
/// <param name="Subscriber">Whose.</param>
/// <param name="Device">Its id; empty if that is not known.</param>
/// <param name="Seen">The newest change that it had seen.</param>
/// <param name="Common">The newest of those changes that is there.</param>
/// <param name="At">When it came.</param>
internal sealed record AheadDevice(string Subscriber, string Device, long Seen, long Common, DateTimeOffset At);
