using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Seals.Encryption;
using OrleansPim.Replication.Stores;
using OrleansPim.TestKit.Simulation;

namespace OrleansPim.Simulation.Registers;

/// <summary>Reads the stores for the checkers, with every integrity key and without the key ring.</summary>
/// <remarks>Checkers ask after every step, so a record or marker is parsed again only when its bytes were replaced.</remarks>
internal sealed class StoredBlobs(RegisterWorld world, RecordSeals seals)
{
    private readonly Dictionary<(int Region, BlobKey Key), (ReadOnlyMemory<byte> Stored, object? Value)> _parsed = [];

    /// <summary>A deployment's first integrity key, and its successors.</summary>
    public static IReadOnlyList<RecordKey> IntegrityKeys { get; } =
    [
        new("the record key of simulated worlds, for all"),
        .. Enumerable.Range(1, 3).Select(number => new RecordKey($"integrity key number {number} of simulated worlds")),
    ];

    /// <summary>Returns the content of an intact envelope, and any other bytes unchanged.</summary>
    public ReadOnlyMemory<byte> Decrypt(BlobKey key, ReadOnlyMemory<byte> stored) => TryDecrypt(key, stored) is { } content ? content : stored;

    /// <summary>Returns the content of an intact envelope; otherwise <see langword="null"/>.</summary>
    public byte[]? TryDecrypt(BlobKey key, ReadOnlyMemory<byte> stored) =>
        BlobEnvelope.KeyOf(stored.Span) is { } id
        && world.Processes.FindLast(static process => process.Supervisor.Configuration is not null)?.Supervisor.Configuration is { } known
        && seals.DataKeys.Find(known.Deployment, id) is { } dataKey
            ? BlobEnvelope.TryOpen(dataKey, key.Value, stored.Span)
            : null;

    /// <summary>Returns a store's blob, decrypted; <see langword="null"/> if it is absent.</summary>
    public ReadOnlyMemory<byte>? Content(int region, BlobKey key) =>
        world.Stores[region].Peek(key) is { } blob ? Decrypt(key, blob.Content) : default(ReadOnlyMemory<byte>?);

    /// <summary>Returns a store's marker, if it is intact and authentic.</summary>
    public StoreMarker? Marker(int region) => Parse(region, StoreMarker.Key, content => StoreMarker.TryRead(content.Span, seals));

    /// <summary>Returns a store's record, if it is intact and authentic.</summary>
    public RegisterRecord? Record(int region, RegisterName name) =>
        Parse(region, name.Key, content => RegisterRecordCodec.TryRead(content, name, seals, out var record) == RecordDamage.None ? record : null);

    /// <summary>Fails the run if a process writes plaintext.</summary>
    public void RequireEnvelope(NetworkRequest write)
    {
        if (!StoreBlobs.Contains(write.Key) && BlobEnvelope.KeyOf(write.Content.Span) is null)
            world.Fail("plaintext", $"{write.Process} writes {write.Key} to r{write.Region} without encryption.");
    }

    private T? Parse<T>(int region, BlobKey key, Func<ReadOnlyMemory<byte>, T?> parse)
        where T : class
    {
        if (world.Stores[region].Peek(key) is not { } blob)
            return null;
        if (!_parsed.TryGetValue((region, key), out var known) || !known.Stored.Equals(blob.Content))
            _parsed[(region, key)] = known = (blob.Content, parse(Decrypt(key, blob.Content)));
        return (T?)known.Value;
    }
}
