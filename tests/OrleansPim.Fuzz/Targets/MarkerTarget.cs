using System.IO.Hashing;
using OrleansPim.Fuzz.Mutations;
using OrleansPim.Fuzz.Specimens;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Standing;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Stores;
using OrleansPim.TestKit.Simulation;

namespace OrleansPim.Fuzz.Targets;

/// <summary>A store's marker, which says which incarnation it is.</summary>
internal sealed class MarkerTarget : IFuzzTarget
{
    private static readonly ReplicaClock Clock = new(TimeProvider.System, TimeSpan.FromMinutes(1));
    public static readonly StoreMarker Marker =
        new(SpecimenStore.Deployment, SpecimenStore.RegionAt(0), SpecimenStore.Incarnation, new StoreIncarnation(SpecimenStore.Deployment), Since: 3);

    // Formats 2 and 7.
    private static readonly (StoreMarker Marker, byte[] Bytes)[] Originals =
        [(Marker, Marker.ToBytes()), (SpecimenKeys.Markers[0], SpecimenKeys.Markers[0].ToBytes(new RecordSealer(SpecimenKeys.Active, isDemanded: true)))];

    private readonly SpecimenStore _store = new();
    private readonly Region _region;

    public MarkerTarget() => _region = _store.NewRegions().Regions[0];

    public string Name => "marker";

    public FuzzCase Next(SeededRandom random)
    {
        var isResealed = random.Chance(0.6);
        var (stored, original) = random.Pick(Originals);
        var bytes = isResealed ? Checksums.Reseal(ByteMutation.Apply(random, original, out var damage)) : ByteMutation.Apply(random, original, out damage);
        return new FuzzCase(bytes, damage, Digest(stored), isResealed, async () =>
        {
            _store.Damage(new Dictionary<BlobKey, ReadOnlyMemory<byte>> { [StoreMarker.Key] = bytes });
            var finding = await MarkerReader.ReadAsync(_region, Clock, CancellationToken.None);
            return finding is { State: MarkerState.Found, Marker: { } marker } ? Digest(marker) : throw new CorruptReplicasException(finding.Reason);
        });
    }

    private static ulong Digest(StoreMarker marker) =>
        XxHash64.HashToUInt64(System.Text.Encoding.UTF8.GetBytes($"{marker} {marker.ConfigurationId} {marker.Secret?.ToBase64()}"));
}
