using OrleansPim.Replication.Regions;

namespace OrleansPim.Replication.Blobs;

/// <summary>Limits the writes to slower regions that continue after a quorum has stored a blob. Each such write holds its blob in memory.</summary>
/// <remarks>Not thread-safe: all calls and continuations on one scheduler.</remarks>
internal sealed class LateCopies(TimeProvider time)
{
    /// <summary>The maximum number of pending copies per region: 8, which are 8 MiB of a photo.</summary>
    public const int Maximum = 8;

    /// <summary>How long a writer waits for a region at that limit before it continues without the region.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(500);

    private readonly Dictionary<RegionName, List<Task<RegionAnswer>>> _owed = [];
    private readonly HashSet<RegionName> _slow = [];

    /// <summary>Tracks a copy that its writer no longer awaits.</summary>
    public void Add(RegionName region, Task<RegionAnswer> copy)
    {
        if (!_owed.TryGetValue(region, out var owed))
            _owed.Add(region, owed = []);
        owed.Add(copy);
    }

    /// <summary>Waits, for a bounded time, until no region has too many pending copies.</summary>
    /// <returns>The regions that still have too many.</returns>
    public async Task<IReadOnlyCollection<RegionName>> WaitAsync(CancellationToken cancellationToken)
    {
        var behind = await FindBehindAsync();
        if (behind.TrueForAll(_slow.Contains))
            return behind;

        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var over = Task.Delay(Patience, time, stop.Token);
        while (!over.IsCompleted && behind.Exists(region => !_slow.Contains(region)))
        {
            await Task.WhenAny([over, .. behind.SelectMany(region => _owed[region])]);
            behind = await FindBehindAsync();
        }

        stop.CancelHere();
        cancellationToken.ThrowIfCancellationRequested();
        _slow.UnionWith(behind);
        return behind;
    }

    private async Task<List<RegionName>> FindBehindAsync()
    {
        foreach (var (region, owed) in _owed)
        {
            // Only completed tasks are awaited, so the loop never yields and the lists cannot change.
            foreach (var copy in owed)
            {
                if (copy.IsCompletedSuccessfully && await copy is { Failure: null })
                    _slow.Remove(region);
            }
            owed.RemoveAll(copy => copy.IsCompleted);
        }

        // After a wait for a region has timed out, the region gets one blob at a time until a write succeeds.
        return [.. _owed.Where(region => region.Value.Count >= (_slow.Contains(region.Key) ? 1 : Maximum)).Select(region => region.Key)];
    }
}
