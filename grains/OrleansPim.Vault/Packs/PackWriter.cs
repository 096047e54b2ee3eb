using System.Buffers.Binary;
using System.Security.Cryptography;
using OrleansPim.Grains.State;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Vault.Files;
using OrleansPim.Vault.Keys;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Packs;

/// <summary>Collects the pieces of one pack, and writes it.</summary>
/// <param name="store">The vault's storage.</param>
/// <param name="deployment">The vault's deployment.</param>
/// <param name="previous">The pack before; <see langword="null"/> for the first.</param>
/// <param name="keys">Provides the subscribers' keys and the pack's MAC; <see langword="null"/> for a pack without encryption or MAC.</param>
/// <remarks>Not thread-safe.</remarks>
internal sealed class PackWriter(IVaultStore store, Guid deployment, Pack? previous, KeyRing? keys = null)
{
    /// <summary>The size at which a pack is written. Until then it takes memory in a node that also serves phones.</summary>
    public const int FullLength = 8 * 1024 * 1024;

    /// <summary>A pack with this many pieces is written, so that its footer stays below some 16 MiB.</summary>
    public const int MaximumPieces = 32 * 1024;

    /// <summary>Longer content counts as a photo, and goes into packs of its own.</summary>
    public const int PhotoLength = 64 * 1024;

    private const int MaximumNames = 8;

    private readonly List<PackPiece> _pieces = [];
    private readonly List<ReadOnlyMemory<byte>> _parts = [PackReader.Magic.ToArray()];
    private long _length = PackReader.Magic.Length;

    /// <summary>The pack before. It changes if another pack is written while this one is filled.</summary>
    public Pack? Previous { get; set; } = previous;

    /// <summary>Whether nothing is in it yet.</summary>
    public bool IsEmpty => _pieces.Count == 0;

    /// <summary>Whether it is time to write it.</summary>
    public bool IsFull => Exceeds(FullLength);

    /// <summary>The names of packs that may be deleted once this one is there; <see langword="null"/> for none.</summary>
    public IReadOnlyList<string>? Replaces { get; set; }

    /// <inheritdoc cref="PackFooter.CompleteAt"/>
    public DateTimeOffset? CompleteAt { get; set; }

    /// <summary>Whether the pack has reached the given length, or the maximum number of pieces.</summary>
    public bool Exceeds(int length) => _length >= length || _pieces.Count >= MaximumPieces;

    /// <summary>Serializes a state for a pack. The state replaces entries, so the records are read back and compared first.</summary>
    /// <exception cref="CorruptReplicasException">The records are not those of this state.</exception>
    public static Replication.Ledger.Format.SnapshotChunkRecord RecordsOf(SubscriberState state)
    {
        var (records, readBack) = (new Replication.Ledger.Format.SnapshotChunkRecord(), SubscriberState.NewBuilder());
        records.Records.AddRange(state.ToRecords().Select(record => Google.Protobuf.ByteString.CopyFrom(record.Span)));
        foreach (var record in records.Records)
            readBack.Add(record.Memory);
        return state.CompareWith(readBack.Build()).All(isEqual => isEqual)
            ? records
            : throw new CorruptReplicasException($"The state at entry {state.Sequence} reads back as another one, so it is not written to the vault.")
            {
                IsContradiction = true,
            };
    }

    /// <summary>Adds a run of entries, or of entries of a fork.</summary>
    /// <param name="subscriber">The subscriber.</param>
    /// <param name="kind">The kind of piece: entries or fork.</param>
    /// <param name="entries">At least one, each following the one before.</param>
    public void Add(LedgerId subscriber, PieceKind kind, IReadOnlyList<Entry> entries)
    {
        var record = new Replication.Ledger.Format.SegmentRecord();
        record.Entries.AddRange(entries.Select(entry => entry.Bytes));
        var (first, last) = (entries[0], entries[^1]);
        Add(subscriber, kind, Google.Protobuf.MessageExtensions.ToByteArray(record), piece => piece with
        {
            First = first.Sequence,
            Last = last.Sequence,
            PreviousHash = first.PreviousHash,
            LastHash = last.Hash,
            LastTime = last.Time,
            DeletedAt = AccountEnd.FindDeletion(entries),
        });
    }

    /// <summary>Adds the whole state at one entry.</summary>
    /// <param name="subscriber">The subscriber.</param>
    /// <param name="at">The last entry in the state.</param>
    /// <param name="time">The time of that entry.</param>
    /// <param name="records">The records of the state, as a snapshot holds them.</param>
    /// <param name="reason">Why an operator accepted it as history; <see langword="null"/> if it continues the vault's history.</param>
    public void Add(LedgerId subscriber, EntryChain at, DateTimeOffset time, Replication.Ledger.Format.SnapshotChunkRecord records, string? reason = null) =>
        Add(subscriber, reason is null ? PieceKind.State : PieceKind.Accepted, at, time, records, reason);

    /// <summary>Adds a state in place of a history that a full restore has not copied to the regions yet, and that another vault may have.</summary>
    public void AddStandIn(LedgerId subscriber, EntryChain at, DateTimeOffset time, Replication.Ledger.Format.SnapshotChunkRecord records) =>
        Add(subscriber, PieceKind.State, at, time, records, reason: "pending history");

    /// <summary>Adds a state of the history that an accepted fork replaced. It has the kind of content, so that no version takes it for the current one.</summary>
    public void AddFormer(LedgerId subscriber, EntryChain at, DateTimeOffset time, Replication.Ledger.Format.SnapshotChunkRecord records) => Add(
        subscriber, PieceKind.Content, Google.Protobuf.MessageExtensions.ToByteArray(records),
        piece => piece with { First = at.Sequence, Last = at.Sequence, LastHash = at.Hash, LastTime = time });

    /// <summary>Adds the end of an account, which declares its data up to an entry as erased.</summary>
    /// <param name="subscriber">The subscriber whose account was deleted permanently.</param>
    /// <param name="at">The last entry.</param>
    /// <param name="key">The id of the key to discard; <see langword="null"/> if there was none.</param>
    public void End(LedgerId subscriber, EntryChain at, string? key) => _pieces.Add(
        new PackPiece(subscriber.Value, PieceKind.Ended, BlobHash.Of([]), _length, 0) { First = at.Sequence, Last = at.Sequence, LastHash = at.Hash, Key = key });

    /// <summary>Adds a content chunk.</summary>
    public void Add(LedgerId subscriber, ReadOnlyMemory<byte> chunk) => Add(subscriber, PieceKind.Content, chunk, piece => piece);

    /// <summary>Writes the pack, and before it the keys that it needs.</summary>
    /// <param name="now">The current time. If the clock went back, the name gets the millisecond after the previous pack's time.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="VaultUnavailableException">The pack may or may not have been written.</exception>
    public async Task<Pack> WriteAsync(DateTimeOffset now, CancellationToken cancellationToken)
    {
        if (keys is not null)
            await keys.SaveAsync(now, cancellationToken);
        var footer = PackFooter.Of(deployment, Previous?.Name.ToString(), now, _pieces, Replaces) with { Body = HashOf(_parts), CompleteAt = CompleteAt };
        var earliest = Previous?.Name.Time.AddMilliseconds(1) ?? DateTimeOffset.MinValue;
        var time = now > earliest ? now : earliest;

        // The pack's name must equal the one that a listing gives, which has whole milliseconds.
        time = time.AddTicks(-(time.Ticks % TimeSpan.TicksPerMillisecond));

        // The name may be taken by a damaged pack that this one replaces, so each attempt uses another time.
        for (var attempt = 1; ; attempt++, time = time.AddMilliseconds(1))
        {
            var end = footer.Write(keys?.Seals ?? VaultSeals.None, time);
            var trailer = new byte[PackReader.TrailerLength];
            BinaryPrimitives.WriteInt64BigEndian(trailer, end.Length);
            IReadOnlyList<ReadOnlyMemory<byte>> content = [.. _parts, end, trailer];
            var name = new PackName(time, HashOf(content));
            if (await store.TryCreateAsync(name.Path, content, cancellationToken))
                return new Pack(name, _length + end.Length + trailer.Length, PackFooter.Read(name, end, VaultSeals.None).Footer);
            if (attempt == MaximumNames)
                throw new VaultUnavailableException(
                    $"Cannot write a new pack to the vault {store.Place}: the storage reports that every name tried, up to {name}, already exists.");
        }
    }

    private void Add(
        LedgerId subscriber, PieceKind kind, EntryChain at, DateTimeOffset time, Replication.Ledger.Format.SnapshotChunkRecord records, string? reason) =>
        Add(subscriber, kind, Google.Protobuf.MessageExtensions.ToByteArray(records), piece => piece with
        {
            First = at.Sequence,
            Last = at.Sequence,
            LastHash = at.Hash,
            LastTime = time,
            Reason = reason,
            DeletedAt = AccountEnd.FindDeletion(records),
        });

    private void Add(LedgerId subscriber, PieceKind kind, ReadOnlyMemory<byte> content, Func<PackPiece, PackPiece> describe)
    {
        var (hash, key) = (BlobHash.Of(content.Span), keys?.Of(subscriber.Value));
        if (key is { } known)
            content = SaltedCipher.Encrypt(known.Secret, content.Span);
        _pieces.Add(describe(new PackPiece(subscriber.Value, kind, hash, _length, content.Length) { Key = key?.Id }));
        _parts.Add(content);
        _length += content.Length;
    }

    private static BlobHash HashOf(IReadOnlyList<ReadOnlyMemory<byte>> parts)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var part in parts)
            hash.AppendData(part.Span);
        return BlobHash.Of(Google.Protobuf.ByteString.CopyFrom(hash.GetHashAndReset()));
    }
}
