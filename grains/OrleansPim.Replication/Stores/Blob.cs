namespace OrleansPim.Replication.Stores;

/// <summary>Represents the data that a region store has under one key.</summary>
/// <param name="Content">The content, of at most <see cref="IRegionStore.MaximumContentLength"/> bytes. The caller may keep it.</param>
/// <param name="Version">The token that a conditional write of the same key expects.</param>
public readonly record struct Blob(ReadOnlyMemory<byte> Content, BlobVersion Version)
{
    /// <summary>The id of the key with which the content was decrypted; <see langword="null"/> if it is returned as stored.</summary>
    internal ulong? EncryptedWith { get; init; }
}
