using OrleansPim.Gateway.ImportExport;
using OrleansPim.Portal.Frame;

namespace OrleansPim.Portal.Import;

/// <summary>A file between its preview and its import, for whichever gateway gets the next request.</summary>
/// <param name="Name">What its owner calls it.</param>
/// <param name="Content">Where it lies among the subscriber's contents. No item names it, so it is garbage from the start.</param>
internal sealed record KeptFile(string Name, ContentReference Content)
{
    /// <summary>The longest file that is kept, in bytes: 16 MiB. An address names each of its chunks.</summary>
    public const int MaximumLength = 16 * ContentReference.ChunkLength;

    /// <returns><see langword="null"/> if the text is none that <see cref="Close"/> made for this subscriber.</returns>
    public static KeptFile? Open(Visit visit, string text) => visit.Supplies.Envelope.Open<KeptFile>(PurposeOf(visit), text);

    /// <summary>What stands for it in an address or a form.</summary>
    public string Close(Visit visit) => visit.Supplies.Envelope.Close(PurposeOf(visit), this);

    /// <summary>Takes it to a file that is gone once it is closed.</summary>
    /// <returns><see langword="null"/> if it was collected as garbage meanwhile.</returns>
    public async Task<FileStream?> ReadAsync(SubscriberClient subscriber, CancellationToken cancellationToken)
    {
        using var bytes = new MemoryStream((int)Content.Length);
        foreach (var chunk in Content.Chunks)
        {
            if (await subscriber.ReadChunkAsync(chunk, cancellationToken) is not { } part)
                return null;
            bytes.Write(part);
        }

        bytes.Position = 0;
        return await ArchiveSpool.ReadAsync(bytes, cancellationToken);
    }

    private static string PurposeOf(Visit visit) => $"import {visit.Subscriber.Id}";
}
