using System.Text;
using OrleansPim.Formats.Fields;
using OrleansPim.Formats.ForeignFiles;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Dav.Rfc4918Locking;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.ImportExport;

/// <summary>Stores what an archive holds in few commits: a commit costs the same for one item as for many.</summary>
/// <remarks>Whatever stands in the way of one item is told of that item, and the others are stored without it.</remarks>
/// <param name="call">Whose request.</param>
/// <param name="tally">Counts what is done.</param>
/// <param name="log">Gets the keys of what is stored.</param>
/// <param name="locks">Of phones; what is locked is refused.</param>
/// <param name="quota">How much the subscriber may store, in bytes.</param>
/// <param name="replaces">Whether what is there already is replaced, or kept.</param>
/// <param name="isPreview">Whether it is only told what would be stored.</param>
internal sealed class ImportBatch(ImportCall call, ImportTally tally, ImportLog log, LockGuard locks, long quota, bool replaces, bool isPreview)
{
    /// <summary>The most items of one commit.</summary>
    public const int MaximumItems = 64;

    /// <summary>The most bytes of bodies in one commit: leaves room for what else an entry says about them.</summary>
    public const int MaximumBytes = 16 * 1024;

    /// <summary>A batch is committed once it names this many uploaded bytes, because a silo limits a device's uploads that no commit names.</summary>
    public const int MaximumUploadedBytes = 16 * 1024 * 1024;

    /// <summary>Whether it is only told what would be stored: nothing is uploaded then.</summary>
    public bool IsPreview => isPreview;

    /// <summary>Whether the file is compared with what is there: a preview for a program only says how the file is understood.</summary>
    public bool Compares => !isPreview || tally.Report is not null;

    /// <summary>Whether what is there already is replaced.</summary>
    public bool Replaces => replaces;

    public ImportLog Log => log;

    private readonly List<Waiting> _waiting = [];
    private int _bytes;
    private long _allocated;

    /// <summary>Adds one item; those before it are stored when there is no room.</summary>
    /// <param name="path">Its path in the archive.</param>
    /// <param name="put">Checked; its body may be longer than one that is stored inline.</param>
    /// <param name="properties">What the archive says about it beside its body; <see langword="null"/> if nothing.</param>
    /// <param name="before">The body that it takes the place of, for a preview.</param>
    /// <param name="keys">What the log gets once it is stored.</param>
    /// <remarks>With a tag it takes the place of the item that has it: what was there and what came were put together.</remarks>
    /// <exception cref="HttpRefusal">It is locked, or there is no room for it.</exception>
    public async Task AddAsync(string path, PutItem put, IReadOnlyDictionary<string, string>? properties, byte[]? before = null, ulong[]? keys = null)
    {
        locks.Check(call.Subscriber.Id, [put]);
        if (isPreview)
        {
            await tally.ShowAsync(put, before);
            return;
        }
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
        _waiting.Add(new Waiting(path, put, properties, keys ?? []));
        _bytes += length;
        if (put.Content is not null && _waiting.Sum(item => item.Put.Content?.Length ?? 0) >= MaximumUploadedBytes)
            await FlushAsync();
    }

    /// <summary>The bytes that properties take in a commit.</summary>
    public static int LengthOf(IReadOnlyDictionary<string, string?>? properties) =>
        properties?.Sum(property => property.Key.Length + Encoding.UTF8.GetByteCount(property.Value ?? string.Empty)) ?? 0;

    /// <summary>Whether an item of that name waits to be stored: whoever asks the subscriber does not see it yet.</summary>
    public bool Holds(CollectionId collection, ItemName name) => _waiting.Exists(item => item.Put.Collection == collection && item.Put.Name == name);

    /// <summary>Stores all that wait.</summary>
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

    /// <summary>Has the garbage of a long import taken away now and then: a server's heap would let it grow to many times what is stored.</summary>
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
    /// <returns>Which one stood in the way; <see langword="null"/> if they are stored.</returns>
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
                    tally.Report?.AddStored(item.Put);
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

            // Another contact or event has the name: a name is an accident, and both are wanted.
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
            // It does not say which: the first alone, then the others again.
            await StoreAsync([items[0]]);
            return 0;
        }
    }

    /// <summary>A name for an item that nothing else has: made of its UID, if it has one.</summary>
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

    /// <summary>Sets what the archive says of an item that was stored. One that was kept keeps what it says itself.</summary>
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

    private sealed record Waiting(string Path, PutItem Put, IReadOnlyDictionary<string, string>? Properties, ulong[] Keys);
}
