using System.IO.Hashing;
using OrleansPim.Fuzz.Mutations;
using OrleansPim.Fuzz.Specimens;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Standing;
using OrleansPim.Replication.Repair.Witness;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Stores;
using OrleansPim.TestKit.Simulation;

namespace OrleansPim.Fuzz.Targets;

/// <summary>A sealed marker, witness or record that somebody without the key changed: the checksum fits, and nothing of it may be believed.</summary>
internal sealed class SealedTarget : IFuzzTarget
{
    private static readonly ReplicaClock Clock = new(TimeProvider.System, TimeSpan.FromMinutes(1));
    private static readonly RegisterName Register = new(new BlobKey("any/register"));

    private readonly SpecimenStore _store = new();
    private readonly RecordSeals _seals = new([new RecordKey("the record key of all specimens here")]);
    private readonly RegionSet _regions;
    private readonly (BlobKey Key, byte[] Original)[] _blobs;

    public SealedTarget()
    {
        _seals.Raise(SealStage.Demanded);
        _regions = _store.NewRegions(_seals);
        _blobs =
        [
            (StoreMarker.Key, MarkerTarget.Marker.ToBytes(_seals.Sealer)),
            (StoreMarker.Key, SpecimenKeys.Markers[0].ToBytes(_seals.Sealer)),
            (WitnessRecord.Key, WitnessTarget.Record.ToBytes(_seals.Sealer)),
            (Register.Key, SpecimenRecords.Write(Register, new byte[300], _seals.Sealer)),
        ];
        _store.Add(StoreMarker.Key, new StoreMarker(SpecimenStore.Deployment, SpecimenStore.RegionAt(0), SpecimenStore.Incarnation).ToBytes(_seals.Sealer));
    }

    public string Name => "sealed";

    public FuzzCase Next(SeededRandom random)
    {
        var (key, original) = _blobs[random.Next(_blobs.Length)];
        var bytes = Checksums.Reseal(ByteMutation.Apply(random, original, out var damage));
        return new FuzzCase(bytes, damage, Digest(original), IsResealed: false, async () =>
        {
            _store.Damage(new Dictionary<BlobKey, ReadOnlyMemory<byte>> { [key] = bytes });
            return await IsBelievedAsync(key) ? Digest(bytes) : throw new CorruptReplicasException("It is not believed.");
        });
    }

    private async Task<bool> IsBelievedAsync(BlobKey key)
    {
        if (key == StoreMarker.Key)
            return (await MarkerReader.ReadAsync(_regions.Regions[0], Clock, CancellationToken.None)).State == MarkerState.Found;
        if (key == WitnessRecord.Key)
            return (await WitnessReader.ReadAsync(_regions.Regions[0], Clock, CancellationToken.None)).Record is not null;
        return (await ReplicaReader.ReadAsync(_regions.Regions[0], Register, _regions.ConfigurationId, Clock, CancellationToken.None)).Kind == AnswerKind.Record;
    }

    private static ulong Digest(byte[] bytes) => XxHash64.HashToUInt64(bytes);
}
