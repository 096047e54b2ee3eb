using System.IO.Hashing;
using System.Text;
using OrleansPim.Formats.Fields;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.ImportExport;

/// <summary>Finds people of an address book who are there already under another UID: phones export no UIDs, and every service has its own.</summary>
/// <remarks>Only those who were there before the import: a file knows which of its own contacts are two people. For one import; not thread-safe.</remarks>
internal sealed class KnownContacts(ImportCall call)
{
    /// <summary>The most bytes of portraits that are read to recognise whom they show: 256 MiB.</summary>
    private const long MaximumBytes = 256L * 1024 * 1024;

    private readonly Dictionary<CollectionId, Book> _books = [];
    private long _read;

    /// <summary>Finds the item of the same person.</summary>
    /// <returns><see langword="null"/> if there is none, or if the contact is there by its own UID.</returns>
    public async ValueTask<ItemName?> FindAsync(CollectionId book, string uid, ContactKey contact)
    {
        var index = await OpenAsync(book);
        if (index.Uids.Contains(uid))
            return null;
        foreach (var key in Duplicates.StrictKeysOf(contact))
        {
            if (index.Names.TryGetValue(HashOf(key), out var name))
                return name;
        }

        return null;
    }

    private async ValueTask<Book> OpenAsync(CollectionId book)
    {
        if (!_books.TryGetValue(book, out var index))
            _books.Add(book, index = await ReadAsync(book));
        return index;
    }

    private async Task<Book> ReadAsync(CollectionId book)
    {
        var index = new Book([], []);
        await foreach (var item in call.Subscriber.ListExistingAsync(new ListRequest { Collection = book, WithBodies = true }, call.Cancellation))
        {
            index.Uids.Add(item.Info.Uid ?? string.Empty);
            foreach (var key in await KeysOfAsync(item))
                index.Names.TryAdd(HashOf(key), item.Info.Name);
        }

        return index;
    }

    private async ValueTask<IEnumerable<string>> KeysOfAsync(Item item)
    {
        if (item.Body is null && (_read += item.Info.Length) > MaximumBytes)
            return [];
        try
        {
            return await ItemBody.TryReadAsync(call.Subscriber, item, call.Cancellation) is { } body
                ? Duplicates.StrictKeysOf(ContactKey.Of(ContactFields.Read(body), DifferentPeople.Of(item.Info)))
                : [];
        }
        catch (ContentFormatException)
        {
            return [];
        }
    }

    private static UInt128 HashOf(string key) => XxHash128.HashToUInt128(Encoding.UTF8.GetBytes(key));

    /// <summary>What is known of one address book; names by their hashes, since there may be very many.</summary>
    private sealed record Book(Dictionary<UInt128, ItemName> Names, HashSet<string> Uids);
}
