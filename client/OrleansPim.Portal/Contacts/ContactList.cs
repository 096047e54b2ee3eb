using OrleansPim.Formats.ContactTables;
using OrleansPim.Formats.Fields;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.Contacts;

/// <summary>One contact as lists show it, and as it is searched for.</summary>
/// <param name="Collection">Its address book.</param>
/// <param name="Name">Its name there.</param>
/// <param name="Title">What it is called.</param>
/// <param name="Detail">Its first number or address, and its company.</param>
/// <param name="Order">By what it is sorted: the family name first, in plain capitals.</param>
/// <param name="Words">All that is searched, in plain capitals; numbers without what stands between their digits.</param>
/// <param name="Key">By what its doubles are found.</param>
internal sealed record ContactDigest(CollectionId Collection, ItemName Name, string Title, string Detail, string Order, string Words, ContactKey Key) : ItemDigest(Collection, Name)
{
    private const int MaximumSearched = 2_000;
    private const int BytesOfString = 32;
    private const string UidPrefix = "urn:uuid:";

    public bool IsGroup { get; init; }

    /// <summary>Its UID, as a group names it.</summary>
    public string Uid { get; init; } = string.Empty;

    /// <summary>The <see cref="Uid"/> of each contact in a group.</summary>
    public IReadOnlyList<string> Members { get; init; } = [];

    public override int Size => (2 * Overhead) + Members.Sum(member => BytesOfString + (sizeof(char) * member.Length))
        + (sizeof(char) * (Title.Length + Detail.Length + Order.Length + Words.Length + Key.Others.Length + Uid.Length));

    public string Address => ItemAddress.Of(Collection, Name);

    /// <summary>Under which it is listed.</summary>
    public char Letter => Order.Length > 0 && char.IsLetter(Order[0]) ? Order[0] : '#';

    public static ContactDigest Of(ItemInfo item, ContactFields contact)
    {
        var reach = contact.Phones.Concat(contact.Mails).Select(value => value.Text).ToList();
        string[] names = [contact.Name, contact.Given, contact.Family, contact.Nickname, contact.Company];
        var groups = contact.Others.Where(other => other.Name == "CATEGORIES").Select(other => other.Text);
        var searched = string.Join(' ', [.. names, .. reach, .. groups, .. contact.Addresses.Select(ContactFacts.TextOf), contact.Note]);
        var index = SearchWords.IndexOf(ItemTitle.Cut(searched, MaximumSearched));
        var order = Plain(ItemTitle.Shorten(contact.Family.Length > 0 ? $"{contact.Family} {contact.Given}" : contact.Name));
        return new(
            item.Collection,
            item.Name,
            ItemTitle.Shorten(contact.Name),
            ItemTitle.Shorten(string.Join(" · ", reach.Take(1).Append(contact.Company).Where(text => text.Length > 0 && text != contact.Name))),
            order.Length > 0 && char.IsLetter(order[0]) ? order : $"{char.MaxValue}{order}",
            string.Join(' ', contact.Phones.Select(phone => Digits(ItemTitle.Shorten(phone.Text))).Prepend(index)),
            ContactKey.Of(contact, DifferentPeople.Of(item)))
        {
            IsGroup = contact.IsGroup,
            Uid = WithoutPrefix(item.Uid ?? string.Empty),
            Members = [.. contact.Members.Select(WithoutPrefix)],
        };
    }

    public static string Plain(string text) => string.Join(' ', ColumnWords.Split(text));

    public static string Digits(string text) => new([.. text.Where(char.IsAsciiDigit)]);

    /// <summary>What stands for somebody who has no portrait: SH.</summary>
    public static string InitialsOf(string name)
    {
        var firsts = name.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(word => word.EnumerateRunes().First()).Where(System.Text.Rune.IsLetter).ToList();
        return string.Concat(firsts.Take(1).Concat(firsts.Skip(1).TakeLast(1))).ToUpperInvariant();
    }

    // A group names a member by a URN, and the member's own UID may be written with or without the prefix.
    private static string WithoutPrefix(string uid) => uid.StartsWith(UidPrefix, StringComparison.OrdinalIgnoreCase) ? uid[UidPrefix.Length..] : uid;
}

/// <summary>All contacts of a subscriber, in the order of their names.</summary>
internal sealed class ContactList : IDigestList<ContactList>
{
    private readonly Lazy<List<(ContactDigest First, ContactDigest Second)>> _doubles;

    private ContactList(List<ContactDigest> all)
    {
        All = all;
        _doubles = new(() =>
        [
            .. Duplicates.FindSimilar(all.ConvertAll(contact => contact.Key)).Select(pair => (First: all[pair.First], Second: all[pair.Second]))
                .Where(pair => ShareId.Of(pair.First.Collection) is null && ShareId.Of(pair.Second.Collection) is null),
        ]);
    }

    public static CollectionKind Kind => CollectionKind.AddressBook;

    public IReadOnlyList<ContactDigest> All { get; }

    /// <summary>Those who seem to be one person, and of whom nobody has said that they are two.</summary>
    public IReadOnlyList<(ContactDigest First, ContactDigest Second)> Doubles => _doubles.Value;

    public static ItemDigest Digest(ItemInfo item, ReadOnlyMemory<byte> body)
    {
        try
        {
            return ContactDigest.Of(item, ContactFields.Read(body));
        }
        catch (ContentFormatException)
        {
            return ContactDigest.Of(item, new ContactFields { Name = item.Name.Value });
        }
    }

    public static ContactList Arrange(IEnumerable<ItemDigest> digests) =>
        new([.. digests.Cast<ContactDigest>().OrderBy(contact => contact.Order, StringComparer.Ordinal).ThenBy(contact => contact.Name)]);

    /// <summary>The contacts that have all words of a text, or are in a group that has them. A number is found however its country is written.</summary>
    public IEnumerable<ContactDigest> Find(string text)
    {
        const int MaximumWords = 8;
        text = ItemTitle.Shorten(text);
        var number = text.Any(char.IsLetter) ? string.Empty : ContactKey.NumberOf(text).TrimStart('0');
        var words = number.Length > 0 ? [new SearchWord(number, number)] : SearchWords.Of(text).Take(MaximumWords).ToArray();
        return words.Length > 0
            ? words.Aggregate(All.AsEnumerable(), Narrow)
            : All.Where(contact => contact.Title.Contains(text, StringComparison.Ordinal));
    }

    private IEnumerable<ContactDigest> Narrow(IEnumerable<ContactDigest> contacts, SearchWord word)
    {
        var members = All.Where(group => group.IsGroup && word.IsIn(group.Words))
            .SelectMany(group => group.Members, (group, uid) => (group.Collection, uid)).ToHashSet();
        return contacts.Where(contact => word.IsIn(contact.Words) || members.Contains((contact.Collection, contact.Uid)));
    }
}
