using System.Text;
using OrleansPim.Formats.Fields;
using OrleansPim.Formats.ForeignFiles;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Dav.Rfc4918Locking;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.ImportExport;

/// <summary>Batches imported items into few commits, because a commit costs the same for one item as for many.</summary>
/// <remarks>A refused item is reported, and the rest of its batch is stored without it.</remarks>
/// <param name="call">The import request.</param>
/// <param name="tally">Counts the results.</param>
/// <param name="log">The import log, which records the keys of stored items.</param>
/// <param name="differences">Compares items with the existing ones.</param>
/// <param name="locks">The WebDAV locks. A locked item is refused.</param>
/// <param name="quota">How much the subscriber may store, in bytes.</param>
/// <param name="replaces">Whether existing items are replaced instead of kept.</param>
/// <param name="isPreview">Whether items are only reported, not stored.</param>
internal sealed class ImportBatch(
    ImportCall call, ImportTally tally, ImportLog log, ImportDifferences differences, LockGuard locks, long quota, bool replaces, bool isPreview)
{
    /// <summary>The maximum number of items in one commit.</summary>
    public const int MaximumItems = 64;

    /// <summary>The maximum bytes of bodies and properties in one commit. It leaves space for the entry's other metadata.</summary>
    public const int MaximumBytes = 16 * 1024;

    /// <summary>A batch is committed once it names this many uploaded bytes, because a silo limits a device's uploads that no commit names.</summary>
    public const int MaximumUploadedBytes = 16 * 1024 * 1024;

    /// <summary>Whether the import is a preview, which uploads and stores nothing.</summary>
    public bool IsPreview => isPreview;

    /// <summary>Whether existing items are replaced.</summary>
    public bool Replaces => replaces;

    public ImportLog Log => log;

    private readonly List<Waiting> _waiting = [];
    private int _bytes;
    private long _allocated;

    /// <summary>Queues one item. If the batch is full, it is committed first.</summary>
    /// <param name="path">Its path in the archive.</param>
    /// <param name="put">The validated change. Its body may exceed the inline limit.</param>
    /// <param name="properties">The item's properties in the archive; <see langword="null"/> if it has none.</param>
    /// <param name="before">The body that the item replaces, for a preview.</param>
    /// <param name="keys">The keys to add to the import log once the item is stored.</param>
    /// <remarks>A change with IfMatch is the result of a merge, and replaces the stored item with that ETag.</remarks>
    /// <exception cref="HttpRefusal">The item is locked, exceeds the quota, or does not fit into the existing contact.</exception>
    public async Task AddAsync(string path, PutItem put, IReadOnlyDictionary<string, string>? properties, byte[]? before = null, ulong[]? keys = null)
    {
        if (await TryCompareAsync(path, put, keys))
            return;
        locks.Check(call.Subscriber.Id, [put]);
        if (isPreview)
        {
            await tally.ShowAsync(put, before);
            return;
        }
        var kind = tally.Report is null ? string.Empty : ImportReport.KindOf(put.Component, put.Body);
        if (put.Body?.Length > PutItem.MaximumInlineLength)
        {
            if (!replaces && put.IfMatch is null
                && await call.Subscriber.GetItemAsync(put.Collection, put.Name, call.Cancellation) is { } there && there.Info.Uid == put.Uid)
            {
                tally.Count(stored: false);
                return;
            }
            put = await UploadAsync(put, put.Body);
        }
        put = put with { MustNotExist = !replaces && put.IfMatch is null };
        var length = (put.Body?.Length ?? 0) + LengthOf(put.Properties);
        if (_waiting.Count == MaximumItems || _bytes + length > MaximumBytes)
            await FlushAsync();
        _waiting.Add(new Waiting(path, put, properties, keys ?? []) { Kind = kind });
        _bytes += length;
        if (put.Content is not null && _waiting.Sum(item => item.Put.Content?.Length ?? 0) >= MaximumUploadedBytes)
            await FlushAsync();
    }

    /// <summary>Reports how an item differs from the existing one of its UID, and queues the update if the subscriber takes it.</summary>
    /// <returns><see langword="false"/> if there is no difference, and so nothing was counted.</returns>
    public async ValueTask<bool> TryCompareAsync(string path, PutItem put, ulong[]? keys)
    {
        if (replaces || put.IfMatch is not null)
            return false;
        if (await differences.FindOtherVersionAsync(put) is not { } name)
            return false;
        if (Holds(put.Collection, name))
            await FlushAsync();
        if (await differences.CompareAsync(put, name) is not var (before, update))
            return false;
        if (update is null)
            tally.KeepDiffering(put.Component!, put.Body!);
        else
            await AddAsync(path, update, null, before, keys);
        return true;
    }

    /// <summary>The bytes that properties take in a commit.</summary>
    public static int LengthOf(IReadOnlyDictionary<string, string?>? properties) =>
        properties?.Sum(property => property.Key.Length + Encoding.UTF8.GetByteCount(property.Value ?? string.Empty)) ?? 0;

    /// <summary>Whether an item of that name is queued. Reads from the grain do not see it yet.</summary>
    public bool Holds(CollectionId collection, ItemName name) => _waiting.Exists(item => item.Put.Collection == collection && item.Put.Name == name);

    /// <summary>Commits all queued items.</summary>
    public async Task FlushAsync()
    {
        while (_waiting.Count > 0)
        {
            if (await StoreAsync(_waiting) is not { } refused)
                _waiting.Clear();
            else
                _waiting.RemoveAt(refused);
        }
        _bytes = 0;
        await log.SaveSomeAsync();
        Tidy();
    }

    /// <summary>Forces periodic garbage collections. With server GC, a long import's garbage would grow to many times the imported size.</summary>
    private void Tidy()
    {
        const long MaximumGarbage = 24 * 1024 * 1024;
        var allocated = GC.GetTotalAllocatedBytes();
        _allocated = _allocated == 0 ? allocated : _allocated;
        if (allocated - _allocated < MaximumGarbage)
            return;
        GC.Collect(1);
        _allocated = allocated;
    }

    private async Task<PutItem> UploadAsync(PutItem put, byte[] body)
    {
        var room = await StorageRoom.FindAsync(call.Subscriber, quota, put.Collection, put.Name, body.Length, call.Cancellation);
        if (body.Length > room.Length)
            throw room.Refuse();
        CallContext.SetForPhotos(put.Collection.Kind == CollectionKind.Photos);
        using var stream = new MemoryStream(body, writable: false);
        return put with { Body = null, Content = await call.Subscriber.WriteContentAsync(stream, call.Cancellation) };
    }

    /// <summary>Commits items together, or none of them.</summary>
    /// <returns>The index of an item to remove before the next attempt; <see langword="null"/> if all were stored.</returns>
    private async Task<int?> StoreAsync(List<Waiting> items)
    {
        try
        {
            var result = await call.CommitAsync([.. items.Select(item => item.Put)]);
            if (result.Refusal is not { } refusal)
            {
                tally.Commit(result.Sequence);
                log.Add(items.SelectMany(item => item.Keys));
                foreach (var item in items.Where(item => item.Put.IfMatch is null))
                    tally.Report?.AddStored(item.Put, item.Kind);
                tally.Count(stored: true, items.Count(item => item.Put.IfMatch is null));
                tally.Merge(items.Count(item => item.Put.IfMatch is not null));
                foreach (var item in items.Where(item => item.Properties is not null))
                    await DescribeAsync(item);
                return null;
            }
            var (path, put, _, _) = items[refusal.Index];

            if (put.IfMatch is not null)
            {
                tally.Refuse(path, "A device changed the item during the import. Import the file again.");
                return refusal.Index;
            }

            // A different contact or event has the name. Names are arbitrary, so both items are kept.
            var free = FreeName(put);
            if (put.Name != free && (refusal.Existing == put.Name || (refusal.Reason == RefusalReason.PreconditionFailed && await IsOfAnotherAsync(put))))
                return await StoreUnderAsync(items, refusal.Index, free);

            // The same contact or event has another name: a phone may have uploaded it already.
            var elsewhere = refusal.Reason == RefusalReason.UidConflict && refusal.Existing != put.Name ? refusal.Existing : null;
            if (replaces && elsewhere is { } other)
                return await StoreUnderAsync(items, refusal.Index, other);
            if (refusal.Reason == RefusalReason.PreconditionFailed || elsewhere is not null)
                tally.Count(stored: false);
            else
                tally.Refuse(path, ReportedRefusal.Of(put is { Body: { } body, Uid: not null } ? ItemTitle.Of(body) : path, Refusals.Translate(refusal, call.Subscriber.Id, put.Collection)));
            return refusal.Index;
        }
        catch (InvalidException refusal) when (items.Count == 1 && ImportFailure.IsOfItem(refusal))
        {
            tally.Refuse(items[0].Path, refusal.Message);
            return 0;
        }
        catch (InvalidException refusal) when (ImportFailure.IsOfItem(refusal))
        {
            // The exception does not identify the item. So the first item is tried alone, and the caller retries the others.
            await StoreAsync([items[0]]);
            return 0;
        }
    }

    /// <summary>A unique name derived from the item's UID. An item without a UID keeps its name.</summary>
    private static ItemName FreeName(PutItem put) => put.Uid is { } uid
        ? new ItemName(ForeignUid.Of(Encoding.UTF8.GetBytes(uid)) + (put.Collection.Kind == CollectionKind.AddressBook ? ".vcf" : ".ics"))
        : put.Name;

    /// <summary>Whether another contact or event has the name.</summary>
    private async Task<bool> IsOfAnotherAsync(PutItem put) => put.Uid is not null
        && await call.Subscriber.GetItemAsync(put.Collection, put.Name, call.Cancellation) is { } there && there.Info.Uid != put.Uid;

    /// <summary>Commits items together, one of them under another name.</summary>
    private async Task<int?> StoreUnderAsync(List<Waiting> items, int index, ItemName name)
    {
        var item = items[index];
        var put = item.Put with { Name = name };
        try
        {
            locks.Check(call.Subscriber.Id, [put]);
        }
        catch (HttpRefusal locked)
        {
            tally.Refuse(item.Path, locked.Message);
            return index;
        }
        items[index] = item with { Put = put };
        return await StoreAsync(items);
    }

    /// <summary>Sets the archive's properties on a newly stored item. An existing item that was kept retains its own properties.</summary>
    private async Task DescribeAsync(Waiting item)
    {
        var (values, refused) = ImportedProperties.Read(item.Properties!, DavPathKind.Item);
        foreach (var name in refused)
            tally.Refuse(item.Path, $"The property {name} was not imported.");
        foreach (var part in ImportedProperties.Split(values))
        {
            var change = new PutItemProperties
            {
                Collection = item.Put.Collection,
                Name = item.Put.Name,
                Properties = part,
            };
            try
            {
                var result = await call.CommitAsync([change]);
                tally.Commit(result.Sequence);
                if (result.Refusal is { } refusal)
                    tally.Refuse(item.Path, Refusals.Translate(refusal, call.Subscriber.Id, item.Put.Collection).Message);
            }
            catch (InvalidException refusal) when (ImportFailure.IsOfItem(refusal))
            {
                tally.Refuse(item.Path, refusal.Message);
            }
        }
    }

    private sealed record Waiting(string Path, PutItem Put, IReadOnlyDictionary<string, string>? Properties, ulong[] Keys)
    {
        /// <summary>Its <see cref="ImportReport.KindOf"/>.</summary>
        public string Kind { get; init; } = string.Empty;
    }
}
