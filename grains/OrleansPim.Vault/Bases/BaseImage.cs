using Google.Protobuf;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Format;
using OrleansPim.Replication.Ledger.Upkeep;
using OrleansPim.Vault.Files;
using OrleansPim.Vault.History;
using OrleansPim.Vault.Keys;
using OrleansPim.Vault.Runs;
using OrleansPim.Vault.Sorted.Format;

namespace OrleansPim.Vault.Bases;

/// <summary>The decrypted state of a base: a packed snapshot that a restore copies to the regions as it is.</summary>
/// <param name="Reference">The reference by which a ledger's head names the snapshot.</param>
/// <param name="Blobs">The snapshot and its chunks, by their hashes.</param>
/// <param name="Memory">The state, with the sequence and hash of its last entry.</param>
internal sealed record BaseImage(SnapshotReference Reference, IReadOnlyDictionary<BlobHash, ReadOnlyMemory<byte>> Blobs, LedgerMemory<SubscriberState> Memory)
{
    /// <summary>The record of a subscriber who has no verified state, and is restored from all runs.</summary>
    public static ReadOnlyMemory<byte> Unverified => ReadOnlyMemory<byte>.Empty;

    /// <summary>The time of the state's entry.</summary>
    public DateTimeOffset Time => DateTimeOffset.FromUnixTimeMilliseconds(Reference.TimeUnixMs);

    /// <summary>Decrypts and parses the state of a history's base.</summary>
    /// <param name="history">A history that has a base.</param>
    /// <param name="keys">The subscribers' keys.</param>
    /// <param name="mayBePartial">Whether the bodies of items and the remembered requests stay unparsed. Such a state must never be stored.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns><see langword="null"/> if its key is gone, or this version cannot use it.</returns>
    /// <exception cref="Storage.VaultUnavailableException">The keys cannot be read.</exception>
    public static async Task<BaseImage?> TryOpenAsync(VaultHistory history, KeyRing keys, bool mayBePartial, CancellationToken cancellationToken)
    {
        if (history.Base is not { } stored || await keys.FindAsync(history.Subscriber.Value, stored.Key, cancellationToken) is not { } key
            || SaltedCipher.TryDecrypt(key.Secret, stored.Encrypted.Span) is not { } bytes)
        {
            return null;
        }

        try
        {
            var snapshot = BaseSnapshot.Parser.ParseFrom(bytes);
            var reference = SnapshotReference.Parser.ParseFrom(snapshot.Reference);
            var blobs = snapshot.Blobs.Select(blob => (Hash: BlobHash.Of(blob.Span), blob.Memory)).DistinctBy(blob => blob.Hash).ToDictionary();
            var state = await SnapshotReader.ReadAsync(
                hash => Task.FromResult(blobs.TryGetValue(hash, out var blob) ? blob : throw new CorruptReplicasException("A base lacks a blob.")),
                reference,
                mayBePartial,
                mayBePartial ? new BuilderWithoutRequests() : SubscriberState.NewBuilder());
            return new BaseImage(reference, blobs, new LedgerMemory<SubscriberState>(state, stored.Chain));
        }
        catch (Exception exception) when (exception is InvalidProtocolBufferException or CorruptReplicasException)
        {
            return null;
        }
    }

    /// <summary>Creates the record of an account that has ended.</summary>
    public static ReadOnlyMemory<byte> WriteEnded(VaultHistory history) => Describe(history, history.Tip).ToByteArray();

    /// <summary>Creates the record of a subscriber whose state was compared with the regions.</summary>
    /// <param name="history">What the state was replayed from.</param>
    /// <param name="verified">The state, with the sequence and hash of its last entry.</param>
    /// <param name="time">The time of that entry.</param>
    /// <param name="keys">The subscribers' keys.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="Storage.VaultUnavailableException">The keys cannot be read.</exception>
    /// <exception cref="CorruptReplicasException">The snapshot reads back as another state (rule D2).</exception>
    public static async Task<ReadOnlyMemory<byte>> WriteAsync(
        VaultHistory history, LedgerMemory<SubscriberState> verified, DateTimeOffset time, KeyRing keys, CancellationToken cancellationToken)
    {
        // The key of the newest piece, so that erasing the account's keys erases its bases. No key is created for a cache.
        var id = history.Pieces is [.., var newest] ? newest.Piece.Key : history.Base?.Key;
        if (id is null || await keys.FindAsync(history.Subscriber.Value, id, cancellationToken) is not { } key)
            return Unverified;

        var record = Describe(history, verified.Chain);
        record.Key = id;
        record.Snapshot = UnsafeByteOperations.UnsafeWrap(history.Base is { } same && same.Chain == verified.Chain && same.Key == id
            ? same.Encrypted
            : SaltedCipher.Encrypt(key.Secret, await PackAsync(verified, time, cancellationToken)));
        return record.ToByteArray();
    }

    private static async Task<byte[]> PackAsync(LedgerMemory<SubscriberState> memory, DateTimeOffset time, CancellationToken cancellationToken)
    {
        var (reference, blobs) = await SnapshotWriter.PackAsync(memory.State, memory.Chain, time, cancellationToken);
        var readBack = new SnapshotReadBack();
        foreach (var blob in blobs)
            readBack.Add(BlobHash.Of(blob), blob);
        await readBack.CheckAsync(memory.State, reference);
        return new BaseSnapshot { Reference = reference.ToByteString(), Blobs = { blobs.Select(blob => UnsafeByteOperations.UnsafeWrap(blob)) } }.ToByteArray();
    }

    private static BaseRecord Describe(VaultHistory history, EntryChain tip)
    {
        var record = new BaseRecord
        {
            Sequence = tip.Sequence,
            LastHash = tip.Hash.ToByteString(),
            IsEnded = history.IsEnded,
            EndedKeys = { history.EndedKeys.Distinct(StringComparer.Ordinal) },
            Content = { history.Content.Values.Select(PieceCodec.ToBaseRecord) },
        };
        if (history.DeletedAt is { } deleted)
            record.DeletedAt = deleted.UtcTicks;
        if (history.Acceptance is { } acceptance)
            (record.AcceptedAt, record.AcceptedReason) = (acceptance.At.UtcTicks, acceptance.Reason);
        return record;
    }

    /// <summary>Skips the remembered requests, which take half of the parsing. A restore copies them with the snapshot, and a summary has none.</summary>
    private sealed class BuilderWithoutRequests : ILedgerStateBuilder<SubscriberState>
    {
        private static readonly byte RequestTag = (byte)WireFormat.MakeTag(StateRecord.RequestFieldNumber, WireFormat.WireType.LengthDelimited);

        private readonly SubscriberStateBuilder _builder = new();

        public void Add(ReadOnlyMemory<byte> record)
        {
            if (!record.Span.StartsWith(RequestTag))
                _builder.Add(record);
        }

        public SubscriberState Build() => _builder.Build();

        public SubscriberState BuildPartial() => _builder.BuildPartial();
    }
}
