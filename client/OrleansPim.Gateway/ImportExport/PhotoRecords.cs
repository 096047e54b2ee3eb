using OrleansPim.Contracts.Photos;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.ImportExport;

/// <summary>Creates the albums of an import, and adds its facts (dates, captions, flags and album memberships) to stored photos.</summary>
/// <remarks>
/// It never overwrites a value, and repeats a fact of an earlier import only if deleted items are to be restored. So the subscriber's edits stay.
/// For one import; not thread-safe.
/// </remarks>
internal sealed class PhotoRecords(ImportCall call, ImportBatch batch, ImportTally tally, PhotoCopies copies)
{
    private readonly HashSet<ulong> _handled = [];
    private readonly HashSet<AlbumId> _ensured = [];
    private readonly List<(string Path, Change Change, ulong[] Keys, bool IsCounted)> _waiting = [];
    private Dictionary<AlbumId, string>? _albums;
    private int _bytes;

    /// <summary>The import log keys of a photo's content and of its length. A photo whose length is not in the log need not be hashed.</summary>
    public static ulong[] KeysOf(string tag, long length) => [ImportLog.KeyOf("photo", tag), KeyOf(length)];

    public static ulong KeyOf(long length) => ImportLog.KeyOf("length", $"{length}");

    public static ulong KeyOf(string tag, string property) => ImportLog.KeyOf("fact", tag, property);

    /// <summary>Creates albums, unless the subscriber has deleted them, and gives its title to one that an earlier part named after its folder.</summary>
    public async Task EnsureAsync(IEnumerable<SourceAlbum> albums)
    {
        foreach (var album in albums.Where(album => _ensured.Add(album.Id)))
        {
            _albums ??= Album.ListOf(await call.Subscriber.GetCollectionsAsync(call.Cancellation)).ToDictionary(one => one.Id, one => one.Title);
            var name = PhotoText.Clean(album.Name, Album.MaximumTitleLength) is { Length: > 0 } clean ? clean : album.Service;
            var title = PhotoText.Clean(album.Title ?? string.Empty, Album.MaximumTitleLength) is { Length: > 0 } given ? given : name;
            var (key, titled) = (ImportLog.KeyOf("album", album.Id.Value), ImportLog.KeyOf("title", album.Id.Value));
            ulong[] keys = album.Title is null ? [key] : [key, titled];
            var exists = _albums.TryGetValue(album.Id, out var present);
            if (exists ? present != name || title == name || batch.Log.WasImported(titled) : batch.Log.StaysDeleted(key))
            {
                batch.Log.Add(keys);
                continue;
            }

            if (!exists)
                tally.Report?.NewAlbums.Add(() => title);
            await AddAsync(title, Album.SetTitle(album.Id, title), keys, isCounted: false, Album.MaximumTitleLength);
        }
    }

    /// <summary>Whether the account has a photo with some content, after all commits so far.</summary>
    public async Task<bool> IsStoredAsync(string tag) => await copies.FindStoredAsync(tag) is [var (folder, name), ..]
        && (await call.Subscriber.GetItemAsync(folder, name, call.Cancellation))?.Info.ETag.Value == tag;

    /// <summary>Adds facts to the stored photo with some content. If it is to be hidden, so are its copies.</summary>
    /// <param name="path">What reports call it.</param>
    /// <param name="tag">Its ETag.</param>
    /// <param name="facts">The facts.</param>
    /// <param name="isCounted">Whether a change counts as an updated item.</param>
    /// <returns>Whether anything changes.</returns>
    public async Task<bool> CompleteAsync(string path, string tag, PhotoFacts facts, bool isCounted = true)
    {
        var places = await copies.FindStoredAsync(tag);
        if (places.Count == 0)
            return false;
        await EnsureAsync(facts.Albums);
        var names = facts.Names.Where(name => KeyOf(tag, name) is var key && !batch.Log.StaysDeleted(key) && _handled.Add(key)).ToHashSet();
        ulong[] keys = [.. names.Select(name => KeyOf(tag, name))];
        var isChanged = false;
        foreach (var (folder, name) in places.TakeWhile(_ => names.Count > 0))
        {
            if (batch.Holds(folder, name))
                await batch.FlushAsync();
            if (await call.Subscriber.GetItemAsync(folder, name, call.Cancellation) is not { Info: var photo } || photo.ETag.Value != tag)
                return isChanged;
            var properties = facts.ToProperties(photo.TakenAt).Where(one => names.Contains(one.Key) && !photo.Properties.ContainsKey(one.Key)).ToDictionary();
            names.IntersectWith([PhotoPropertyNames.Hidden]);
            if (properties.Count == 0)
                continue;
            if (batch.IsPreview && isCounted && !isChanged)
                await tally.ShowAsync(ItemImport.NewPreview(folder, name), before: []);
            var change = new PutItemProperties { Collection = folder, Name = name, Properties = properties };
            await AddAsync(path, change, keys, isCounted && !isChanged, ImportBatch.LengthOf(properties) + folder.Name.Length + name.Value.Length);
            isChanged = true;
        }

        batch.Log.Add(isChanged ? [] : keys);
        return isChanged;
    }

    /// <summary>Commits all changes that wait. One that is refused is reported, and the others are committed without it.</summary>
    public async Task FlushAsync()
    {
        for (var count = _waiting.Count; _waiting.Count > 0; count = Math.Min(count, _waiting.Count))
        {
            var changes = _waiting[..count];
            try
            {
                var result = await call.CommitAsync(changes.ConvertAll(one => one.Change));
                if (result.Refusal is { } refusal)
                {
                    Refuse(refusal.Index, Refusals.Translate(refusal, call.Subscriber.Id, changes[refusal.Index].Change.Collection));
                    continue;
                }

                tally.Commit(result.Sequence);
                tally.Merge(changes.Count(one => one.IsCounted));
                batch.Log.Add(changes.SelectMany(one => one.Keys));
                _waiting.RemoveRange(0, count);
            }
            catch (InvalidException refusal) when (ImportFailure.IsOfItem(refusal))
            {
                // It does not say which change is at fault, so the rest go one by one.
                if (count == 1)
                    Refuse(0, refusal);
                count = 1;
            }
        }

        _bytes = 0;
    }

    private void Refuse(int index, Exception refusal)
    {
        tally.RefuseFile(_waiting[index].Path, ReportedRefusal.Of(_waiting[index].Path, refusal));
        _waiting.RemoveAt(index);
    }

    private async Task AddAsync(string path, Change change, ulong[] keys, bool isCounted, int length)
    {
        if (batch.IsPreview)
            return;
        if (_waiting.Count == ImportBatch.MaximumItems || _bytes + length > ImportBatch.MaximumBytes)
            await FlushAsync();
        _waiting.Add((path, change, keys, isCounted));
        _bytes += length;
    }
}
