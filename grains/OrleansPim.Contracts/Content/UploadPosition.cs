using System.Globalization;

namespace OrleansPim.Contracts.Content;

/// <summary>Marks a chunk as the continuation of an upload, so that a silo can tell uploads in progress from abandoned ones.</summary>
/// <remarks>
/// The position is sent in the request context, so a silo before 0.5.0 ignores it. A chunk without one counts as an upload of its own. Thread-safe.
/// </remarks>
/// <param name="First">The upload's first chunk.</param>
/// <param name="Offset">How many bytes of the upload precede the chunk.</param>
public sealed record UploadPosition(ChunkId First, long Offset)
{
    private const string Key = "pim.upload";

    /// <summary>Gets the position of the current flow, or <see langword="null"/> if there is no valid one.</summary>
    public static UploadPosition? Announced => RequestContext.Get(Key) is string text && text.Split('\n') is [var first, var number, ..]
        && long.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var offset) && offset <= ContentReference.MaximumLength
            ? new UploadPosition(new ChunkId(first), offset)
            : null;

    /// <summary>Attaches the position to all later calls of the calling <see langword="async"/> method, until that method returns.</summary>
    public void Announce() => RequestContext.Set(Key, string.Create(CultureInfo.InvariantCulture, $"{First.Value}\n{Offset}"));
}
