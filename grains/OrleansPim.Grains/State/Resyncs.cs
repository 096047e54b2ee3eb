namespace OrleansPim.Grains.State;

/// <summary>Applies a subscriber's newest resync to the responses, so that every device fetches all items again. Pure.</summary>
/// <remarks>
/// <para>
/// A resync at entry R counts as a change of every collection, which raises their CTags and sends push messages. A token from before R stays valid, and gets
/// its ordinary changes. Then the device is still <em>owed</em> the existing items up to its token, but no removal: it may have created such a name again.
/// </para>
/// <para>
/// The owed items follow newest first, so that one number says which are left. The token carries it in <see cref="SyncRequest.AtLeast"/>, where a lower
/// number than the ledger's is harmless. So the token's format stays, its position never goes back, and it is an ordinary token to version 0.5.0. The cases:
/// (1) <c>AtLeast</c> is R or more: the token continues a sync that began after R, and nothing is owed;
/// (2) otherwise, <c>Since</c> is below R: everything up to <c>Since</c> is owed, even if the token was in the middle of an earlier resync;
/// (3) otherwise everything up to <c>AtLeast</c> is owed, which is 0 in the token of a last page.
/// </para>
/// </remarks>
internal static class Resyncs
{
    /// <summary>The entry of the newest resync; 0 if there was none.</summary>
    public static long SequenceOf(SubscriberState state) => state.Stored.Resync?.Sequence ?? 0;

    /// <summary>The newest entry that changed a collection or resynced it.</summary>
    public static long SequenceOf(SubscriberState state, CollectionState collection) => Math.Max(collection.Stored.Sequence, SequenceOf(state));

    /// <summary>The <see cref="ItemInfo.ResyncStamp"/> of a collection's items.</summary>
    public static long StampOf(SubscriberState state, CollectionId collection) =>
        (collection.Kind == CollectionKind.Photos ? state.Stored.Resync?.PhotoStamp : state.Stored.Resync?.Stamp) ?? 0;

    /// <summary>Adds the stamps to the ETags of a result, or the device would download its own uploads.</summary>
    public static ChangeResult Stamp(SubscriberState state, ChangeRequest request, ChangeResult result) => state.Stored.Resync is null ? result : result with
    {
        Outcomes =
        [
            .. result.Outcomes.Zip(request.Changes, (outcome, change) =>
                outcome.ETag is null ? outcome : outcome with { ResyncStamp = StampOf(state, change.Collection) }),
        ],
    };

    /// <summary>The sequence up to which a token is owed the existing items; 0 if it is owed none.</summary>
    public static long OwedThrough(SubscriberState state, SyncRequest request) =>
        request.AtLeast >= SequenceOf(state) ? 0 : request.Since < SequenceOf(state) ? request.Since : request.AtLeast;

    /// <summary>Whether a token is between two pages of a resync. It cannot say how new the last page's state was, so the next needs the newest.</summary>
    public static bool IsInProgress(SubscriberState state, SyncRequest request) => request.AtLeast > 0 && OwedThrough(state, request) > 0;

    /// <summary>Fills a page of ordinary changes with owed items, and records in its token which are left.</summary>
    public static SyncPage AddOwed(SubscriberState state, CollectionState collection, SyncRequest request, SyncPage page)
    {
        var owed = OwedThrough(state, request);
        if (owed <= 0)
            return page;

        // R - 1 keeps the token in case 2. It is also as high as the request's, so the token still belongs to this collection and this view of a share.
        if (page.HasMore)
            return page with { LedgerSequence = page.Sequence < SequenceOf(state) ? SequenceOf(state) - 1 : owed };
        var (older, room) = (new List<ItemChange>(), request.Limit - page.Changes.Count - (page.Folders?.Count ?? 0));
        foreach (var change in NewestFirst(collection, owed, request.Limit))
        {
            if (collection.Items.Find(change.Name) is not { } item)
                continue;
            if (older.Count >= room && (older.Count == 0 || older[^1].Sequence != change.Sequence))
            {
                page = page with { HasMore = true, LedgerSequence = change.Sequence };
                break;
            }

            older.Add(new ItemChange(new ItemName(change.Name), item.ToInfo(collection.Id, StampOf(state, collection.Id)), change.Sequence));
        }

        older.Reverse();
        return page with { Changes = [.. older, .. page.Changes] };
    }

    // The index can only be read in ascending order, so ranges of sequences are read and reversed. Doubling them keeps a page's cost near its length.
    private static IEnumerable<SequencedName> NewestFirst(CollectionState collection, long through, long width)
    {
        for (; through > 0; through -= width, width *= 2)
        {
            foreach (var change in collection.Items.ChangedSince(Math.Max(0, through - width)).TakeWhile(one => one.Sequence <= through).Reverse())
                yield return change;
        }
    }
}
