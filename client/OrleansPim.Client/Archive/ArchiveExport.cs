using OrleansPim.Contracts.History;

namespace OrleansPim.Client.Archive;

/// <summary>Exports all of a subscriber's data as one archive, as a personal copy.</summary>
/// <remarks>All items are listed before the first byte is written. Chunks are immutable and outlive their items, so later changes do not affect it.</remarks>
internal static class ArchiveExport
{
    /// <summary>The limits on listing passes: the first applies after any concurrent change, the second after a move or deletion.</summary>
    private const int ExactPasses = 3, MaximumPasses = 100;

    /// <summary>How many pages of the history are read to find an earlier archive again.</summary>
    private const int MaximumHistoryPages = 50;

    /// <summary>Writes the whole archive.</summary>
    public static async Task WriteAsync(SubscriberClient client, Stream destination, CancellationToken cancellationToken)
    {
        var layout = await PlanAsync(client, _ => { }, cancellationToken).ConfigureAwait(false);
        await new ExportWriter(client, layout, destination, (0, layout.Length), checksums: null).WriteAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Lists the subscriber's current items, and lays out the archive.</summary>
    /// <param name="client">The subscriber's client.</param>
    /// <param name="reserve">Gets the memory that the list has so far, in bytes.</param>
    /// <param name="cancellationToken">Cancels the export.</param>
    public static async Task<ExportLayout> PlanAsync(SubscriberClient client, Action<long> reserve, CancellationToken cancellationToken)
    {
        var before = await ReadInfoAsync(client, cancellationToken).ConfigureAwait(false);
        for (var pass = 1; pass <= MaximumPasses; pass++)
        {
            var (files, memory) = (new List<ExportFile>(), 0L);
            foreach (var collection in before.Collections)
            {
                var request = new ListRequest { Collection = collection.Id, WithBodies = true };
                await foreach (var item in client.ListExistingAsync(request, cancellationToken).ConfigureAwait(false))
                {
                    files.Add(ExportFile.Of(item, collection.Id));
                    reserve(memory += files[^1].Memory);
                }
            }

            // A moved item is missed if it went from the unlisted part to the listed part. Other changes only keep a download from resuming.
            var after = await ReadInfoAsync(client, cancellationToken).ConfigureAwait(false);
            if (after.Sequence == before.Sequence
                || (pass >= ExactPasses && !await Departures.AnyAsync(client, before, cancellationToken).ConfigureAwait(false)))
            {
                return new ExportLayout(client.Id, before.Sequence, before.Collections, files);
            }

            before = after;
        }

        throw new UnavailableException("The export could not be completed because too many items were moved or deleted while it ran.");
    }

    /// <summary>Finds an earlier archive again, by reverting the later changes in the list.</summary>
    /// <param name="client">The subscriber's client.</param>
    /// <param name="now">The present archive.</param>
    /// <param name="tag">The <see cref="ExportLayout.Tag"/> of the earlier one.</param>
    /// <param name="reserve">Gets the further memory that this takes, in bytes.</param>
    /// <param name="cancellationToken">Cancels the export.</param>
    /// <returns><see langword="null"/> if the history does not yield the same bytes, as after a change of a collection's properties.</returns>
    public static async Task<ExportLayout?> FindAsync(
        SubscriberClient client, ExportLayout now, string tag, Action<long> reserve, CancellationToken cancellationToken)
    {
        if (now.Matches(tag))
            return now;
        if (ExportLayout.SequenceOf(tag) is not { } sequence || sequence >= now.Sequence)
            return null;
        var collections = now.Collections.Where(collection => collection.CreatedSequence <= sequence).ToList();
        if (collections.Count == 0)
            return null;

        // New items are the usual change, and need no history.
        var unchanged = now.Items.Where(file => file.Sequence <= sequence);
        if (new ExportLayout(client.Id, sequence, collections, unchanged) is var layout && layout.Matches(tag))
            return layout;
        if (await ReadPastAsync(client, new ChangeSpan(sequence + 1, now.Sequence, null), reserve, cancellationToken).ConfigureAwait(false) is not { } past)
            return null;
        layout = new ExportLayout(
            client.Id, sequence, collections, now.Items.Where(file => !past.ContainsKey(file.Path)).Concat(past.Values.OfType<ExportFile>()));
        return layout.Matches(tag) ? layout : null;
    }

    private static async Task<SubscriberInfo> ReadInfoAsync(SubscriberClient client, CancellationToken cancellationToken) =>
        await client.GetInfoAsync(ReadConsistency.Bounded, cancellationToken).ConfigureAwait(false) is { DeletedAt: null } info
            ? info
            : throw AccountDeletion.Refusal();

    /// <summary>Returns the earlier file at each path that a span of entries changed; <see langword="null"/> if the history is too long or gone.</summary>
    private static async Task<Dictionary<string, ExportFile?>?> ReadPastAsync(
        SubscriberClient client, ChangeSpan span, Action<long> reserve, CancellationToken cancellationToken)
    {
        var (past, memory) = (new Dictionary<string, ExportFile?>(StringComparer.Ordinal), 0L);
        var pages = Paging.ReadAsync(
            (ChangeId? from) => client.History.GetDetailsAsync(new DetailsRequest(span, from ?? default, OnlyRemovals: false), cancellationToken),
            page => page.Next);
        try
        {
            await foreach (var page in pages.Take(MaximumHistoryPages).ConfigureAwait(false))
            {
                foreach (var change in page.Changes)
                {
                    if (change.Before is { } before && ExportFile.Of(before, before.Info.Collection) is var file && past.TryAdd(file.Path, file))
                        reserve(memory += file.Memory);
                    if (change.After is { Info: var after })
                        past.TryAdd(ArchivePath.Write(after.Collection, after.Name), null);
                }

                if (page.Next is null)
                    return past;
            }
        }
        catch (InvalidException exception) when (exception.Reason == InvalidReason.HistoryLost)
        {
            // The download starts again.
        }

        return null;
    }
}

/// <summary>Detects whether an item was deleted or moved during a listing of all collections, which may then have missed it.</summary>
internal static class Departures
{
    /// <param name="subscriber">The subscriber's client.</param>
    /// <param name="before">The subscriber's state before the listing.</param>
    /// <param name="cancellationToken">Cancels the check.</param>
    /// <returns><see langword="false"/> only if every earlier item still has its collection and name, whether or not it was changed.</returns>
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
            // A deleted collection returns no page, and a recreated one rejects the token.
            var page = await subscriber.SyncAsync(request, cancellationToken).ConfigureAwait(false);
            if (page is not { Token: SyncTokenState.Valid } || page.Changes.Any(change => change.Info is null))
                return true;
            if (!page.HasMore)
                return false;
            request = request with { Since = page.Sequence, AtLeast = page.LedgerSequence };
        }
    }
}
