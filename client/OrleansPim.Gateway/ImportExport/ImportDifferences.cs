using System.IO.Hashing;
using System.Text;
using OrleansPim.Formats.Editing;
using OrleansPim.Formats.Fields;
using OrleansPim.Formats.ForeignFiles;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.ImportExport;

/// <summary>Reports the values of a file that an import would leave out because the item exists, and takes those that the subscriber has chosen.</summary>
/// <remarks>For one import; not thread-safe.</remarks>
internal sealed class ImportDifferences(ImportCall call, ImportTally tally, RereadBudget rereads, ImportMemory memory, ImportChoices choices, int maximumLength)
{
    /// <summary>Stands for every difference in <see cref="ImportChoices.Takes"/>.</summary>
    public const string All = "all";

    private const int IdLength = 12;
    private const int MaximumValues = 20;
    private const int MaximumText = 200;

    private readonly Dictionary<CollectionId, Dictionary<string, (ItemName Name, ETag Tag)>> _stored = [];

    /// <summary>Reads a list of ids, or <see cref="All"/>.</summary>
    /// <exception cref="HttpRefusal">400: a word is neither.</exception>
    public static HashSet<string> ParseChoice(string? list)
    {
        var words = (list ?? string.Empty).Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        if (!Array.TrueForAll(words, word => word == All || (word.Length == IdLength && word.All(char.IsAsciiHexDigitLower))))
            throw HttpRefusal.BadRequest("The take parameter must be all, or ids of differences that are separated by commas.");
        return [.. words];
    }

    /// <summary>Finds the item that had a contact's or an event's UID before the import, unless it has the same bytes.</summary>
    public async ValueTask<ItemName?> FindOtherVersionAsync(PutItem put)
    {
        if (put is not { Uid: { } uid, Body: not null })
            return null;
        if (!_stored.TryGetValue(put.Collection, out var items))
            _stored[put.Collection] = items = await ListAsync(put.Collection);
        return items.TryGetValue(uid, out var item) && item.Tag.Value != ItemImport.TagOf(put) ? item.Name : null;
    }

    /// <summary>Compares an item with the stored one of its UID. An event is taken whole; a contact keeps what only the stored one has.</summary>
    /// <returns>
    /// <see langword="null"/> if the file adds nothing. Otherwise the stored body, and the change to it if the subscriber takes the difference.
    /// </returns>
    /// <exception cref="HttpRefusal">413: the card and the contact do not fit together.</exception>
    public async Task<(byte[] Before, PutItem? Update)?> CompareAsync(PutItem put, ItemName name)
    {
        var body = put.Body!;
        if (await call.Subscriber.GetItemAsync(put.Collection, name, call.Cancellation) is not { } there || !rereads.TryRead(there.Info, body.Length))
            return null;
        if (await ItemBody.TryReadAsync(call.Subscriber, there, call.Cancellation) is not { } stored)
            return null;
        memory.ReserveItem(stored.Span);
        var before = BodyReader.ToArray(stored);
        try
        {
            var isContact = put.Component == VCard.ComponentName;
            if (!isContact && EventVersion.IsOlder(body, before))
                return null;
            var after = isContact ? TakeAll(before, body) : body;
            return Offer(there.Info, before, after) switch
            {
                null => null,
                true => (before, put with { Name = name, Body = after, IfMatch = there.Info.ETag }),
                false => (before, null),
            };
        }
        catch (ContentFormatException)
        {
            // An older version may have stored an item that is malformed by today's rules. It is left as it is.
            return null;
        }
    }

    /// <summary>A contact with all values of another card of the same person.</summary>
    /// <exception cref="HttpRefusal">413: they do not fit together.</exception>
    public byte[] TakeAll(byte[] contact, byte[] other)
    {
        var card = VCard.Read(contact);
        try
        {
            return ContactMerge.Add(contact, card, other, maximumLength, ContactMerge.FindDiffering(card, other)) ?? contact;
        }
        catch (ItemTooLargeException tooLarge)
        {
            throw new HttpRefusal(StatusCodes.Status413PayloadTooLarge, $"The card and the existing contact are too large together. {tooLarge.Message}");
        }
    }

    /// <summary>Reports how an item would change with the file's values.</summary>
    /// <returns>Whether the subscriber takes them; <see langword="null"/> if it would not change.</returns>
    public bool? Offer(ItemInfo item, byte[] before, byte[] after)
    {
        if (ValueDifference.Find(before, after) is not { Count: > 0 } values)
            return null;

        // The id covers the values, so a choice from a preview takes nothing that the preview has not shown.
        var text = string.Join('\0', values.SelectMany(value => (string[])[value.Property, value.Before, value.After]));
        var id = Convert.ToHexStringLower(XxHash3.Hash(Encoding.UTF8.GetBytes($"{item.Collection}/{item.Name}\0{text}")))[..IdLength];
        var isTaken = choices.Takes.Contains(All) || choices.Takes.Contains(id);
        tally.Differ(isTaken, before, after, Describe);
        return isTaken;

        ImportDifferenceModel Describe() => new(
            id, CollectionAddress.KindText(item.Collection.Kind), item.Collection.Name, ItemTitle.Of(before), isTaken,
            [.. values.Take(MaximumValues).Select(value => new ImportValueModel(Cut(value.Property), Cut(value.Before), Cut(value.After)))]);

        static string Cut(string value) => ItemTitle.Cut(value, MaximumText);
    }

    private async Task<Dictionary<string, (ItemName Name, ETag Tag)>> ListAsync(CollectionId collection)
    {
        var items = new Dictionary<string, (ItemName Name, ETag Tag)>(StringComparer.Ordinal);
        await foreach (var item in call.Subscriber.ListExistingAsync(new ListRequest { Collection = collection }, call.Cancellation))
            items.TryAdd(item.Info.Uid ?? string.Empty, (item.Info.Name, item.Info.ETag));
        return items;
    }
}
