using OrleansPim.Pages;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.Contacts;

/// <summary>Deletes the contacts that are selected on one page of the list, or adds them to a group, with one Undo.</summary>
internal sealed class SelectionEndpoints(DigestCache digests, ItemWriter writer) : IPortalArea
{
    public const string Address = "/contacts/selected", Field = "contact";

    /// <summary>Names a contact and the version that the list shows.</summary>
    public static string ValueOf(ContactDigest contact) => FormattableString.Invariant($"{contact.Sequence}/{contact.Collection.Name}/{contact.Name}");

    public void Map(PortalRoutes routes) => routes.Post(Address, ItemPages.Readable(ApplyAsync));

    private async Task<IResult> ApplyAsync(Visit visit)
    {
        var (back, values) = (SeeOther.Local(visit.Field("back"), "/contacts"), visit.Form[Field].ToHashSet());
        if (values.Count is 0 or > ContactsView.PageSize || visit.Field("do") is not ("delete" or "group"))
            return GroupEndpoints.Refuse(visit, back, "contact.selected.none");
        var list = await digests.ReadAsync<ContactList>(visit);
        var selected = list.All.Where(contact => values.Contains(ValueOf(contact))).ToList();

        // No selected version exists any more, as after the first click of a double click.
        if (selected.Count == 0)
            return visit.Done(back, visit.Words["contact.nothing-left"], null, visit.Words["contact.selected.outdated"]);
        if (selected.Count < values.Count)
            return GroupEndpoints.Refuse(visit, back, "contact.selected.outdated");

        // A batch changes one ledger.
        if (selected.DistinctBy(contact => ShareId.Of(contact.Collection)).Count() > 1)
            return GroupEndpoints.Refuse(visit, back, "contact.selected.mixed");
        return visit.Field("do") == "delete" ? await DeleteAsync(visit, selected, back) : await AddToGroupAsync(visit, list, selected, back);
    }

    private async Task<IResult> DeleteAsync(Visit visit, List<ContactDigest> selected, string back)
    {
        var (batch, deletions) = (new ContactBatch(visit, writer), new List<Change>());
        foreach (var contact in selected)
        {
            if (await batch.ReadAsync(contact.Collection, contact.Name) is not { Info: var item } || item.Sequence != contact.Sequence)
                return GroupEndpoints.Refuse(visit, back, "contact.selected.outdated");
            deletions.Add(new DeleteItem { Collection = item.Collection, Name = item.Name, IfMatch = item.ETag });
        }

        foreach (var deletion in deletions)
            await batch.AddAsync(deletion);
        await batch.CommitAsync();
        return batch.Answer(back, visit.Words.Count("contact.selected.deleted", batch.Deleted));
    }

    private async Task<IResult> AddToGroupAsync(Visit visit, ContactList list, List<ContactDigest> selected, string back)
    {
        if (list.FindGroup(visit.Field("group")) is not { } group)
            return GroupEndpoints.Refuse(visit, back, "group.gone");
        if (selected.Exists(contact => contact.Collection != group.Book))
            return GroupEndpoints.Refuse(visit, back, "contact.selected.other-book");
        var batch = new ContactBatch(visit, writer);
        selected.ForEach(contact => GroupEndpoints.SetMember(batch, group, contact, isMember: true));
        await batch.CommitAsync();
        return batch.Answer(back, visit.Words.Count("contact.selected.added", selected.Count, visit.TitleOf(group.Name)));
    }
}
