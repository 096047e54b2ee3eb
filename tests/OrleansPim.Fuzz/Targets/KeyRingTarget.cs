using System.IO.Hashing;
using OrleansPim.Fuzz.Specimens;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Repair.Encryption;
using OrleansPim.Replication.Repair.Standing;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Seals.Encryption;

namespace OrleansPim.Fuzz.Targets;

/// <summary>A configuration with a key ring. A damaged ring may fail to open, but never yields a wrong key, and a rotation keeps its keys.</summary>
internal static class KeyRingTarget
{
    private static readonly RecordKey Next = new("the next integrity key of all specimens");
    private static readonly DataKey[] Keys = [SpecimenKeys.DataKeyOf(SpecimenKeys.Former), SpecimenKeys.DataKeyOf(SpecimenKeys.Active)];

    public static RecordTarget Create()
    {
        var seals = Open(SpecimenKeys.Configuration);
        return Array.TrueForAll(Keys, key => seals.DataKeys.Find(SpecimenStore.Deployment, key.Id) is not null)
            ? new RecordTarget("key ring", ConfigurationRegister.Name, SpecimenKeys.Configuration.ToBytes(), 0, (_, payload) => Task.FromResult(Read(payload)))
            : throw new InvalidOperationException("The undamaged key ring cannot be opened.");
    }

    private static RecordSeals Open(ClusterConfiguration configuration)
    {
        var seals = new RecordSeals([Next]);
        seals.DataKeys.Open(configuration.Keys, configuration.SecretsIn(SpecimenKeys.Markers));
        return seals;
    }

    private static ulong Read(ReadOnlyMemory<byte> payload)
    {
        var configuration = ClusterConfiguration.Read(payload);
        var seals = Open(configuration);
        foreach (var wrap in configuration.KeyRing?.Wraps ?? [])
        {
            if (seals.DataKeys.Find(configuration.Deployment, wrap.Key) is { } opened
                && !Array.Exists(Keys, key => key.Id == opened.Id && key.Secret.SequenceEqual(opened.Secret)))
                throw new InvalidOperationException($"The ring yields a wrong key {opened.Id}.");
        }

        var rotated = new KeyRingChanges(seals, SpecimenKeys.Markers).Rotate(configuration, Next.Id, rewritesPhotos: false);
        if (Array.Exists(Keys, key => configuration.KeyRing?.HasUsed(key.Id) == true && rotated.KeyRing?.HasUsed(key.Id) != true
            && seals.DataKeys.Find(configuration.Deployment, key.Id) is not null && configuration.KeyRing.Active == SpecimenKeys.Active.Id))
            throw new InvalidOperationException("A rotation has dropped a key.");
        return XxHash64.HashToUInt64(configuration.ToBytes());
    }
}
