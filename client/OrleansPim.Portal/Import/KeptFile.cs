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

    /// <summary>Copies it into a temporary file, chunk by chunk.</summary>
    /// <returns><see langword="false"/> if it was collected as garbage meanwhile.</returns>
    public async Task<bool> TryCopyAsync(SubscriberClient subscriber, ArchiveSpool spool, CancellationToken cancellationToken)
    {
        foreach (var chunk in Content.Chunks)
        {
            if (await subscriber.ReadChunkAsync(chunk, cancellationToken) is not { } part)
                return false;
            await spool.AppendAsync(part, cancellationToken);
        }

        return true;
    }

    private static string PurposeOf(Visit visit) => $"import {visit.Subscriber.Id}";
}
