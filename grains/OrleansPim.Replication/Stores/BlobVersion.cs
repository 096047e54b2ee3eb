namespace OrleansPim.Replication.Stores;

/// <summary>Represents the opaque token of one write to one key of one region store.</summary>
/// <param name="Token">The token, compared by ordinal equality. It is never reused for a key, even after the blob is deleted and recreated.</param>
public readonly record struct BlobVersion(string Token)
{
    /// <inheritdoc/>
    public override string ToString() => Token;
}
