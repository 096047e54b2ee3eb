using OrleansPim.Gateway.Photos;

namespace OrleansPim.Gateway.ImportExport;

/// <summary>Dates stored photos from the JSON files of a Takeout, and reports those that still have no date.</summary>
/// <remarks>Takeout often puts a photo and its JSON file into different parts. For one import; not thread-safe.</remarks>
internal sealed class UndatedPhotos(ImportCall call, ImportBatch batch, ImportTally tally, TakeoutDates dates)
{
    /// <summary>How many directories of the archive are searched for one folder. It has several if unpacked parts were packed together.</summary>
    private const int MaximumDirectories = 16;

    private int _count;
    private string? _example;

    /// <param name="paths">The files of Google Photos in the archive, after its photos were added.</param>
    public async Task CompleteAsync(IEnumerable<string> paths)
    {
        var directories = paths.Select(path => path[..(path.LastIndexOf('/') + 1)]).Distinct(StringComparer.Ordinal)
            .ToLookup(directory => ForeignPhoto.Find($"{directory}any.jpg")?.Folder);
        if (directories.Count == 0 || !batch.Compares)
            return;
        await batch.FlushAsync();
        foreach (var folder in (await call.Subscriber.GetCollectionsAsync(call.Cancellation)).Where(folder => directories.Contains(folder.Id)))
        {
            var photos = await call.Subscriber.ListExistingAsync(new ListRequest { Collection = folder.Id }, call.Cancellation)
                .Select(item => item.Info).Where(photo => photo.TakenAt is null).ToListAsync(call.Cancellation);
            foreach (var photo in photos)
                await CompleteAsync(photo, directories[folder.Id].Take(MaximumDirectories));
        }

        // A preview does not read the new photos, so it cannot count them.
        if (_example is not null && !batch.IsPreview)
        {
            tally.Warn(
                $"Photos without a date: {_count}, such as {_example}. If the archive is split, import the other parts, and then the earlier ones again.",
                new ImportRemark("undated", _count, _example));
        }
    }

    private async Task CompleteAsync(ItemInfo photo, IEnumerable<string> directories)
    {
        await tally.CheckpointAsync();
        foreach (var path in directories.Select(directory => directory + photo.Name.Value))
        {
            if (await dates.FindAsync(path, call.Cancellation) is { } date)
            {
                await SetAsync(path, photo, date);
                return;
            }
        }

        if (PhotoDate.Of(photo) is null)
            (_count, _example) = (_count + 1, _example ?? $"{photo.Collection.Name}/{photo.Name.Value}".TrimStart('/'));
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
