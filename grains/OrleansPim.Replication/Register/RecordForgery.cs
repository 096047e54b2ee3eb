using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Seals.Encryption;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Register;

/// <summary>What somebody can write who may write one region and has no record key: drills and simulations do.</summary>
internal static class RecordForgery
{
    private const int Lead = 1_000;
    private static readonly RecordSealer Stranger = new(new RecordKey("the key of somebody else altogether"), isDemanded: true);

    /// <summary>Like <see cref="Of"/>, but with the ballot of an encrypted record, which an attacker would have to guess.</summary>
    public static byte[] OfStored(BlobKey key, ReadOnlyMemory<byte> stored, DataKeys keys) =>
        BlobEnvelope.KeyOf(stored.Span) is { } id && keys.Find(id) is { } dataKey && BlobEnvelope.TryOpen(dataKey, key.Value, stored.Span) is { } content
        && RegisterRecordCodec.TryRead(content, new RegisterName(key), out _) == RecordDamage.None
            ? Of(key, content)
            : Of(key, stored);

    /// <summary>A blob with other contents that look whole: a record that is newer than all others, or else a changed copy.</summary>
    public static byte[] Of(BlobKey key, ReadOnlyMemory<byte> content)
    {
        if (RegisterRecordCodec.TryRead(content, new RegisterName(key), out var record) == RecordDamage.None)
            return RegisterRecordCodec.ToBytes(Exceed(record!), Stranger);
        var changed = content.ToArray();
        changed[changed.Length / 2] ^= 1;
        return changed;
    }

    /// <summary>A record above all others, which says something else.</summary>
    public static RegisterRecord Exceed(RegisterRecord record)
    {
        var ballot = new Ballot(record.Promised.Round + Lead, record.Promised.Proposer);
        return record with { Promised = ballot, Accepted = new AcceptedAt(ballot, record.Accepted.Version + Lead), WriteId = Guid.Empty, Payload = new byte[8] };
    }
}
