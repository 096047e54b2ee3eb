using System.IO.Hashing;
using System.Runtime.InteropServices;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Capacity;

/// <summary>The newest logins that wait for their subscriber's next commit. They outlive the activations, but not the process.</summary>
/// <remarks>
/// A note only saves a commit, so any may be lost. The table has two generations, and drops the older one when the newer one is full. Thread-safe.
/// </remarks>
/// <param name="generationLength">The most notes of a generation. With the default, the table takes at most 18 MB.</param>
internal sealed class LoginNotes(int generationLength = 300_000)
{
    private readonly Lock _gate = new();
    private Dictionary<ulong, long> _newer = [];
    private Dictionary<ulong, long> _older = [];

    /// <summary>Notes a login, in place of the device's previous one.</summary>
    public void Add(SubscriberId subscriber, StoredDevice device, DateTimeOffset time)
    {
        var key = KeyOf(subscriber, device);
        lock (_gate)
        {
            _older.Remove(key);
            _newer[key] = time.UtcTicks;
            if (_newer.Count >= generationLength)
                (_older, _newer) = (_newer, []);
        }
    }

    /// <summary>Removes a device's note, and returns its time; <see langword="null"/> if there is none.</summary>
    public DateTimeOffset? Take(SubscriberId subscriber, StoredDevice device)
    {
        var key = KeyOf(subscriber, device);
        lock (_gate)
            return _newer.Remove(key, out var ticks) || _older.Remove(key, out ticks) ? new DateTimeOffset(ticks, TimeSpan.Zero) : null;
    }

    // The time of creation tells a device from a successor with the same label.
    private static ulong KeyOf(SubscriberId subscriber, StoredDevice device) => Hash(device.Id, (long)Hash(subscriber.Value, device.CreatedUnixMs));

    private static ulong Hash(string text, long seed) => XxHash3.HashToUInt64(MemoryMarshal.AsBytes(text.AsSpan()), seed);
}
