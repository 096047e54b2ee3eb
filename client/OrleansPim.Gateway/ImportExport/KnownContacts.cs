using System.IO.Hashing;
using System.Text;
using OrleansPim.Formats.Fields;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.ImportExport;

/// <summary>Finds imported contacts that the address book already has under another UID. Phones export no UIDs, and each service assigns its own.</summary>
/// <remarks>Only contacts from before the import are indexed, because the file is trusted to tell its own apart. For one import; not thread-safe.</remarks>
internal sealed class KnownContacts(ImportCall call)
{
    /// <summary>The maximum total size of the non-inline contacts (usually those with portraits) that are read for matching: 256 MiB.</summary>
    private const long MaximumBytes = 256L * 1024 * 1024;

    private readonly Dictionary<CollectionId, Book> _books = [];
    private long _read;

    /// <summary>Finds the item of the same person.</summary>
    /// <returns><see langword="null"/> if there is none, or if the contact is stored under its own UID.</returns>
    public async ValueTask<ItemName?> FindAsync(CollectionId book, string uid, ContactKey contact)
    {
        var index = await OpenAsync(book);
        if (index.Uids.ContainsKey(uid))
            return null;
        foreach (var key in Duplicates.StrictKeysOf(contact))
        {
            if (index.Names.TryGetValue(HashOf(key), out var name))
                return name;
        }

        return null;
    }

    public async ValueTask<ItemName?> FindByUidAsync(CollectionId book, string uid) =>
        (await OpenAsync(book)).Uids.TryGetValue(uid, out var name) ? name : null;

    /// <summary>Finds the only contact with a <see cref="ContactPhotos.KeyOf(ContactFields)"/>.</summary>
    public async ValueTask<ItemName?> FindByPhotoAsync(CollectionId book, string key) => (await OpenAsync(book)).PhotoKeys.GetValueOrDefault(HashOf(key));

    private async ValueTask<Book> OpenAsync(CollectionId book)
    {
        if (!_books.TryGetValue(book, out var index))
            _books.Add(book, index = await ReadAsync(book));
        return index;
    }

    private async Task<Book> ReadAsync(CollectionId book)
    {
        var index = new Book([], [], []);
        await foreach (var item in call.Subscriber.ListExistingAsync(new ListRequest { Collection = book, WithBodies = true }, call.Cancellation))
        {
            index.Uids.TryAdd(item.Info.Uid ?? string.Empty, item.Info.Name);
            if (await TryReadAsync(item) is not { } contact)
                continue;
            foreach (var key in Duplicates.StrictKeysOf(ContactKey.Of(contact, DifferentPeople.Of(item.Info))))
                index.Names.TryAdd(HashOf(key), item.Info.Name);
            var photoKey = HashOf(ContactPhotos.KeyOf(contact));
            index.PhotoKeys[photoKey] = index.PhotoKeys.ContainsKey(photoKey) ? null : (ItemName?)item.Info.Name;
        }

        return index;
    }

    private async ValueTask<ContactFields?> TryReadAsync(Item item)
    {
        if (item.Body is null && (_read += item.Info.Length) > MaximumBytes)
            return null;
        try
        {
            return await ItemBody.TryReadAsync(call.Subscriber, item, call.Cancellation) is { } body ? ContactFields.Read(body) : null;
        }
        catch (ContentFormatException)
        {
            return null;
        }
    }

    private static UInt128 HashOf(string key) => XxHash128.HashToUInt128(Encoding.UTF8.GetBytes(key));

    /// <summary>The index of one address book. Matching keys are stored as hashes to save memory.</summary>
    private sealed record Book(Dictionary<UInt128, ItemName> Names, Dictionary<string, ItemName> Uids, Dictionary<UInt128, ItemName?> PhotoKeys);
}
