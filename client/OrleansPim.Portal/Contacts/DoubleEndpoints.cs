using Microsoft.Extensions.Options;
using OrleansPim.Formats.Editing;
using OrleansPim.Formats.Fields;
using OrleansPim.Formats.ForeignFiles;
using OrleansPim.Gateway;
using OrleansPim.Gateway.ImportExport;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.Contacts;

/// <summary>The view model for a pair of probable duplicate contacts (doubles).</summary>
/// <param name="Index">The index of the pair, from 0.</param>
/// <param name="Count">The number of pairs.</param>
/// <param name="Contacts">The two contacts, the longer one first; empty if there are no duplicates.</param>
/// <param name="Together">The result of merging the second contact into the first.</param>
internal sealed record DoubleView(int Index, int Count, IReadOnlyList<WholeItem> Contacts, byte[] Together)
{
    /// <summary>The limit that the merged contact would exceed, as a sentence; <see langword="null"/> if the two can be merged.</summary>
    public string? Limit { get; init; }

    /// <summary>The properties for which the two contacts have different values, of which the person chooses one.</summary>
    public IReadOnlyList<string> Contested { get; init; } = [];

    /// <summary>The result with the second contact's value for each of them, and with its name.</summary>
    public byte[] Otherwise { get; init; } = [];

    /// <summary>The sets of identical contacts, which can be merged at once.</summary>
    public IReadOnlyList<ContactDigest[]> Identical { get; init; } = [];

    /// <summary>For each of the two: the groups of the other one that the merged contact will not be in, if this one is kept.</summary>
    public IReadOnlyList<string[]> LostGroups { get; init; } = [];

    /// <summary>The form field with the index of the contact whose value of a property is chosen.</summary>
    public static string FieldOf(string property) => $"from-{property}";
}

/// <summary>Merges duplicate contacts (doubles), or marks them as different persons.</summary>
internal sealed class DoubleEndpoints(DigestCache digests, ItemWriter writer, IOptions<GatewayOptions> options) : IPortalArea
{
    private const string Address = "/contacts/same";

    /// <summary>The maximum number of "different person" marks on one contact.</summary>
    private const int MaximumOthers = 100;

    /// <summary>The maximum length of a group card that is stored inline. It is small, because a commit may be full of group updates.</summary>
    private const int InlineGroupLength = 128;

    public void Map(PortalRoutes routes)
    {
        routes.Get(Address, ItemPages.Readable(ShowAsync));
        routes.Post(Address, ItemPages.Readable(MergeAsync));
        routes.Post("/contacts/different", KeepApartAsync);
    }

    /// <summary>Merges the second contact into the first, with its values for the named properties.</summary>
    /// <exception cref="ItemTooLargeException">The result is too large.</exception>
    internal static byte[] Merge(byte[] first, byte[] second, int maximumLength, IEnumerable<string>? taken = null) =>
        ContactMerge.Add(first, VCard.Read(first), second, maximumLength, taken) ?? first;

    /// <summary>The properties beside the name for which the person chooses between the values of the two contacts.</summary>
    private static List<string> FindContested(byte[] first, byte[] second) =>
        ContactMerge.FindDiffering(VCard.Read(first), second).FindAll(name => name != ContactMerge.Name);

    private async Task<IResult> ShowAsync(Visit visit)
    {
        var list = await digests.ReadAsync<ContactList>(visit);
        var doubles = list.Doubles;
        if (doubles.Count == 0)
            return visit.Show<DoublePage>(new DoubleView(0, 0, [], []));
        var index = visit.Skip(doubles.Count, 1);
        var (first, second) = doubles[index];
        if (await WholeItem.FindAsync(visit, first.Collection, first.Name) is not { } one
            || await WholeItem.FindAsync(visit, second.Collection, second.Name) is not { } other)
        {
            return visit.NotFound();
        }

        (one, other) = one.Body.Length >= other.Body.Length ? (one, other) : (other, one);
        var view = new DoubleView(index, doubles.Count, [one, other], [])
        {
            Identical = list.Identical,
            LostGroups =
            [
                list.FindLostGroups(other.Info, one.Info.Collection, one.Info.Uid),
                list.FindLostGroups(one.Info, other.Info.Collection, other.Info.Uid),
            ],
        };
        try
        {
            var (contested, limit) = (FindContested(one.Body, other.Body), options.Value.MaximumItemLength);
            var together = Merge(one.Body, other.Body, limit);
            var otherwise = Merge(one.Body, other.Body, limit, [.. contested, ContactMerge.Name]);
            return visit.Show<DoublePage>(view with { Together = together, Contested = contested, Otherwise = otherwise });
        }
        catch (ItemTooLargeException tooLarge)
        {
            return visit.Show<DoublePage>(view with { Limit = PageFailures.LimitOf(tooLarge, visit.Words) });
        }
    }

    private async Task<IResult> MergeAsync(Visit visit)
    {
        visit.IsMerging = true;
        var (keep, drop) = visit.Field("keep") == "1" ? (1, 0) : (0, 1);
        var (kept, dropped) = (await FindAsync(visit, keep), await FindAsync(visit, drop));
        if (kept is null || PlaceOf(visit, keep) == PlaceOf(visit, drop))
            return ChangedMeanwhile(visit);
        var delete = new DeleteItem { Collection = PlaceOf(visit, drop).Book, Name = PlaceOf(visit, drop).Name, IfMatch = ItemWriter.VersionOf(visit, $"version{drop}") };
        long? sequence = null;
        if (dropped is not null)
        {
            var merged = keep == 0 ? MergeAsChosen(visit, kept, dropped, keepsSecond: false) : MergeAsChosen(visit, dropped, kept, keepsSecond: true);
            var put = await writer.NewPutAsync(visit, kept.Info.Collection, kept.Info.Name, merged);
            var groups = await FollowInGroupsAsync(visit, kept.Info, dropped.Info);
            var result = await writer.CommitAsync(
                visit, ItemWriter.RequestIdOf(visit), [put with { IfMatch = ItemWriter.VersionOf(visit, $"version{keep}") }, delete, .. groups]);
            sequence = result.IsCommitted ? result.Sequence : null;
        }

        return (sequence ?? await writer.FindEntryAsync(visit, kept.Info.Collection, kept, [delete])) is { } entry
            ? visit.Done(visit.With("skip", visit.Query("skip")), visit.Words["double.merged", visit.TitleOf(ItemTitle.Of(kept.Body))], Undo.Of(visit, entry))
            : ChangedMeanwhile(visit);
    }

    /// <summary>The page previews one merge, so the choice of the contact that stays changes only the result's name, kind and UID.</summary>
    private byte[] MergeAsChosen(Visit visit, WholeItem first, WholeItem second, bool keepsSecond)
    {
        var taken = FindContested(first.Body, second.Body).FindAll(name => visit.Field(DoubleView.FieldOf(name)) == "1");
        if (!keepsSecond)
            return Merge(first.Body, second.Body, options.Value.MaximumItemLength, taken);
        if (second.Root.Find("KIND") is not null)
            taken.Add("KIND");
        var merged = Merge(first.Body, second.Body, options.Value.MaximumItemLength, [.. taken, ContactMerge.Name]);
        return ForeignUid.Put(ComponentReader.Read(merged), second.Info.Uid!);
    }

    /// <summary>The kept contact replaces the deleted one in its groups. If it is in another address book, those groups only lose the member.</summary>
    private async Task<List<PutItem>> FollowInGroupsAsync(Visit visit, ItemInfo kept, ItemInfo dropped)
    {
        var (references, uid) = (new ContactReferences(), ContactFields.BareUid(dropped.Uid!));
        references.Add(dropped.Uid!, kept.Uid!);
        var puts = new List<PutItem>();
        var list = await digests.ReadAsync<ContactList>(visit);
        foreach (var group in list.GroupCards.Where(contact => contact.Collection == dropped.Collection))
        {
            if (await WholeItem.FindAsync(visit, group.Collection, group.Name) is not { } item)
                continue;
            var body = kept.Collection == dropped.Collection ? references.Follow(item.Body) : GroupEdit.SetMembers(item.Body, [], [uid]);
            if (!body.AsSpan().SequenceEqual(item.Body))
                puts.Add(await writer.NewPutAsync(visit, group.Collection, group.Name, body, InlineGroupLength) with { IfMatch = item.Info.ETag });
        }

        return puts;
    }

    private async Task<IResult> KeepApartAsync(Visit visit)
    {
        if (await FindAsync(visit, 0) is not { Info: var one } || await FindAsync(visit, 1) is not { Info: var other })
            return ChangedMeanwhile(visit);
        var mark = DifferentPeople.MarkOf(other.Uid);
        var isUndo = visit.Field("undo").Length > 0;
        var known = DifferentPeople.Of(one).Others.Split(' ', StringSplitOptions.RemoveEmptyEntries).Except([mark]);
        var others = string.Join(' ', (isUndo ? known : known.Append(mark)).TakeLast(MaximumOthers));
        var change = new PutItemProperties
        {
            Collection = one.Collection,
            Name = one.Name,
            Properties = new Dictionary<string, string?> { [DifferentPeople.Property] = others.Length == 0 ? null : others },
        };
        if (!(await writer.CommitAsync(visit, ItemWriter.RequestIdOf(visit), [change])).IsCommitted)
            return ChangedMeanwhile(visit);
        var back = $"{Address}{QueryString.Create("skip", visit.Query("skip"))}";
        var fields = visit.Form.Where(field => field.Key is "book0" or "name0" or "book1" or "name1").ToDictionary(field => field.Key, field => field.Value.ToString());
        fields["undo"] = "yes";
        return isUndo ? visit.Done(back, visit.Words["double.asked-again"], null) : visit.Done(back, visit.Words["double.apart"], new Undo(visit.Here, fields));
    }

    private static (CollectionId Book, ItemName Name) PlaceOf(Visit visit, int index) =>
        (new CollectionId(CollectionKind.AddressBook, visit.Field($"book{index}")), new ItemName(visit.Field($"name{index}")));

    private static Task<WholeItem?> FindAsync(Visit visit, int index) => WholeItem.FindAsync(visit, PlaceOf(visit, index).Book, PlaceOf(visit, index).Name);

    private static IResult ChangedMeanwhile(Visit visit) => visit.Tell(Address, new Notice(visit.Words["double.changed"], visit.Words["double.changed.text"], null) { Kind = "wrong" });
}
