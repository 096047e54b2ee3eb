namespace OrleansPim.Vault.Packs;

/// <summary>A piece, and the pack that contains it.</summary>
internal readonly record struct StoredPiece(Pack Pack, PackPiece Piece)
{
    /// <summary>The piece's bytes as in the pack, if they are in memory already. They are unverified.</summary>
    public ReadOnlyMemory<byte> Copy { get; init; }

    /// <summary>The offset after the piece.</summary>
    public long End => Piece.Offset + Piece.Length;
}
