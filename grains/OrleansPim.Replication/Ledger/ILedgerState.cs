using Google.Protobuf;
using OrleansPim.Replication.Blobs;

namespace OrleansPim.Replication.Ledger;

/// <summary>The state that results from applying a ledger's entries. Immutable.</summary>
/// <typeparam name="TSelf">The type itself.</typeparam>
internal interface ILedgerState<TSelf>
    where TSelf : class, ILedgerState<TSelf>
{
    /// <summary>The state before the first entry.</summary>
    static abstract TSelf Empty { get; }

    /// <summary>Begins to read a snapshot.</summary>
    static abstract ILedgerStateBuilder<TSelf> NewBuilder();

    /// <summary>The state after <paramref name="entry"/>: a function of the two and of nothing else, no clock and no configuration.</summary>
    /// <exception cref="Errors.CorruptReplicasException">This version cannot understand the entry.</exception>
    TSelf Apply(Entry entry);

    /// <summary>The content that the state names.</summary>
    IEnumerable<BlobHash> Content { get; }

    /// <summary>The content that <paramref name="entry"/> names, whether it was named before or not.</summary>
    static abstract IEnumerable<BlobHash> ContentOf(Entry entry);

    /// <summary>The digest, which every release must compute alike; <see langword="null"/> if this kind of state has none.</summary>
    LedgerDigest? Digest => null;

    /// <summary>Compares this state with what was read from its snapshot, without the code that writes snapshots.</summary>
    /// <returns>One result for each small part, so that the caller can yield between them: whether the part is equal.</returns>
    IEnumerable<bool> CompareWith(TSelf readBack) => [];

    /// <summary>A small projection of the state for the head to carry; <see langword="null"/> if there is none of at most so many bytes.</summary>
    ByteString? Summarize(int maximumLength) => null;

    /// <summary>About how long a snapshot of this state would be at most, uncompressed, in bytes; <see cref="long.MaxValue"/> if that is unknown.</summary>
    long StoredLength => long.MaxValue;

    /// <summary>The records of a snapshot, made one by one as they are enumerated.</summary>
    IEnumerable<ReadOnlyMemory<byte>> ToRecords();

    /// <summary>The same state in fewer bytes, as records that only reader 3 understands.</summary>
    IEnumerable<PackedRecord> ToPackedRecords() => ToRecords().Select(PackedRecord.Plain);

    /// <summary>Whether it was read without the deferred records of its snapshot. Entries can be applied to it; using what it lacks throws.</summary>
    bool IsPartial => false;
}

/// <summary>One record of a packed snapshot.</summary>
/// <param name="Bytes">The record.</param>
/// <param name="UnpackedLength">The length of the plain records that it replaces.</param>
/// <param name="IsDeferred">Whether a partial state does without it. Such records are compressed already, and are read after all others.</param>
internal readonly record struct PackedRecord(ReadOnlyMemory<byte> Bytes, int UnpackedLength, bool IsDeferred)
{
    /// <summary>A record that packing leaves as it is.</summary>
    public static PackedRecord Plain(ReadOnlyMemory<byte> bytes) => new(bytes, bytes.Length, IsDeferred: false);
}

/// <summary>Collects the records of a snapshot into a state.</summary>
/// <typeparam name="TState">The state.</typeparam>
internal interface ILedgerStateBuilder<TState>
{
    /// <summary>Takes the next record, in the order in which they were written.</summary>
    /// <exception cref="Errors.CorruptReplicasException">The record cannot be understood.</exception>
    void Add(ReadOnlyMemory<byte> record);

    /// <summary>The state.</summary>
    /// <exception cref="Errors.CorruptReplicasException">Records are missing, or contradict each other.</exception>
    TState Build();

    /// <summary>The state, when the deferred records were left out on purpose.</summary>
    /// <inheritdoc cref="Build"/>
    TState BuildPartial() => Build();
}
