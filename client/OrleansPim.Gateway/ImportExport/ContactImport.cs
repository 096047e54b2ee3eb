using System.IO.Hashing;
using OrleansPim.Formats.Editing;
using OrleansPim.Formats.Fields;
using OrleansPim.Formats.ForeignFiles;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.ImportExport;

/// <summary>Stores the contacts of other programs with their photos, and merges them into existing contacts of the same people.</summary>
/// <remarks>For one import; not thread-safe.</remarks>
internal sealed class ContactImport(
    ImportCall call, ImportCollections collections, ImportBatch batch, ImportDifferences differences, ImportTally tally, RereadBudget rereads,
    ContactPhotoReader photoReader, GatewayOptions options, ImportChoices choices)
{
    /// <summary>Google exports these as categories of almost every contact, and phones would show them as groups.</summary>
    private static readonly string[] GoogleGroups = ["myContacts", "starred", "chatBuddies", "* myContacts", "* starred"];

    /// <summary>The most bytes of updated contacts that a preview remembers: 16 MiB.</summary>
    private const int MaximumPreviewed = 16 * 1024 * 1024;

    private readonly KnownContacts _known = new(call);
    private readonly SharedUids _uids = new();
    private readonly HashSet<(CollectionId Book, UInt128 Hash)> _seen = [];

    // A preview stores nothing, but a later card of the same person must meet the result of the earlier merge.
    private readonly Dictionary<(CollectionId Book, ItemName Name), byte[]> _previewed = [];
    private long _previewedBytes;

    public ContactReferences References { get; } = new();

    /// <summary>The pictures of the archive's contacts.</summary>
    public ContactPhotos Photos { get; set; } = new();

    public async Task AddAsync(string path, CollectionId book, byte[] body, VCard card)
    {
        // Takeout repeats a contact in the folder of each of its labels.
        if (!_seen.Add((book, XxHash128.HashToUInt128(body))))
        {
            if (tally.Products.IsChosen(ImportProduct.Contacts))
                tally.Repeat();
            return;
        }

        if (!tally.Products.Admit(ImportProduct.Contacts, body.Length))
            return;
        var (picture, fields) = (ContactPhotoReader.HasPhoto(card) ? null : Photos.Take(card.Uid), ContactFields.Of(card));
        var key = ContactKey.Of(fields, (DifferentPeople.MarkOf(card.Uid), string.Empty));
        if (_uids.IsOfAnother(book, card))
            card = VCard.Read(body = ForeignUid.Put(ComponentReader.Read(body), ForeignUid.Of(body)));
        if (fields.Categories.Any(GoogleGroups.Contains))
            card = VCard.Read(body = GroupEdit.SetCategories(body, [], GoogleGroups));
        var keys = KeysOf(path, book, card.Uid, key);
        if (batch.Log.IsKept && await WasDeletedAsync(path, book, body, card.Uid, key, keys))
            return;
        if (picture is not null)
        {
            keys = [.. keys, KeyOf(picture)];
            if (!batch.Replaces && await _known.FindByUidAsync(book, card.Uid) is { } name)
            {
                var hasNewPhoto = await TryAddPhotoAsync(book, name, picture);
                var differs = await batch.TryCompareAsync(path, ItemPuts.Describe(book, name, body) with { Name = name, Body = body }, keys: null);
                if (!hasNewPhoto && !differs)
                    tally.Keep(VCard.ComponentName, body);
                return;
            }

            card = VCard.Read(body = await photoReader.TryEmbedAsync(body, picture) ?? body);
        }

        if (choices.Merges && await TryMergeAsync(path, book, body, card, key, keys))
            return;
        var put = ItemPuts.Describe(book, name: default, body);
        await collections.EnsureAsync(book, []);
        await batch.AddAsync(path, put with { Name = ForeignImport.NameOf(put.Uid!, book.Kind), Body = body }, null, keys: keys);
    }

    /// <summary>Gives the remaining pictures to existing contacts of their names, and reports the others.</summary>
    public async Task FinishAsync()
    {
        if (!tally.Products.IsChosen(ImportProduct.Contacts))
            return;
        var used = new HashSet<ItemName>();
        foreach (var picture in Photos.Unmatched)
        {
            try
            {
                if (await _known.FindByPhotoAsync(choices.Book, ContactPhotos.KeyOf(picture)) is not { } name)
                    tally.Skip(picture.Path, SkipReason.UnmatchedContactPhoto);
                else if (used.Add(name) && !await TryAddPhotoAsync(choices.Book, name, picture))
                    tally.Count(stored: false);
            }
            catch (Exception refusal) when (ImportFailure.IsOfItem(refusal))
            {
                tally.RefuseFile(picture.Path, refusal.Message);
            }
        }

        foreach (var picture in Photos.Ambiguous)
            tally.Skip(picture.Path, SkipReason.UnmatchedContactPhoto);
        foreach (var picture in Photos.Unused)
            tally.Skip(picture.Path, SkipReason.UnusedContactPhoto);
    }

    /// <summary>A contact that an older version stored may be malformed by today's rules. It is then left as it is.</summary>
    private static VCard? TryRead(ReadOnlyMemory<byte> body)
    {
        try
        {
            return VCard.Read(body);
        }
        catch (ContentFormatException)
        {
            return null;
        }
    }

    /// <summary>A contact's import log keys, that of its UID first. Takeout has no UIDs, so an edited contact is known only by name and numbers.</summary>
    private static ulong[] KeysOf(string path, CollectionId book, string uid, ContactKey contact) =>
    [
        ImportLog.KeyOf("contact", book.Name, uid),
        .. (TakeoutLayout.FoldersOf(path) is null ? [] : Duplicates.StrictKeysOf(contact)).Select(key => ImportLog.KeyOf("person", book.Name, key)),
    ];

    private static ulong KeyOf(ArchiveFile picture) => ImportLog.KeyOf("portrait", ContactPhotos.KeyOf(picture), $"{PhotoCopies.KeyOf(picture)}");

    private async Task<bool> WasDeletedAsync(string path, CollectionId book, byte[] body, string uid, ContactKey contact, ulong[] keys)
    {
        if (await _known.FindByUidAsync(book, uid) is null)
            return await _known.FindAsync(book, uid, contact) is [] && batch.Log.SkipsDeleted(() => $"{path}: {ItemTitle.Of(body)}", keys);
        batch.Log.Add(keys);
        return false;
    }

    /// <summary>Adds a picture to a stored contact that has none, unless the subscriber has removed it.</summary>
    private async Task<bool> TryAddPhotoAsync(CollectionId book, ItemName name, ArchiveFile picture)
    {
        if (batch.Log.StaysDeleted(KeyOf(picture)) || await ReadAsync(book, name, 0) is not var (there, body, own) || ContactPhotoReader.HasPhoto(own)
            || await photoReader.TryEmbedAsync(BodyReader.ToArray(body), picture) is not { } updated)
        {
            return false;
        }

        await UpdateAsync(picture.Path, there, own, body, updated, [KeyOf(picture)]);
        return true;
    }

    /// <summary>Merges a contact into that of the same person with another UID.</summary>
    /// <returns><see langword="false"/> if there is none.</returns>
    private async ValueTask<bool> TryMergeAsync(string path, CollectionId book, byte[] source, VCard card, ContactKey key, ulong[] keys)
    {
        if (await FindSameAsync(book, card.Uid, key, source.Length) is not var (there, body, own))
            return false;

        // A card that an earlier import has merged is not merged again: if the contact lacks its fields now, the subscriber has removed them.
        var wasMerged = batch.Log.StaysDeleted(keys[0]);
        if (wasMerged)
            References.Add(card.Uid, own.Uid);
        byte[]? merged;
        byte[] kept, taken;
        try
        {
            merged = wasMerged ? null : ContactMerge.Add(body, own, source, options.MaximumItemLength);
            kept = merged ?? BodyReader.ToArray(body);
            taken = differences.TakeAll(kept, source);
        }
        catch (Exception tooLarge) when (!wasMerged && tooLarge is ItemTooLargeException or HttpRefusal)
        {
            // Both are kept, as two contacts.
            return false;
        }

        if (!wasMerged)
            References.Add(card.Uid, own.Uid);
        var isTaken = differences.Offer(there, kept, taken);
        merged = isTaken == true ? taken : merged;
        if (merged is not null)
        {
            await UpdateAsync(path, there, own, body, merged, keys);
            return true;
        }

        batch.Log.Add(keys);
        if (isTaken is null)
            tally.Keep(VCard.ComponentName, source);
        else
            tally.KeepDiffering(VCard.ComponentName, source);
        return true;
    }

    private async ValueTask<(ItemInfo Info, ReadOnlyMemory<byte> Body, VCard Card)?> FindSameAsync(CollectionId book, string uid, ContactKey key, int length)
    {
        foreach (var name in await _known.FindAsync(book, uid, key))
        {
            if (await ReadAsync(book, name, length) is not { } there)
                continue;
            if (Duplicates.AreSame(ContactKey.Of(ContactFields.Of(there.Card), DifferentPeople.Of(there.Info)), key))
                return there;
        }

        return null;
    }

    /// <returns><see langword="null"/> if the contact is gone, malformed, or was read too often.</returns>
    private async ValueTask<(ItemInfo Info, ReadOnlyMemory<byte> Body, VCard Card)?> ReadAsync(CollectionId book, ItemName name, int importedLength)
    {
        if (rereads.WasRead(book, name))
            await batch.FlushAsync();
        if (await call.Subscriber.GetItemAsync(book, name, call.Cancellation) is not { } there || !rereads.TryRead(there.Info, importedLength))
            return null;
        if (_previewed.TryGetValue((book, name), out var previewed))
            return (there.Info, previewed, VCard.Read(previewed));
        var stored = await ItemBody.TryReadAsync(call.Subscriber, there, call.Cancellation);
        return stored is { } body && TryRead(body) is { } card ? (there.Info, body, card) : null;
    }

    private Task UpdateAsync(string path, ItemInfo there, VCard own, ReadOnlyMemory<byte> before, byte[] after, ulong[] keys)
    {
        var put = new PutItem
        {
            Collection = there.Collection,
            Name = there.Name,
            Body = after,
            ContentType = there.ContentType,
            Uid = own.Uid,
            Component = VCard.ComponentName,
            IfMatch = there.ETag,
        };
        _previewedBytes += after.Length;
        if (batch.IsPreview && _previewedBytes <= MaximumPreviewed)
            _previewed[(there.Collection, there.Name)] = after;
        return batch.AddAsync(path, put, null, BodyReader.ToArray(before), keys);
    }
}
