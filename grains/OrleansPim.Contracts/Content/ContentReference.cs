using System.ComponentModel;

namespace OrleansPim.Contracts.Content;

/// <summary>
/// A reference to a body longer than <see cref="PutItem.MaximumInlineLength"/>. The body consists of immutable chunks, which are on a quorum of regions before
/// anything refers to them.
/// </summary>
[GenerateSerializer, Immutable, Alias("pim.ContentReference")]
public sealed record ContentReference
{
    /// <summary>The length of every chunk but the last, in bytes: 1 MiB.</summary>
    public const int ChunkLength = 1024 * 1024;

    /// <summary>The maximum length of content, in bytes (4 GiB). The hashes of its chunks must fit into one ledger entry.</summary>
    /// <remarks>Only a photo or video may exceed 128 MiB, and only once the upgrade from version 0.2.0 is finalized.</remarks>
    public const long LargestFile = 4096L * ChunkLength;

    /// <summary>The maximum length until the upgrade to version 0.6.0 is finalized, in bytes (1 GiB). Earlier versions cannot read longer content.</summary>
    public const long MaximumLengthBeforeFinalizing = 1024L * ChunkLength;

    /// <summary>The maximum length that every version accepts, in bytes (1 GiB). Programs may cast it to an int. Use <see cref="LargestFile"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public const long MaximumLength = MaximumLengthBeforeFinalizing;

    /// <summary>Gets the SHA-256 of the whole content, as 64 lower-case hexadecimal digits.</summary>
    [Id(0)]
    public required string Sha256 { get; init; }

    /// <summary>Gets the length of the content, in bytes.</summary>
    [Id(1)]
    public required long Length { get; init; }

    /// <summary>Gets the chunks, in order.</summary>
    [Id(2)]
    public required IReadOnlyList<ChunkId> Chunks { get; init; }
}
