using System.Numerics;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Repair.Standing;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Seals.Encryption;
using OrleansPim.Replication.Stores;
using OrleansPim.Simulation.Registers;
using OrleansPim.TestKit.Simulation;

namespace OrleansPim.Simulation.Encryption;

/// <summary>Checks the rules K1 to K4 at every write.</summary>
/// <param name="world">The world.</param>
/// <param name="processes">All processes that have started so far.</param>
internal sealed class EncryptionChecker(RegisterWorld world, IEnumerable<SimulatedProcess> processes)
{
    /// <summary>The name of the process that has the limits of <see cref="OlderVersionStore"/>.</summary>
    public const string OlderProcess = "older";

    // For each key, the regions that have stored a ring in which it is active.
    private readonly Dictionary<RecordKeyId, HashSet<int>> _holders = [];
    private readonly List<RecordKeyId> _used = [];
    private readonly PlaintextChecker _plaintext = new(world, processes);

    /// <summary>Whether no quorum exists, so that a forced recovery must write before it can store a ring.</summary>
    public bool IsRecovering { get; set; }

    /// <summary>Starts to observe the network.</summary>
    public void Begin() => (world.Network.OnWriting, world.Network.OnChanged) = (CheckWriting, CheckChange);

    /// <summary>Forgets the earlier keys, when the ring is lost in all regions and the recovery lacks their integrity keys.</summary>
    public void ForgetKeys() => _used.Clear();

    /// <summary>Checks that every set of so many intact regions opens every key that was ever used, without an integrity key (rules K1 and K2).</summary>
    /// <remarks>A set that is smaller than a quorum may lag, so it gets the configuration from all regions.</remarks>
    public void CheckOpening(int size)
    {
        if (_used.Count == 0 || IsRecovering)
            return;
        var intact = Enumerable.Range(0, world.Stores.Length).Where(world.IsGood).ToList();
        foreach (var mask in Enumerable.Range(0, 1 << intact.Count).Where(mask => BitOperations.PopCount((uint)mask) == size))
        {
            var (set, keys) = (intact.Where((_, index) => (mask & (1 << index)) != 0).ToList(), new DataKeys([]));
            var markers = set.ConvertAll(region => world.Blobs.Marker(region)!);
            foreach (var configuration in (size < world.Quorum ? intact : set).Select(ConfigurationIn).OfType<ClusterConfiguration>())
                keys.Open(configuration.Keys, configuration.SecretsIn(markers));
            foreach (var key in _used.Where(key => keys.Find(markers[0].Deployment, key) is null))
                world.Fail("key ring", $"The intact regions r{string.Join(", r", set)} cannot open key {key}.");
        }
    }

    /// <summary>Returns a blob that is not under a key, or a photo that a region lacks; <see langword="null"/> if there is none.</summary>
    public string? FindUnconverted(RecordKeyId active, IEnumerable<BlobKey> photos) => world.Stores.SelectMany((store, region) =>
        from key in store.TakeSnapshot()!.Keys.Union(photos)
        where !StoreBlobs.Contains(key) && !IsStray(key)
        where store.Peek(key) is not { } blob || BlobEnvelope.KeyOf(blob.Content.Span) != active || world.Blobs.TryDecrypt(key, blob.Content) is null
        select $"{key.Value} in r{region}").FirstOrDefault();

    // The names that StrangeBlobs makes, and what a forced recovery sets aside of them.
    private static bool IsStray(BlobKey key) =>
        Array.Exists(["stray-", "nobody-", "/-unreadable/"], part => key.Value.Contains(part, StringComparison.OrdinalIgnoreCase));

    private SimulatedProcess FindProcess(string name) => processes.First(process => process.Gate.Name == name);

    private ClusterConfiguration? ConfigurationIn(int region) =>
        world.Record(region, ConfigurationRegister.Name) is { Accepted.Version: > 0 } record ? ClusterConfiguration.Read(record.Payload) : null;

    private void CheckWriting(NetworkRequest write)
    {
        if (StoreBlobs.Contains(write.Key))
            return;
        var (key, ring) = (BlobEnvelope.KeyOf(write.Content.Span), world.Configuration()?.KeyRing);
        _plaintext.Check(write, isEnvelope: key is not null);
        if (ring is { IsConverted: true } && key != ring.Active)
            world.Reach(key is null ? EncryptionScenario.LatePlaintext : EncryptionScenario.LateEnvelope);
        if (key is not { } id || _used.Contains(id))
            return;
        if (!IsRecovering && (_holders.GetValueOrDefault(id)?.Count ?? 0) < world.Quorum)
            world.Fail("key before use", $"{write.Process} writes {write.Key} under key {id}, which no quorum has in its ring.");
        _used.Add(id);
        CheckOpening(world.Quorum);
    }

    private void CheckChange(NetworkRequest request, Blob? before)
    {
        if (request.Key == StoreBlobs.Configuration && ConfigurationIn(request.Region)?.KeyRing?.Active is { } active)
            (_holders.TryGetValue(active, out var holders) ? holders : _holders[active] = []).Add(request.Region);
        if (request.Key == StoreBlobs.Configuration || request.Key == StoreBlobs.Marker)
            CheckOpening(world.Quorum);
        if (before is not { } replaced)
            return;
        var isOlder = request.Process == OlderProcess;
        if (isOlder && request.Key == StoreBlobs.Marker && StoreMarker.TryRead(replaced.Content.Span)?.Secret is not null)
            world.Fail("older version", $"The older version has destroyed the secret of r{request.Region}.");
        if (BlobEnvelope.KeyOf(replaced.Content.Span) is not { } id || FindProcess(request.Process).Regions.Seals.DataKeys.Find(id) is { } && !isOlder
            || world.Blobs.TryDecrypt(request.Key, replaced.Content) is not { } content)
            return;

        // The older version takes an envelope for damage, and may replace it with the same content.
        if (!isOlder || !request.Content.Span.SequenceEqual(content))
            world.Fail(isOlder ? "older version" : "missing key", $"{request.Process} lacks key {id}, and has replaced {request.Key} in r{request.Region}.");
    }
}
