using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Seals.Encryption;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Register;

/// <summary>Forges blobs as an attacker could who can write one region but has no integrity key. Drills and simulations use it.</summary>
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

    /// <summary>Forges a blob: a well-formed record that outranks all others or, for any other blob, a copy with one bit flipped.</summary>
    public static byte[] Of(BlobKey key, ReadOnlyMemory<byte> content)
    {
        if (RegisterRecordCodec.TryRead(content, new RegisterName(key), out var record) == RecordDamage.None)
            return RegisterRecordCodec.ToBytes(Exceed(record!), Stranger);
        var changed = content.ToArray();
        changed[changed.Length / 2] ^= 1;
        return changed;
    }

    /// <summary>Returns a record with a much higher ballot and version, and a different payload.</summary>
    public static RegisterRecord Exceed(RegisterRecord record)
    {
        var ballot = new Ballot(record.Promised.Round + Lead, record.Promised.Proposer);
        return record with { Promised = ballot, Accepted = new AcceptedAt(ballot, record.Accepted.Version + Lead), WriteId = Guid.Empty, Payload = new byte[8] };
    }
}
