using OrleansPim.Contracts.History;
using OrleansPim.Formats.Editing;
using OrleansPim.Formats.Fields;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.Contacts;

/// <summary>Merges all identical duplicates at once.</summary>
/// <remarks>
/// That may take many commits, and stopping after any of them loses nothing. The kept contacts first join the groups of their duplicates (the copies).
/// Each copy is then deleted in a commit that also checks the kept contact. Only then do the groups drop the copies.
/// </remarks>
internal sealed class IdenticalEndpoints(DigestCache digests, ItemWriter writer) : IPortalArea
{
    public const string Address = "/contacts/identical";

    /// <summary>This many deletions and one inline body always fit into a request.</summary>
    private const int CopiesTogether = 25;

    public void Map(PortalRoutes routes) => routes.Post(Address, ItemPages.Readable(MergeAsync));

    private async Task<IResult> MergeAsync(Visit visit)
    {
        var list = await digests.ReadAsync<ContactList>(visit);
        visit.IsMerging = true;
        var batch = new ContactBatch(visit, writer);
        var kept = list.Identical.SelectMany(set => set.Skip(1), (set, copy) => (Copy: copy, set[0].Uid))
            .ToLookup(pair => KeyOf(pair.Copy.Collection, pair.Copy.Uid), pair => pair.Uid);
        var cards = list.GroupCards.Where(card => card.References.Any(uid => kept.Contains(KeyOf(card.Collection, uid)))).ToList();
        foreach (var card in cards)
            batch.Edit(card, body => GroupEdit.SetMembers(body, card.References.SelectMany(uid => kept[KeyOf(card.Collection, uid)]), []));
        await batch.CommitAsync();

        var deleted = new List<ContactDigest>();
        foreach (var set in list.Identical)
        {
            foreach (var copies in set.Skip(1).Chunk(CopiesTogether))
                deleted.AddRange(await MergeAsync(batch, set[0], copies));
        }

        // Groups compare UIDs without "urn:uuid:", so a deleted copy can have the UID of the kept contact. That member must stay.
        var gone = deleted.Where(copy => !kept[KeyOf(copy.Collection, copy.Uid)].Contains(copy.Uid, StringComparer.OrdinalIgnoreCase))
            .ToLookup(copy => copy.Collection, copy => copy.Uid);
        await batch.CommitAsync();
        foreach (var card in cards)
            batch.Edit(card, body => GroupEdit.SetMembers(body, [], gone[card.Collection]));
        await batch.CommitAsync();
        var entries = batch.Entries.Concat(await FindEarlierAsync(visit, batch));
        return batch.Answer("/contacts/same", visit.Words.Count("double.identical.merged", batch.Deleted), null, entries);
    }

    /// <returns>The copies that are deleted when the batch commits. The digests only suggest them; the current bodies decide.</returns>
    private static async Task<List<ContactDigest>> MergeAsync(ContactBatch batch, ContactDigest kept, ContactDigest[] copies)
    {
        if (await batch.ReadAsync(kept.Collection, kept.Name) is not { } item)
            return [];
        var (body, merged, deletions) = (item.Body, new List<ContactDigest>(), new List<Change>());
        foreach (var copy in copies)
        {
            if (await batch.ReadAsync(copy.Collection, copy.Name) is not { } other || !IdenticalContacts.Are(item.Body, other.Body))
                continue;
            body = GroupEdit.AddCategoriesOf(body, other.Root);
            deletions.Add(new DeleteItem { Collection = copy.Collection, Name = copy.Name, IfMatch = other.Info.ETag });
            merged.Add(copy);
        }

        if (deletions.Count > 0)
            await batch.AddAsync([await batch.NewPutAsync(item, body), .. deletions]);
        return merged;
    }

    /// <summary>A second click interrupts the first and finishes its work. The history shows both as one row, and Undo has to cover all of it.</summary>
    private static async Task<IEnumerable<(long First, long Last)>> FindEarlierAsync(Visit visit, ContactBatch batch)
    {
        if (batch.Entries is not [var (first, _), ..])
            return [];
        var page = await visit.Subscriber.History.ReadAsync(new HistoryRequest { Author = visit.Author, After = first - 1 }, visit.Cancellation);
        return page.Events.Where(row => row.Span.Contains(first, visit.Author)).Select(row => (row.Span.First, row.Span.Last));
    }

    private static (CollectionId Book, string Uid) KeyOf(CollectionId book, string uid) => (book, uid.ToUpperInvariant());
}
