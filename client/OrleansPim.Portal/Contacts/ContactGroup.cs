using System.Runtime.InteropServices;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.Contacts;

/// <summary>A group of contacts: the group vCards and the <c>CATEGORIES</c> value of one name in one address book. Phones use either form.</summary>
/// <remarks>Not changed after <see cref="ListOf"/> returns.</remarks>
internal sealed class ContactGroup(CollectionId book, string name)
{
    /// <summary>The most groups that a form offers.</summary>
    public const int MaximumOffered = 200;

    public CollectionId Book => book;

    public string Name => name;

    public List<ContactDigest> Cards { get; } = [];

    /// <summary>In the order of the contact list.</summary>
    public List<ContactDigest> Members { get; } = [];

    /// <summary>Whether any member has the group among its categories.</summary>
    public bool IsCategory { get; private set; }

    /// <summary>Names the group in a URL or a form.</summary>
    public string Key => KeyOf(book, name);

    public string Address => AddressOf(book, name);

    /// <summary>Changes when a card or a member changes.</summary>
    public string Version => FormattableString.Invariant($"{Members.Count}-{Cards.Concat(Members).Sum(contact => contact.Sequence)}");

    public static string AddressOf(CollectionId book, string name) => $"/contacts/group{QueryString.Create("group", KeyOf(book, name))}";

    /// <summary>Builds all groups, in the order of their names.</summary>
    public static List<ContactGroup> ListOf(IReadOnlyList<ContactDigest> people, IReadOnlyList<ContactDigest> cards)
    {
        var groups = new Dictionary<(CollectionId, string), ContactGroup>();
        foreach (var card in cards)
            GroupOf(card.Collection, card.Title).Cards.Add(card);
        var listed = cards.Select(card => (Card: card, Group: GroupOf(card.Collection, card.Title)))
            .SelectMany(one => one.Card.References, (one, uid) => (uid, one.Group))
            .ToLookup(one => one.uid, one => one.Group, StringComparer.OrdinalIgnoreCase);
        foreach (var person in people)
        {
            foreach (var category in person.Categories)
            {
                var group = GroupOf(person.Collection, category);
                group.IsCategory = true;
                group.Add(person);
            }

            foreach (var group in listed[person.Uid])
                group.Add(person);
        }

        return [.. groups.Values.OrderBy(group => ContactDigest.Plain(group.Name), StringComparer.Ordinal).ThenBy(group => group.Key, StringComparer.Ordinal)];

        ContactGroup GroupOf(CollectionId book, string name) =>
            CollectionsMarshal.GetValueRefOrAddDefault(groups, (book, name.ToUpperInvariant()), out _) ??= new ContactGroup(book, name);
    }

    public bool Is(CollectionId otherBook, string otherName) => book == otherBook && name.Equals(otherName, StringComparison.OrdinalIgnoreCase);

    /// <summary>Its name in a list of options, with its address book where there are several.</summary>
    public string LabelIn(Visit visit, bool withBook) => withBook ? $"{visit.TitleOf(name)} · {visit.NameOf(book)}" : visit.TitleOf(name);

    public bool Has(ItemName contact) => Members.Exists(member => member.Name == contact);

    private static string KeyOf(CollectionId book, string name) => $"{book.Name}/{name}";

    private void Add(ContactDigest person)
    {
        if (person.Collection == book && (Members.Count == 0 || !ReferenceEquals(Members[^1], person)))
            Members.Add(person);
    }
}
