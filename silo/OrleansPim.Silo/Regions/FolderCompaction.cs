using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Stores;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Regions;

/// <summary>Knows which folder regions may have plaintext in the unused parts of their files, and rewrites a file without those parts.</summary>
/// <remarks>
/// Thread-safe. Each file has a mark that says that it has no such plaintext. A new file has the mark, loses it when a silo sees the deployment unencrypted,
/// and gets it back from a compaction after the conversion. The mark is inside the file, so an older copy that is put back brings its own.
/// </remarks>
internal sealed class FolderCompaction(ConfiguredRegions stores, RegionSupervisor supervisor, NodeSettings settings, TimeProvider time) : IPeriodicJob
{
    private static readonly TimeSpan ConfigurationPause = TimeSpan.FromMilliseconds(50);

    private volatile string[]? _unmarked;
    private bool _isRunning;

    /// <summary>The regions that may have old plaintext, although the deployment is encrypted. That is all of them until their marks were read.</summary>
    public IReadOnlyList<string> PlaintextRegions =>
        supervisor.Configuration is { KeyRing.IsConverted: true } configuration && !WasAlwaysEncrypted(configuration) ? _unmarked ?? Regions : [];

    /// <summary>The names of the folder regions.</summary>
    public IReadOnlyList<string> Regions => [.. stores.Set.Regions.Select(region => region.Name.Value).Where(stores.Folders.ContainsKey)];

    public TimeSpan Period => TimeSpan.FromSeconds(10);

    public bool RunsAtStart => true;

    /// <inheritdoc/>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        // This waits instead of skipping the first run. By the next run, a new file could have received plaintext while still marked as free of it.
        ClusterConfiguration? configuration;
        while ((configuration = supervisor.Configuration) is null)
            await Task.Delay(ConfigurationPause, time, cancellationToken);
        if (WasAlwaysEncrypted(configuration))
            return;
        var unmarked = new List<string>();
        foreach (var name in Regions)
        {
            if (await LacksMarkAsync(name, isEncrypted: configuration.KeyRing?.Active is not null, cancellationToken))
                unmarked.Add(name);
        }

        _unmarked = [.. unmarked];
    }

    /// <summary>Begins a compaction unless one is running; call <see cref="End"/> afterwards. Two at once could block the writes of two regions.</summary>
    public bool TryBegin() => !Interlocked.Exchange(ref _isRunning, true);

    /// <summary>Allows the next compaction.</summary>
    public void End() => Volatile.Write(ref _isRunning, false);

    /// <summary>Rewrites the file of one of <see cref="Regions"/>. That region takes no writes meanwhile.</summary>
    /// <returns>The file's new size in bytes.</returns>
    /// <exception cref="RegionUnavailableException">It failed or was canceled; the region's data is unchanged.</exception>
    public async Task<long> CompactAsync(string region, CancellationToken cancellationToken)
    {
        var isConverted = supervisor.Configuration is { KeyRing: { Active: not null, IsConverted: true } };
        var bytes = await stores.Folders[region].CompactAsync(marks: isConverted, cancellationToken);
        if (isConverted)
            _unmarked = [.. (_unmarked ?? Regions).Where(name => name != region)];
        return bytes;
    }

    // Version 0.5.0 sets no marks, but a single node that it created has had a key from the start.
    private bool WasAlwaysEncrypted(ClusterConfiguration configuration) =>
        configuration is { IsCreatedWithKeyRing: true, KeyRing.Active: not null } && settings.Node.Role == NodeRole.All;

    private async Task<bool> LacksMarkAsync(string region, bool isEncrypted, CancellationToken cancellationToken)
    {
        try
        {
            return !await stores.Folders[region].CheckMarkAsync(removes: !isEncrypted, cancellationToken);
        }
        catch (RegionUnavailableException)
        {
            // The region's diagnosis reports the failure.
            return !isEncrypted || _unmarked?.Contains(region) == true;
        }
    }
}
