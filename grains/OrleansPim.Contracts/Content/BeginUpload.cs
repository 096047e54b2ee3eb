using System.ComponentModel;

namespace OrleansPim.Contracts.Content;

/// <summary>Begins a resumable upload of a photo or video, or finds the unfinished one with this id.</summary>
/// <remarks>
/// An upload with this id starts again at offset 0 if it is finished, or if it has another length, version or target. A new upload also replaces the device's
/// other unfinished uploads to the same target. It is refused at once if the file could not be stored.
/// </remarks>
[GenerateSerializer, Immutable, Alias("pim.BeginUpload")]
public sealed record BeginUpload : UploadChange
{
    /// <summary>The maximum length of <see cref="Version"/>, in characters.</summary>
    public const int MaximumVersionLength = 128;

    /// <summary>Gets the length of the file in bytes, if it is known.</summary>
    [Id(0)]
    public long? Length { get; init; }

    /// <summary>Gets any text that changes when the file does, such as its modification time.</summary>
    [Id(1)]
    public string? Version { get; init; }

    /// <summary>Gets the photo folder that will receive the file, if it is known. Set it together with <see cref="Name"/>.</summary>
    [Id(2)]
    public CollectionId? Folder { get; init; }

    /// <summary>Gets the name that the file will have.</summary>
    [Id(3)]
    public ItemName? Name { get; init; }

    /// <summary>Gets the limit of the file's length in bytes, unless the account's plan sets one.</summary>
    [Id(4)]
    public long LargestFile { get; init; } = ContentReference.LargestFile;

    /// <summary>
    /// Gets a value indicating whether the upload only protects the chunks of one long request from garbage collection. It is not listed, and expires after
    /// an hour. For the client library.
    /// </summary>
    [Id(5), EditorBrowsable(EditorBrowsableState.Never)]
    public bool IsTransient { get; init; }
}
