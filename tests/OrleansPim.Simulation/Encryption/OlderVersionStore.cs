using Google.Protobuf;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Regions.Wire;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Standing;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Seals.Encryption;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Simulation.Encryption;

/// <summary>Gives a process the limits of version 0.4.0, by making unreadable what that version cannot read.</summary>
/// <remarks>An envelope and a marker of format 7 look damaged. A configuration has no key ring, and is refused if it needs reader 5.</remarks>
/// <param name="store">The store.</param>
/// <param name="key">The deployment's integrity key.</param>
/// <param name="originals">The configurations that the process has read from any store, by their write id.</param>
internal sealed class OlderVersionStore(IRegionStore store, RecordKey key, Dictionary<Guid, ReadOnlyMemory<byte>> originals) : IRegionStore
{
    private const uint Reader = 4;
    private const int FormatAt = 4;

    public bool KeepsVersions => store.KeepsVersions;

    public async ValueTask<Blob?> ReadAsync(BlobKey key, CancellationToken cancellationToken) =>
        await store.ReadAsync(key, cancellationToken) is { } blob ? blob with { Content = Limit(key, blob.Content) } : null;

    // The register copies a value that it does not understand, byte for byte.
    public ValueTask<BlobVersion?> TryWriteAsync(BlobKey key, ReadOnlyMemory<byte> content, BlobVersion? expected, CancellationToken cancellationToken) =>
        store.TryWriteAsync(
            key,
            ConfigurationIn(key, content) is { } record && originals.TryGetValue(record.WriteId, out var original) ? With(record, original) : content,
            expected,
            cancellationToken);

    public ValueTask<bool> TryDeleteAsync(BlobKey key, BlobVersion expected, CancellationToken cancellationToken) =>
        store.TryDeleteAsync(key, expected, cancellationToken);

    public ValueTask<BlobPage> ListAsync(string prefix, BlobKey? after, int limit, CancellationToken cancellationToken) =>
        store.ListAsync(prefix, after, limit, cancellationToken);

    public ValueTask CreateAsync(CancellationToken cancellationToken) => store.CreateAsync(cancellationToken);

    private static RegisterRecord? ConfigurationIn(BlobKey name, ReadOnlyMemory<byte> content) =>
        name == StoreBlobs.Configuration && RegisterRecordCodec.TryRead(content, ConfigurationRegister.Name, out var record) == RecordDamage.None
        && record!.Accepted.Version > 0 ? record : null;

    private ReadOnlyMemory<byte> Limit(BlobKey name, ReadOnlyMemory<byte> content)
    {
        if (ConfigurationIn(name, content) is { } record)
        {
            originals[record.WriteId] = record.Payload;
            var message = ConfigurationMessage.Parser.ParseFrom(record.Payload.Span);
            (message.KeyRing, message.MinimumReader) = (null, message.MinimumReader > Reader ? uint.MaxValue : message.MinimumReader);
            return With(record, message.ToByteArray());
        }

        if (BlobEnvelope.KeyOf(content.Span) is null && StoreMarker.TryRead(content.Span)?.Secret is null)
            return content;
        var unknown = content.ToArray();
        unknown[FormatAt] = byte.MaxValue;
        return unknown;
    }

    private ReadOnlyMemory<byte> With(RegisterRecord record, ReadOnlyMemory<byte> payload) =>
        RegisterRecordCodec.ToBytes(record with { Payload = payload }, new RecordSealer(key, isDemanded: true));
}
