using System.Security.Cryptography;
using OrleansPim.Client.Archive;
using OrleansPim.Formats.Media;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.ImportExport;

/// <summary>Stores a file of an archive as one item, byte for byte.</summary>
internal sealed class ItemImport(ImportCall call, ImportCollections collections, ImportBatch batch, ImportTally tally, GatewayOptions options)
{
    /// <summary>Stores a file where its path says, as an export of ours has it.</summary>
    public async Task ImportOwnAsync(ArchiveFile file, ManifestEntry? listed)
    {
        var path = listed?.Path ?? file.Path;
        if (batch.IsPreview && ArchivePath.Read(path) is ({ Kind: CollectionKind.Photos } folder, var name))
        {
            await tally.ShowAsync(new PutItem { Collection = folder, Name = name, ContentType = UploadReader.PhotoType(null, name) });
            return;
        }

        if (await ReadAsync(path, file, listed) is { } put)
            await batch.AddAsync(path, put, listed?.Properties);
        else
            tally.Count(stored: false);
    }

    /// <summary>Stores the photo of another program, beside another one that has its name.</summary>
    /// <param name="file">The photo.</param>
    /// <param name="folder">Its folder.</param>
    /// <param name="name">Its name.</param>
    /// <param name="isRepeated">Whether another album has it too. A preview counts it once.</param>
    /// <param name="findDate">Finds the date of a photo that records none.</param>
    public async Task ImportPhotoAsync(ArchiveFile file, CollectionId folder, ItemName name, bool isRepeated, Func<Task<string?>> findDate)
    {
        const int MaximumNames = 1_000;
        if (batch.IsPreview)
        {
            if (!isRepeated)
                await tally.ShowAsync(new PutItem { Collection = folder, Name = name, ContentType = UploadReader.PhotoType(null, name) }, null, file.Length);
            return;
        }

        await collections.EnsureAsync(folder, []);
        var free = name;
        for (var number = 2; await FindAsync(folder, free) is { } there; number++)
        {
            if (there.Info.Length == file.Length && await file.TagAsync(call.Cancellation) == there.Info.ETag.Value)
            {
                tally.Count(stored: false);
                return;
            }

            free = number <= MaximumNames ? ForeignPhoto.Rename(name, number) : throw HttpRefusal.BadRequest("Too many items already have this name.");
        }

        var put = await NewPutAsync(file, folder, free, contentType: null);
        await batch.AddAsync(file.Path, put with { TakenAt = put.TakenAt ?? await findDate() }, null);
    }

    /// <summary>The item that has a name, also if it is of this archive.</summary>
    private async Task<Item?> FindAsync(CollectionId collection, ItemName name)
    {
        if (batch.Holds(collection, name))
            await batch.FlushAsync();
        return await call.Subscriber.GetItemAsync(collection, name, call.Cancellation);
    }

    /// <summary>Reads and checks one file; a photo is uploaded already.</summary>
    /// <returns><see langword="null"/> for a long photo that is not read, since what is there already is kept.</returns>
    private async Task<PutItem?> ReadAsync(string path, ArchiveFile file, ManifestEntry? listed)
    {
        if (ArchivePath.Read(path) is not var (collection, name))
            throw HttpRefusal.BadRequest(
                "The path is not under contacts/, calendars/ or photos/, or a name in it is too long, nested too deeply or not UTF-8.");
        await collections.EnsureAsync(collection, []);
        if (!batch.Replaces && collection.Kind == CollectionKind.Photos && file.Length > PutItem.MaximumInlineLength
            && await call.Subscriber.GetItemAsync(collection, name, call.Cancellation) is not null)
        {
            return null;
        }
        var put = await NewPutAsync(file, collection, name, listed?.ContentType);

        // The checksum of the archive is that of whoever packed it last.
        if (listed is not null && listed.ETag != TagOf(put))
            throw HttpRefusal.BadRequest("The file was damaged or changed after it was exported.");
        return put.TakenAt is null && collection.Kind == CollectionKind.Photos && TakenTime.IsValid(listed?.TakenAt)
            ? put with { TakenAt = listed!.TakenAt }
            : put;
    }

    /// <summary>The tag that an item will have.</summary>
    public static string TagOf(PutItem put) => put.Content is { } content
        ? content.Sha256[..ETag.Length]
        : Convert.ToHexStringLower(SHA256.HashData(put.Body!))[..ETag.Length];

    private async Task<PutItem> NewPutAsync(ArchiveFile file, CollectionId collection, ItemName name, string? contentType)
    {
        var isPhoto = collection.Kind == CollectionKind.Photos;
        var limit = isPhoto
            ? await StorageRoom.FindLargestFileAsync(call.Subscriber, options.LargestFile, file.Length, call.Cancellation)
            : options.MaximumItemLength;
        var room = file.Length <= PutItem.MaximumInlineLength
            ? new StorageRoom(PutItem.MaximumInlineLength, 0, options.SubscriberQuota)
            : await StorageRoom.FindAsync(call.Subscriber, options.SubscriberQuota, collection, name, file.Length, call.Cancellation);
        Func<HttpRefusal>? refusal = room.Length >= limit ? null
            : file.Length <= PutItem.MaximumInlineLength ? static () => HttpRefusal.BadRequest("The file is larger than the size recorded in the archive.")
            : room.Refuse;
        var allowed = Math.Min(room.Length, limit);
        return isPhoto
            ? await file.ReadAsync(allowed, refusal, bytes => ReadPhotoAsync(bytes, collection, name, contentType), call.Cancellation)
            : UploadReader.NewPut(collection, name, await file.ReadItemAsync(allowed, refusal, call.Cancellation), contentType);
    }

    private async Task<PutItem> ReadPhotoAsync(Stream bytes, CollectionId collection, ItemName name, string? contentType)
    {
        var photo = await PhotoBody.ReadAsync(call.Subscriber, bytes, call.Cancellation);
        return new PutItem
        {
            Collection = collection,
            Name = name,
            Body = photo.Body,
            Content = photo.Content,
            ContentType = UploadReader.PhotoType(contentType, name, photo.Format),
            TakenAt = photo.TakenAt,
        };
    }
}
