using OrleansPim.Formats.Editing;
using OrleansPim.Formats.Fields;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.Contacts;

/// <summary>One page of the groups.</summary>
internal sealed record GroupsView(IReadOnlyList<ContactGroup> Groups, int Skip);

/// <summary>One group.</summary>
/// <param name="Group">The group.</param>
/// <param name="Skip">How many members come before this page.</param>
/// <param name="Found">The first contacts that match the search and are not members.</param>
internal sealed record GroupView(ContactGroup Group, int Skip, IReadOnlyList<ContactDigest> Found);

/// <summary>Lists, creates, renames and deletes groups of contacts, and changes their members.</summary>
internal sealed class GroupEndpoints(DigestCache digests, ItemWriter writer) : IPortalArea
{
    private const string List = "/contacts/groups", One = "/contacts/group";
    private const int MaximumFound = 20;
    private const CollectionKind Kind = CollectionKind.AddressBook;

    public void Map(PortalRoutes routes)
    {
        routes.Get(List, ShowAsync);
        routes.Get(One, ShowAsync);
        routes.Post(List, CreateAsync);
        routes.Post($"{One}/members", OfGroup(ChangeMembersAsync));
        routes.Post($"{One}/rename", OfGroup(RenameAsync));
        routes.Post($"{One}/delete", OfGroup(DeleteAsync));
        routes.Post("/contacts/{collection}/{item}/groups", ItemPages.Readable(ChooseAsync));
    }

    // An undo may lead back to a group that is gone, or has another name: the list takes its place.
    private async Task<IResult> ShowAsync(Visit visit)
    {
        var list = await digests.ReadAsync<ContactList>(visit);
        if (list.FindGroup(visit.Query("group")) is not { } group)
            return visit.Show<GroupsPage>(new GroupsView(list.Groups, visit.Skip(list.Groups.Count, ContactsView.PageSize)));
        var text = visit.Query("q").Trim();
        var found = text.Length == 0 ? [] : list.Find(text).Where(contact => contact.Collection == group.Book)
            .ExceptBy(group.Members.Select(member => member.Name), contact => contact.Name);
        return visit.Show<GroupPage>(new GroupView(group, visit.Skip(group.Members.Count, ContactsView.PageSize), [.. found.Take(MaximumFound)]));
    }

    private Func<Visit, Task<IResult>> OfGroup(Func<Visit, ContactList, ContactGroup, Task<IResult>> answer) => ItemPages.Readable(async visit =>
    {
        var list = await digests.ReadAsync<ContactList>(visit);
        return list.FindGroup(visit.Field("group")) is { } group
            ? await answer(visit, list, group)
            : visit.Done(List, visit.Words["group.gone"], null, visit.Words["contact.nothing-left.text"]);
    });

    private async Task<IResult> CreateAsync(Visit visit)
    {
        var (form, name) = (ItemForm.Read(visit), NameIn(visit));
        if (visit.Chosen(form, Kind) is not { } book)
            return Refuse(visit, List, "item.no-collection");
        if (!IsName(name))
            return Refuse(visit, List, "group.no-name");
        var known = (await digests.ReadAsync<ContactList>(visit)).Groups.FirstOrDefault(group => group.Is(book, name));
        if (known is not null && !known.Cards.Exists(card => card.Uid == ItemWriter.UidOf(visit)))
            return Refuse(visit, known.Address, "group.name-taken");
        var card = await writer.CreateAsync(visit, book, uid => GroupEdit.Create(uid, name, []));
        return visit.Saved(ContactGroup.AddressOf(book, name), name, Undo.Of(visit, card.Info.Sequence));
    }

    private async Task<IResult> ChangeMembersAsync(Visit visit, ContactList list, ContactGroup group)
    {
        var isAdded = visit.Field("add").Length > 0;
        if (list.FindContact(group.Book, new ItemName(visit.Field(isAdded ? "add" : "remove"))) is not { } contact)
            return Refuse(visit, group.Address, "group.no-contact");
        var batch = new ContactBatch(visit, writer);
        SetMember(batch, group, contact, isAdded);
        await batch.CommitAsync();
        return batch.Answer(group.Address, visit.Words[isAdded ? "group.added" : "group.removed", visit.TitleOf(contact.Title), visit.TitleOf(group.Name)]);
    }

    private async Task<IResult> RenameAsync(Visit visit, ContactList list, ContactGroup group)
    {
        var name = NameIn(visit);
        if (name == group.Name)
            return visit.Saved(group.Address, name, null);
        if (!IsName(name) || list.Groups.Any(other => other != group && other.Is(group.Book, name)))
            return Refuse(visit, group.Address, IsName(name) ? "group.name-taken" : "group.no-name");
        var batch = new ContactBatch(visit, writer);
        group.Cards.ForEach(card => batch.Edit(card, body => GroupEdit.Rename(body, name)));
        foreach (var member in ByCategory(group))
            batch.Edit(member, body => GroupEdit.SetCategories(body, [name], [group.Name]));
        await batch.CommitAsync();
        return batch.Answer(ContactGroup.AddressOf(group.Book, name), visit.Words["item.saved", name]);
    }

    private async Task<IResult> DeleteAsync(Visit visit, ContactList list, ContactGroup group)
    {
        if (visit.Field("version") != group.Version)
            return Refuse(visit, group.Address, "item.not-deleted.text");
        var batch = new ContactBatch(visit, writer);
        foreach (var card in group.Cards)
        {
            if (await batch.ReadAsync(card.Collection, card.Name) is { Info: var item })
                await batch.AddAsync(new DeleteItem { Collection = item.Collection, Name = item.Name, IfMatch = item.ETag });
        }

        foreach (var member in ByCategory(group))
            batch.Edit(member, body => GroupEdit.SetCategories(body, [], [group.Name]));
        await batch.CommitAsync();
        return batch.Answer(List, visit.Words["item.deleted", visit.TitleOf(group.Name)], visit.Words["group.contacts-stay"]);
    }

    /// <summary>Applies the boxes that were ticked or cleared on a contact's page. Other memberships stay, also those that a phone changed meanwhile.</summary>
    private async Task<IResult> ChooseAsync(Visit visit)
    {
        var (list, book) = (await digests.ReadAsync<ContactList>(visit), new CollectionId(Kind, visit.Route("collection")));
        if (list.FindContact(book, new ItemName(visit.Route("item"))) is not { } contact)
            return visit.NotFound();
        var name = NameIn(visit);
        if (name.Length > 0 && !IsName(name))
            return Refuse(visit, contact.Address, "group.no-name");
        var (was, ticked) = (visit.Form["was"].ToHashSet(), visit.Form["in"].ToHashSet());
        var batch = new ContactBatch(visit, writer);
        var named = name.Length == 0 ? null : list.Groups.FirstOrDefault(group => group.Is(book, name));
        foreach (var group in list.Groups.Where(group => group.Book == book && (group == named || was.Contains(group.Name) != ticked.Contains(group.Name))))
            SetMember(batch, group, contact, group == named || ticked.Contains(group.Name));
        if (name.Length > 0 && named is null)
        {
            var uid = ItemWriter.UidOf(visit);
            var put = await writer.NewPutAsync(visit, book, new ItemName($"{uid}.vcf"), GroupEdit.Create(uid, name, [contact.Uid]));
            await batch.AddAsync(put with { MustNotExist = true });
        }

        await batch.CommitAsync();
        return batch.Answer(contact.Address, visit.Words["item.saved", visit.TitleOf(contact.Title)]);
    }

    /// <summary>Changes a membership in the group's vCards and, if it is a category, in the contact, so that phones of both kinds show it.</summary>
    public static void SetMember(ContactBatch batch, ContactGroup group, ContactDigest contact, bool isMember)
    {
        foreach (var card in group.Cards)
            batch.Edit(card, body => isMember ? GroupEdit.SetMembers(body, [contact.Uid], []) : GroupEdit.SetMembers(body, [], [contact.Uid]));
        if (group.IsCategory)
            batch.Edit(contact, body => isMember ? GroupEdit.SetCategories(body, [group.Name], []) : GroupEdit.SetCategories(body, [], [group.Name]));
    }

    private static IEnumerable<ContactDigest> ByCategory(ContactGroup group) =>
        group.Members.Where(member => member.Categories.Contains(group.Name, StringComparer.OrdinalIgnoreCase));

    private static string NameIn(Visit visit) => FormFields.Of(visit.Form).Line("title");

    private static bool IsName(string name) => name.Length is > 0 and <= ItemTitle.MaximumLength;

    public static IResult Refuse(Visit visit, string address, string key) =>
        visit.Tell(address, new Notice(visit.Words["double.changed"], visit.Words[key, ItemTitle.MaximumLength], null) { Kind = "wrong" });
}
