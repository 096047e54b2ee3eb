namespace OrleansPim.Client.Uploads;

/// <summary>Describes the bytes that one call adds to an upload. An upload uses either offsets or named parts.</summary>
public sealed record UploadPiece
{
    /// <summary>Gets the position of the first byte in the file: at most <see cref="UploadInfo.Offset"/>. A <see cref="Part"/> ignores it.</summary>
    public long Offset { get; init; }

    /// <summary>Gets the name of the part. A new part continues the file, and a known one is repeated from its first byte.</summary>
    public string? Part { get; init; }

    /// <summary>Gets the announced length of the piece in bytes. Without it, a part whose stream ends early without an error counts as complete.</summary>
    public long? Length { get; init; }

    /// <summary>Gets the length of the whole file in bytes, for protocols that announce it with each piece.</summary>
    public long? FileLength { get; init; }
}
