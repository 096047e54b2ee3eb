using OrleansPim.Gateway.Photos;

namespace OrleansPim.Gateway.ImportExport;

/// <summary>Applies the sidecars of a Takeout to the stored photos: it dates them, and reports those that have no date or that Google Photos hides.</summary>
/// <remarks>Takeout often puts a photo and its sidecar into different parts. For one import; not thread-safe.</remarks>
internal sealed class StoredPhotos(ImportCall call, ImportBatch batch, ImportTally tally, TakeoutSidecars sidecars, HiddenPhotos hidden)
{
    /// <summary>How many directories of the archive are searched for one folder. It has several if unpacked parts were packed together.</summary>
    private const int MaximumDirectories = 16;

    private readonly ReportedList<string> _undated = new(maximumNamed: 1);
    private readonly ReportedList<string> _shown = new(maximumNamed: 1);

    /// <param name="paths">The files of Google Photos in the archive, after its photos were added.</param>
    public async Task CompleteAsync(IEnumerable<string> paths)
    {
        var directories = paths.Select(TakeoutLayout.DirectoryOf).Distinct(StringComparer.Ordinal)
            .ToLookup(directory => ForeignPhoto.Find($"{directory}any.jpg")?.Folder);
        if (directories.Count == 0 || !batch.Compares)
            return;
        await batch.FlushAsync();
        foreach (var folder in (await call.Subscriber.GetCollectionsAsync(call.Cancellation)).Where(folder => directories.Contains(folder.Id)))
        {
            var photos = await call.Subscriber.ListExistingAsync(new ListRequest { Collection = folder.Id }, call.Cancellation)
                .Select(item => item.Info).ToListAsync(call.Cancellation);
            foreach (var photo in photos)
                await CompleteAsync(photo, directories[folder.Id].Take(MaximumDirectories));
        }

        // A preview does not read the new photos, so it cannot count them.
        if (_undated.Named is [var undated] && !batch.IsPreview)
        {
            tally.Warn(
                $"Photos without a date: {_undated.Count}, such as {undated}. "
                + "If the archive is split, import the other parts, and then the earlier ones again.",
                new ImportRemark("undated", _undated.Count, undated));
        }

        // An import deletes nothing.
        if (_shown.Named is [var shown])
        {
            tally.Warn(
                $"Locked, archived or deleted photos that are already in the account: {_shown.Count}, such as {shown}. Delete them to hide them.",
                new ImportRemark("shown", _shown.Count, shown));
        }
    }

    private async Task CompleteAsync(ItemInfo photo, IEnumerable<string> directories)
    {
        await tally.CheckpointAsync();
        var paths = directories.Select(directory => directory + photo.Name.Value).ToList();
        if (await hidden.HidesStoredAsync(paths, photo.Length))
        {
            _shown.Add(NameOf);
            return;
        }

        foreach (var path in paths.Where(_ => photo.TakenAt is null))
        {
            if ((await sidecars.FindAsync(path, call.Cancellation))?.TakenAt is { } date)
            {
                await SetAsync(path, photo, date);
                return;
            }
        }

        if (PhotoDate.Of(photo) is null)
            _undated.Add(NameOf);

        string NameOf() => $"{photo.Collection.Name}/{photo.Name.Value}".TrimStart('/');
    }

    private async Task SetAsync(string path, ItemInfo listed, string date)
    {
        if (await call.Subscriber.GetItemAsync(listed.Collection, listed.Name, call.Cancellation) is not { Info: { TakenAt: null } photo } item)
            return;
        var put = new PutItem
        {
            Collection = photo.Collection,
            Name = photo.Name,
            IfMatch = photo.ETag,
            ContentType = photo.ContentType,
            Body = photo.Content is null && !batch.IsPreview ? item.Body : null,
            Content = photo.Content,
            FileModifiedAt = photo.FileModifiedAt,
            TakenAt = date,
        };
        try
        {
            await batch.AddAsync(path, put, properties: null, before: []);
        }
        catch (Exception refusal) when (ImportFailure.IsOfItem(refusal))
        {
            tally.RefuseFile(path, ReportedRefusal.Of(path, refusal));
        }
    }
}
