namespace OrleansPim.Formats.Fields;

/// <summary>What people see of a contact. A text that the card does not have is empty.</summary>
internal sealed record ContactFields
{
    /// <summary>The most numbers, addresses or other lines of one kind that are read: a card may have thousands.</summary>
    public const int MaximumValues = 50;

    /// <summary>What a card writes before the UID of another one.</summary>
    public const string UidPrefix = "urn:uuid:";

    /// <summary>The most categories that are read: a card may have millions.</summary>
    public const int MaximumCategories = 10_000;

    // What is among the fields, and what is about the card and not about the person.
    private static readonly HashSet<string> Known =
    [
        "FN", "N", "ORG", "TITLE", "NICKNAME", "TEL", "EMAIL", "ADR", "URL", "PHOTO", "VERSION", "UID", "PRODID", "REV", "KIND", "X-ADDRESSBOOKSERVER-KIND", "X-ABLABEL",
        "X-ABADR", "X-ABSHOWAS", "X-ABUID", "X-IMAGEHASH", "X-IMAGETYPE", "CLIENTPIDMAP", "LOGO", "SOUND", "KEY", "MEMBER", "X-ADDRESSBOOKSERVER-MEMBER",
    ];

    /// <summary>What the contact is called in a list.</summary>
    public string Name { get; init; } = string.Empty;

    /// <summary>The whole name where the card does not tell its parts.</summary>
    public string Given { get; init; } = string.Empty;

    public string Family { get; init; } = string.Empty;

    public string Company { get; init; } = string.Empty;

    public string Job { get; init; } = string.Empty;

    public string Nickname { get; init; } = string.Empty;

    public string Note { get; init; } = string.Empty;

    public IReadOnlyList<ContactValue> Phones { get; init; } = [];

    public IReadOnlyList<ContactValue> Mails { get; init; } = [];

    public IReadOnlyList<PostalAddress> Addresses { get; init; } = [];

    /// <summary>As they are written: not all of them may be followed.</summary>
    public IReadOnlyList<string> Links { get; init; } = [];

    public Birthday? Birthday { get; init; }

    /// <summary>Its portrait, or a link to one.</summary>
    public ContentLine? Portrait { get; init; }

    /// <summary>Whether it is a list of other contacts.</summary>
    public bool IsGroup { get; init; }

    /// <summary>The UIDs of the contacts in the group as they are written, usually after <c>urn:uuid:</c>.</summary>
    public IReadOnlyList<string> Members { get; init; } = [];

    /// <summary>The groups that the contact names itself.</summary>
    public IReadOnlyList<string> Categories { get; init; } = [];

    /// <summary>What else the card says.</summary>
    public IReadOnlyList<ContactDetail> Others { get; init; } = [];

    /// <exception cref="ContentFormatException">The body is malformed.</exception>
    public static ContactFields Read(ReadOnlyMemory<byte> body) => Of(ComponentReader.Read(body));

    public static ContactFields Of(VCard card)
    {
        var root = new Component(VCard.ComponentName, card.Lines[0]);
        root.Lines.AddRange(card.Lines);
        return Of(root);
    }

    public static ContactFields Of(Component card)
    {
        var (whole, parts, company) = (LineText.Of(card.Find("FN")), LineText.PartsOf(card.Find("N")), LineText.At(LineText.PartsOf(card.Find("ORG")), 0));
        var (family, given) = (LineText.At(parts, 0), LineText.At(parts, 1));
        var (note, birthday) = (card.Find("NOTE"), Fields.Birthday.Find(card.Find("BDAY")));
        var labels = new GroupLabels(card);
        var fields = new ContactFields
        {
            Given = given.Length + family.Length == 0 && whole != company ? whole : given,
            Family = family,
            Company = company,
            Job = LineText.Of(card.Find("TITLE")),
            Nickname = LineText.Of(card.Find("NICKNAME")),
            Note = LineText.Of(note),
            Phones = [.. Lines(card, "TEL").Select(line => ContactValue.Of(line, labels))],
            Mails = [.. Lines(card, "EMAIL").Select(line => ContactValue.Of(line, labels))],
            Addresses = [.. Lines(card, "ADR").Select(PostalAddress.Of)],
            Links = [.. Lines(card, "URL").Select(LineText.Of)],
            Birthday = birthday,
            Portrait = card.Find("PHOTO"),
            IsGroup = LineText.Of(card.Find("KIND") ?? card.Find("X-ADDRESSBOOKSERVER-KIND")).Equals("group", StringComparison.OrdinalIgnoreCase),
            Members = [.. card.Lines.Where(IsMember).Select(line => line.Value.Trim())],
            Categories = [.. card.Lines.Where(line => line.Name == "CATEGORIES").SelectMany(CategoriesOf).Take(MaximumCategories)],
            Others = [.. card.Lines.Where(IsOther).Take(MaximumValues).Select(line => ContactDetail.Of(line, labels))],
        };
        return fields with { Name = whole.Length > 0 ? whole : fields.ComposeName() };

        bool IsOther(ContentLine line) => !Known.Contains(line.Name) && !ReferenceEquals(line, note) && (line.Name != "BDAY" || birthday is null) && !line.Bytes.IsEmpty;
    }

    /// <summary>Whether a line names a member of a group.</summary>
    public static bool IsMember(ContentLine line) => line.Name is "MEMBER" or "X-ADDRESSBOOKSERVER-MEMBER";

    /// <summary>A UID without <see cref="UidPrefix"/>: a group names a member with it, and the member's own UID may have it or not.</summary>
    public static string BareUid(string uid) =>
        uid.Trim() is var text && text.StartsWith(UidPrefix, StringComparison.OrdinalIgnoreCase) ? text[UidPrefix.Length..] : text;

    /// <summary>The lines of a name that say something, in the order of their fields.</summary>
    public static IEnumerable<ContentLine> Lines(Component card, string name) =>
        card.Lines.Where(line => line.Name == name && SaysSomething(line)).Take(MaximumValues);

    /// <summary>Whether a line has a value: many programs write one for every field of their form.</summary>
    public static bool SaysSomething(ContentLine line) => line.Bytes.Span.ContainsAnyExcept("; "u8);

    /// <summary>What to call the contact by its fields; empty if none of them will do.</summary>
    public string ComposeName() =>
        new[] { $"{Given} {Family}".Trim(), Company }.Concat(Phones.Concat(Mails).Select(value => value.Text)).FirstOrDefault(text => text.Length > 0) ?? string.Empty;

    private static IEnumerable<string> CategoriesOf(ContentLine line) =>
        LineText.EntriesOf(line).Select(part => EscapedText.Resolve(part).Trim()).Where(name => name.Length > 0);
}
