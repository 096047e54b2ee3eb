using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Witness;
using OrleansPim.Replication.Stores;
using OrleansPim.TestKit.Simulation;

namespace OrleansPim.Simulation.Registers;

/// <summary>Makes stores and single blobs forget, as far as the protocol promises to survive it.</summary>
/// <remarks>
/// At most f replicas of anything may have forgotten at a time, with a rebuild or a repair in between. One schedule is outside the
/// promise and is not made: a blob is not deleted while a quorum of others lacks it, since then a silent region would leave
/// nobody to contradict the absence (rule V2a).
/// </remarks>
internal sealed class StoreFaults(RegisterWorld world)
{
    private const int Remembered = 6;
    private readonly SeededRandom _random = world.SplitRandom();
    private readonly HashSet<(int Region, RegisterName Name)> _harmed = [];
    private readonly Dictionary<(int Region, BlobKey Key), byte[]> _harmedBlobs = [];
    private readonly HashSet<int> _forgetting = [];
    private readonly Dictionary<int, StoreIncarnation?> _forgedIdentities = [];
    private readonly List<(StoreIncarnation? Incarnation, IReadOnlyDictionary<BlobKey, Blob>? Blobs)>[] _copies =
        [.. world.Stores.Select(_ => new List<(StoreIncarnation?, IReadOnlyDictionary<BlobKey, Blob>?)>())];

    /// <summary>Whether a store is back in time and not yet under a new incarnation.</summary>
    public bool IsAnyRolledBack => world.RolledBack is { } back && world.IsRolledBack(back.Region);

    /// <summary>Takes a copy of a store, to restore it some day.</summary>
    public void Remember()
    {
        if (!world.Profile.RollsBack)
            return;
        var region = _random.Next(world.Stores.Length);
        if (_copies[region].Count == Remembered)
            _copies[region].RemoveAt(_random.Next(Remembered));
        _copies[region].Add((world.LifeOf(region), world.Stores[region].TakeSnapshot()));
    }

    /// <summary>Makes one store or one blob forget, unless too much has been forgotten already.</summary>
    public void Inject(FaultKind kind, int region)
    {
        // What was mended on a disk that stores nothing may be as it was after a power cut.
        _forgetting.RemoveWhere(harmed => IsLasting(harmed) && world.IsGood(harmed) && !MayBeQuarantined(harmed));
        _harmed.RemoveWhere(harm => IsLasting(harm.Region) && (world.Vote(harm.Region, harm.Name) is not null || !world.IsGood(harm.Region)));
        foreach (var (harm, content) in _harmedBlobs.Where(harm => IsLasting(harm.Key.Region) && IsMended(harm.Key.Region, harm.Key.Key, harm.Value)).ToList())
            _harmedBlobs.Remove(harm);
        var forgetful = _harmed.Select(harm => harm.Region).Concat(_harmedBlobs.Keys.Select(harm => harm.Region)).Concat(_forgetting).ToHashSet();

        // A rebuilt region votes before it has the photos, so it still counts as lost if another whole store is to be lost. Single blobs have their own guard.
        var isForgery = kind is FaultKind.MarkerForged or FaultKind.WitnessForged;
        var losesStore = isForgery || kind is FaultKind.StoreWiped or FaultKind.StoreDeleted or FaultKind.StoreRolledBack;
        if (losesStore && world.HasLedgers && world.Configuration() is { } known)
            forgetful.UnionWith(Enumerable.Range(0, world.Stores.Length).Where(store => store != region && known.LacksContent(new RegionName($"r{store}"))));

        // A region that is being replaced is one of those that may be lost, until the other is a whole member or it is rebuilt itself.
        if (world.Profile.Spares > 0 && world.IsReplacing)
            forgetful.Add(0);
        if (world.Configuration() is null || !world.IsGood(region) || forgetful.Contains(region) || forgetful.Count >= world.Profile.Regions - world.Quorum)
            return;
        if (isForgery)
            ForgeIdentity(kind, region);
        else if (losesStore)
            ForgetStore(kind, region);
        else if (world.HasLedgers && _random.Chance(0.5))
            HarmImmutable(kind, region);
        else
            HarmBlob(kind, region);
    }

    private bool IsLasting(int region) => !world.Stores[region].HasFailingDisk;

    // A late write may mend a forged witness. A process that has read the forgery still quarantines the store, until it has a new incarnation.
    private bool MayBeQuarantined(int region) => _forgedIdentities.TryGetValue(region, out var forged) && forged == world.LifeOf(region);

    private void ForgetStore(FaultKind kind, int region)
    {
        var store = world.Stores[region];
        if (kind == FaultKind.StoreRolledBack)
        {
            if (_copies[region].Count == 0 || IsAnyRolledBack)
                return;
            var copy = _random.Pick(_copies[region]);

            // A copy that is too young for the witness is known only to who was there; the others go away with the old settings.
            if (world.Profile.Spares > 0 && copy.Blobs is { } blobs && !world.IsWitnessed(region, blobs))
                return;
            RollBack(region, copy);
        }
        else
        {
            world.Remove(region);
            if (kind == FaultKind.StoreWiped)
                store.CreateAsync(CancellationToken.None).AsTask().GetAwaiter().GetResult();
        }

        _forgetting.Add(region);
        Happened(kind, region, "the store");
    }

    // Whoever owns one store writes there what he likes, but for what only a record key makes.
    private void ForgeIdentity(FaultKind kind, int region)
    {
        var store = world.Stores[region];
        if (IsAnyRolledBack || store.Peek(StoreMarker.Key) is not { } marker || store.Peek(WitnessRecord.Key) is not { } witness
            || !world.IsWitnessed(region, new Dictionary<BlobKey, Blob> { [StoreMarker.Key] = marker }))
            return;
        _forgedIdentities[region] = world.LifeOf(region);
        if (kind == FaultKind.MarkerForged)
            world.ForgeIdentity(region, StoreMarker.Key, StoreForgery.OfMarker(marker.Content.Span, world.Ids));
        else
            world.ForgeIdentity(region, WitnessRecord.Key, StoreForgery.OfWitness(witness.Content.Span));
        _forgetting.Add(region);
        Happened(kind, region, "its identity");
    }

    private void RollBack(int region, (StoreIncarnation? Incarnation, IReadOnlyDictionary<BlobKey, Blob>? Blobs) copy)
    {
        var incarnation = world.LifeOf(region)!.Value;
        var isWitnessed = copy.Blobs is null || world.IsWitnessed(region, copy.Blobs);
        var isRestarted = isWitnessed && _random.Chance(0.5);
        foreach (var process in world.Living.ToList())
        {
            // Either everybody stops, and whoever starts beside the copy has to find out by the witness. Or everybody is told, which stands
            // for the next look of a process that lives: what it does before is in the window.
            if (isRestarted)
                process.Gate.Kill();
            else
                process.Regions.Regions.SingleOrDefault(known => known.Name.Value == $"r{region}")?.Quarantine(incarnation, "An operator restores an older copy.");
        }

        world.Restore(region, copy.Blobs);
        if (copy.Incarnation is { } former)
            world.RolledBack = (region, former, isWitnessed);
        for (var count = 0; isRestarted && count < world.Profile.ProcessCount; count++)
            world.StartProcess().Begin();
        if (isRestarted)
            world.Reach("all processes start beside a store that is back in time");
    }

    private void HarmBlob(FaultKind kind, int region)
    {
        var name = _random.Pick(world.Histories).Name;
        var others = Enumerable.Range(0, world.Stores.Length).Count(
            other => other != region && world.Vote(other, name) is not null && world.Stores[other].IsDurable(name.Key));
        if (world.Vote(region, name) is null || others < world.Quorum)
            return;
        switch (kind)
        {
            case FaultKind.BlobDeleted:
                world.Stores[region].Lose(name.Key);
                break;
            case FaultKind.BlobTorn:
                world.Stores[region].Damage(name.Key, bytes => bytes[..^(1 + _random.Next(bytes.Length - 1))]);
                break;
            case FaultKind.RecordForged:
                world.Forge(region, name.Key, StoreForgery.OfRecord(world.Vote(region, name)!, _random));
                break;
            case FaultKind.BlobSwapped:
                world.Stores[region].Damage(name.Key, _ => OtherBlob(region, name));
                break;
            default:
                world.Stores[region].Damage(name.Key, Flip);
                break;
        }

        _harmed.Add((region, name));
        Happened(kind, region, name.Key.Value);
    }

    // Only what a quorum of the others holds whole: the promise is to survive the loss of any one copy.
    private void HarmImmutable(FaultKind kind, int region)
    {
        var keys = world.Stores[region].TakeSnapshot()?.Keys.Where(IsImmutable).Order().ToList() ?? [];
        if (keys.Count == 0)
            return;
        var key = _random.Pick(keys);
        var content = world.Blobs.Content(region, key)!.Value.ToArray();
        var others = Enumerable.Range(0, world.Stores.Length).Count(
            other => other != region && world.IsGood(other) && world.Stores[other].IsDurable(key)
                && world.Blobs.Content(other, key) is { } copy && copy.Span.SequenceEqual(content));
        if (others < world.Quorum)
            return;
        if (kind == FaultKind.BlobDeleted)
            world.Stores[region].Lose(key);
        else if (kind == FaultKind.BlobTorn)
            world.Stores[region].Damage(key, bytes => bytes[..^(1 + _random.Next(bytes.Length - 1))]);
        else if (kind == FaultKind.BlobSwapped)
            world.Stores[region].Damage(key, _ => world.Stores[region].Peek(_random.Pick(keys))!.Value.Content.ToArray());
        else
            world.Stores[region].Damage(key, Flip);
        _harmedBlobs[(region, key)] = content;
        Happened(kind, region, key.Value);
    }

    private static bool IsImmutable(BlobKey key) =>
        key.Value.StartsWith(LedgerKeys.SegmentPrefix, StringComparison.Ordinal)
        || key.Value.StartsWith(LedgerKeys.SnapshotPrefix, StringComparison.Ordinal)
        || key.Value.StartsWith(LedgerKeys.IndexPrefix, StringComparison.Ordinal)
        || key.Value.StartsWith(LedgerKeys.ContentPrefix, StringComparison.Ordinal);

    // What no other store holds any more was collected as garbage: nobody misses it.
    private bool IsMended(int region, BlobKey key, byte[] content) =>
        !world.IsGood(region)
        || (world.Blobs.Content(region, key) is { } found && found.Span.SequenceEqual(content))
        || !Array.Exists(world.Stores, store => store.Peek(key) is not null);

    private byte[] Flip(byte[] bytes)
    {
        bytes[_random.Next(bytes.Length)] ^= (byte)(1 << _random.Next(8));
        return bytes;
    }

    private byte[] OtherBlob(int region, RegisterName name)
    {
        var other = _random.Pick(world.Histories).Name;
        var key = other == name ? StoreMarker.Key : other.Key;
        return world.Stores[region].Peek(key)?.Content.ToArray() ?? [];
    }

    private void Happened(FaultKind kind, int region, string what)
    {
        world.Network.Count(kind);
        world.Network.Say($"FAULT {kind}: {what} in r{region}");
        world.CheckDurability();
    }
}
