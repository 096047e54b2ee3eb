using OrleansPim.Replication.Blobs;

namespace OrleansPim.Vault.Packs;

/// <summary>A footer's description of one piece: a part of a pack with one subscriber's data.</summary>
/// <param name="Subscriber">The subscriber's id.</param>
/// <param name="Kind">The kind of data.</param>
/// <param name="Sha256">The hash of the data before encryption. For a content chunk, it is also the chunk's name.</param>
/// <param name="Offset">Where it begins in the pack.</param>
/// <param name="Length">The stored length in bytes.</param>
internal sealed record PackPiece(string Subscriber, PieceKind Kind, BlobHash Sha256, long Offset, int Length)
{
    /// <summary>The sequence of its first entry. It equals <see cref="Last"/> for a state, and is 0 for content.</summary>
    public long First { get; init; }

    /// <summary>The sequence of its last entry, inclusive; 0 for content.</summary>
    public long Last { get; init; }

    /// <summary>The previous hash of its first entry; <see langword="null"/> for a state and for content.</summary>
    public BlobHash? PreviousHash { get; init; }

    /// <summary>The hash of its last entry; <see langword="null"/> for content.</summary>
    public BlobHash? LastHash { get; init; }

    /// <summary>The time of its last entry, which does not order entries; <see langword="null"/> for content.</summary>
    public DateTimeOffset? LastTime { get; init; }

    /// <summary>The <see cref="Keys.SubscriberKey.Id"/> of the key that decrypts it; <see langword="null"/> if it is not encrypted.</summary>
    public string? Key { get; init; }

    /// <summary>The account's deletion time, if the piece's entries or state record one. A later piece may restore the account.</summary>
    public DateTimeOffset? DeletedAt { get; init; }

    /// <summary>Why an operator accepted a fork, or why a state stands in for a pending history; <see langword="null"/> for all other pieces.</summary>
    public string? Reason { get; init; }
}

/// <summary>What a piece of a pack holds.</summary>
internal enum PieceKind
{
    /// <summary>A run of entries, as a <c>SegmentRecord</c> without a frame.</summary>
    Entries,

    /// <summary>The whole state at one entry, as a <c>SnapshotChunkRecord</c> without a frame.</summary>
    State,

    /// <summary>One chunk of a photo or of a long body, as it is. With a last hash, it is a <see cref="PackWriter.AddFormer">former state</see>.</summary>
    Content,

    /// <summary>Entries that do not continue the vault's history.</summary>
    Fork,

    /// <summary>A <see cref="State"/> that an operator accepted as the valid history, although it contradicted the vault's.</summary>
    Accepted,

    /// <summary>A marker without data: the account is erased permanently, with all its earlier pieces. It names the key to discard.</summary>
    Ended,
}
