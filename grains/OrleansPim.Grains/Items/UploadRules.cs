using OrleansPim.Grains.State;
using OrleansPim.Replication.Blobs;

namespace OrleansPim.Grains.Items;

/// <summary>Which changes of uploads can never succeed, whatever the subscriber has. Pure.</summary>
internal static class UploadRules
{
    /// <exception cref="InvalidException">The change breaks a rule.</exception>
    public static void Check(UploadChange change)
    {
        ArgumentNullException.ThrowIfNull(change);
        CheckText(change.Upload.Key, UploadId.MaximumKeyLength, "The key of an upload");
        if (change is BeginUpload begin)
            Check(begin);
        if (change is RecordUpload record)
            Check(record);
    }

    private static void Check(BeginUpload begin)
    {
        Require(begin.Length is null or >= 0 && begin.LargestFile >= 0, "A length must not be negative.");
        Require(
            begin.Version is null or { Length: <= BeginUpload.MaximumVersionLength },
            $"The version of a file must have at most {BeginUpload.MaximumVersionLength} characters.");
        Require(begin.Folder is null == begin.Name is null, "An upload needs both a folder and a name, or neither.");
        if (begin is not { Folder: { } folder, Name: { } name })
            return;
        ChangeRules.Check(folder);
        ChangeRules.CheckNew(name);
        Require(folder.Kind == CollectionKind.Photos, "Only uploads to a photo folder can resume.");
    }

    private static void Check(RecordUpload record)
    {
        if (record.Part is not null)
            CheckText(record.Part, UploadPart.MaximumNameLength, "The name of a part");
        Require(
            record is { Offset: >= 0 and <= ContentReference.LargestFile, FirstChunk: >= 0, Length: null or >= 0, HashState: not null }
            && record.PartOffset >= 0 && record.PartOffset <= record.Offset
            && record.Chunks is { Count: <= RecordUpload.MaximumChunks } && record.Chunks.Count == UploadTable.ChunkCount(record.Offset) - record.FirstChunk
            && record.Chunks.All(chunk => BlobHash.TryParse(chunk.Value, out _)),
            $"The progress of an upload must name the chunks up to its offset, at most {RecordUpload.MaximumChunks} at once.");
    }

    private static void CheckText(string? text, int maximum, string what) => Require(
        text is { Length: > 0 } && text.Length <= maximum && text.All(letter => letter is >= ' ' and <= '~'),
        $"{what} must have 1 to {maximum} printable ASCII characters.");

    private static void Require(bool holds, string rule)
    {
        if (!holds)
            throw new InvalidException(InvalidReason.Argument, rule);
    }
}
