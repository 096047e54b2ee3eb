using System.IO.Compression;
using System.Text.Json;

namespace OrleansPim.Client.Archive;

/// <summary>Everything a subscriber has, as one archive: the copy of their own.</summary>
/// <remarks>
/// Streams, one chunk in memory. If anything cannot be read, the export ends before the archive's directory is written, so
/// that nobody keeps an incomplete archive for a whole one. Whatever the subscriber had from the beginning to the end is in it, wherever it
/// was moved meanwhile, as it was at some moment of that time; what was moved may be in it twice.
/// </remarks>
internal sealed class ArchiveExport(TimeProvider time)
{
    /// <summary>How often everything is gone over again because something left its place meanwhile.</summary>
    private const int MaximumPasses = 100;

    // What an archive can say of a year.
    private const int FirstYear = 1980;
    private const int LastYear = 2107;

    /// <summary>Writes the archive of the collections that the subscriber has now.</summary>
    public async Task WriteAsync(SubscriberClient client, Stream destination, CancellationToken cancellationToken)
    {
        var info = await client.GetInfoAsync(ReadConsistency.Bounded, cancellationToken).ConfigureAwait(false);
        await WriteAsync(client, info.DeletedAt is null ? info : throw AccountDeletion.Refusal(), destination, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Writes the archive.</summary>
    /// <param name="client">The subscriber's client.</param>
    /// <param name="subscriber">The subscriber's collections when the export starts.</param>
    /// <param name="destination">Receives the archive.</param>
    /// <param name="cancellationToken">Cancels the export.</param>
    public async Task WriteAsync(SubscriberClient client, SubscriberInfo subscriber, Stream destination, CancellationToken cancellationToken)
    {
        using var output = new ArchiveOutput(destination);
        var archive = await ZipArchive.CreateAsync(output, ZipArchiveMode.Create, leaveOpen: true, entryNameEncoding: null, cancellationToken)
            .ConfigureAwait(false);

        // Disposing the archive writes its directory, so a failure must not do that. The archive holds nothing but memory.
        await WriteAsync(client, archive, subscriber, cancellationToken).ConfigureAwait(false);
        await archive.DisposeAsync().ConfigureAwait(false);
        await output.FlushAsync(cancellationToken).ConfigureAwait(false);
    }

    private async Task WriteAsync(SubscriberClient client, ZipArchive archive, SubscriberInfo subscriber, CancellationToken cancellationToken)
    {
        var startedAt = time.GetUtcNow();
        var entries = new Dictionary<string, ManifestEntry>(StringComparer.Ordinal);
        for (var pass = 1; ; pass++)
        {
            foreach (var collection in subscriber.Collections)
                await WriteAsync(client, archive, collection.Id, entries, cancellationToken).ConfigureAwait(false);
            if (!await Departures.AnyAsync(client, subscriber, cancellationToken).ConfigureAwait(false))
                break;

            // What left a place that was still to be listed may have come to one that was listed before.
            if (pass == MaximumPasses)
                throw new UnavailableException("The export could not be completed because too many items were moved or deleted while it ran.");
            subscriber = await client.GetInfoAsync(ReadConsistency.Bounded, cancellationToken).ConfigureAwait(false);
        }

        var manifest = new Manifest(client.Id.Value, startedAt, [.. subscriber.Collections.Select(ManifestCollection.Of)], [.. entries.Values]);
        var output = await archive.CreateEntry(Manifest.Path).OpenAsync(cancellationToken).ConfigureAwait(false);
        await using (output.ConfigureAwait(false))
            await JsonSerializer.SerializeAsync(output, manifest, JsonSerializerOptions.Web, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Writes those items of a collection that were not written in an earlier pass.</summary>
    private static async Task WriteAsync(
        SubscriberClient client, ZipArchive archive, CollectionId collection, Dictionary<string, ManifestEntry> entries, CancellationToken cancellationToken)
    {
        var request = new ListRequest { Collection = collection, WithBodies = true };
        await foreach (var item in client.ListExistingAsync(request, cancellationToken).ConfigureAwait(false))
        {
            var path = ArchivePath.Write(item.Info.Collection, item.Info.Name);
            if (!entries.ContainsKey(path))
                entries.Add(path, await WriteAsync(client, archive, path, item, cancellationToken).ConfigureAwait(false));
        }
    }

    private static async Task<ManifestEntry> WriteAsync(
        SubscriberClient client, ZipArchive archive, string path, Item item, CancellationToken cancellationToken)
    {
        // Photos as well: programs that read an archive as a stream find the end of a file only if it is compressed.
        var entry = archive.CreateEntry(path, CompressionLevel.Fastest);
        if (item.Info.ModifiedAt.Year is >= FirstYear and <= LastYear)
            entry.LastWriteTime = item.Info.ModifiedAt;
        var output = await entry.OpenAsync(cancellationToken).ConfigureAwait(false);
        await using (output.ConfigureAwait(false))
        {
            if (item.Body is { } body)
            {
                await output.WriteAsync(body, cancellationToken).ConfigureAwait(false);
            }
            else
            {
                var content = item.Info.Content ?? throw new CorruptException($"Item {item.Info.Name} has neither body nor content.");
                await foreach (var chunk in client.ReadContentAsync(content, cancellationToken).ConfigureAwait(false))
                    await output.WriteAsync(chunk, cancellationToken).ConfigureAwait(false);
            }
        }

        return new ManifestEntry(path, item.Info.ContentType, item.Info.ETag.Value, item.Info.Properties.Count == 0 ? null : item.Info.Properties)
        {
            TakenAt = item.Info.TakenAt,
        };
    }
}

/// <summary>Whether anything left its place while somebody went over all collections: deleted, or moved where it was not seen.</summary>
internal static class Departures
{
    /// <param name="subscriber">Whose collections.</param>
    /// <param name="before">How everything was before.</param>
    /// <param name="cancellationToken">Stops the look.</param>
    /// <returns><see langword="false"/> only if everything that was there before is where it was, changed or not.</returns>
    public static async Task<bool> AnyAsync(SubscriberClient subscriber, SubscriberInfo before, CancellationToken cancellationToken)
    {
        foreach (var collection in before.Collections)
        {
            if (await AnyAsync(subscriber, before, collection.Id, cancellationToken).ConfigureAwait(false))
                return true;
        }

        return false;
    }

    private static async Task<bool> AnyAsync(
        SubscriberClient subscriber, SubscriberInfo before, CollectionId collection, CancellationToken cancellationToken)
    {
        var request = new SyncRequest { Collection = collection, Since = before.Sequence, Epoch = before.Epoch };
        while (true)
        {
            // A collection that is gone or was made anew has no page, or none that goes on from there.
            var page = await subscriber.SyncAsync(request, cancellationToken).ConfigureAwait(false);
            if (page is not { Token: SyncTokenState.Valid } || page.Changes.Any(change => change.Info is null))
                return true;
            if (!page.HasMore)
                return false;
            request = request with { Since = page.Sequence, AtLeast = page.LedgerSequence };
        }
    }
}
