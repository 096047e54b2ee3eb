using System.Security.Cryptography;
using System.Text;
using OrleansPim.Contracts.Feeds;
using OrleansPim.Formats.Fields;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Dav.Rfc4918WebDav;
using OrleansPim.Gateway.Dav.Rfc5689ExtendedMkcol;
using OrleansPim.Gateway.Feeds;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Xml;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.Collections;

/// <summary>Translates between the forms for calendars, task lists and address books, and the properties that DAV clients use.</summary>
internal static class CollectionForm
{
    /// <summary>The colours that the portal offers, by the last part of their text key.</summary>
    public static IReadOnlyList<(string Name, string Value)> Palette { get; } =
    [
        ("orange", "#D9822B"), ("purple", "#8A5CC2"), ("blue", "#4A78C2"), ("red", "#CF4A3C"),
        ("green", "#5B9A3C"), ("yellow", "#C9A227"), ("pink", "#C2487A"), ("teal", "#0F8A83"),
    ];

    public static CollectionType TypeOf(CollectionInfo collection) => TypeOf(collection.Id, collection.Components);

    public static CollectionType TypeOf(CollectionId id, IReadOnlyList<string> components) => id.Kind == CollectionKind.AddressBook ? CollectionType.Book
        : components.Contains("VTODO") && !components.Contains("VEVENT") ? CollectionType.List : CollectionType.Calendar;

    /// <summary>The subscriber's own collections, then accepted shares. Feeds have their own page.</summary>
    public static List<CollectionInfo> All(Visit visit) =>
    [
        .. visit.Collections(CollectionKind.Calendar).Where(calendar => !KeptAddress.Is(calendar)).OrderBy(TypeOf)
            .ThenBy(calendar => calendar.Id != CollectionId.Tasks),
        .. visit.Collections(CollectionKind.AddressBook),
        .. visit.Shared.Select(share => share.Collection),
    ];

    public static string AddressOf(CollectionId id) => $"{CollectionEndpoints.List}/{CollectionAddress.KindText(id.Kind)}/{HrefCodec.Encode(id.Name)}";

    /// <summary>The colour as <c>#RRGGBB</c>; empty if the collection has none that can be shown.</summary>
    public static string ColourOf(CollectionInfo collection) => Normalize(ItemPages.ColourOf(collection));

    /// <summary>Reads <c>#RRGGBB</c> or <c>#RRGGBBAA</c>; empty for any other text.</summary>
    public static string Normalize(string? colour) =>
        colour is ['#', ..] and { Length: 7 or 9 } && colour[1..].All(char.IsAsciiHexDigit) ? colour[..7].ToUpperInvariant() : string.Empty;

    /// <summary>The colour of the palette that the fewest collections have.</summary>
    public static string NextColour(Visit visit)
    {
        var used = All(visit).Select(CalendarColours.Of(visit).ColourOf).ToLookup(colour => colour);
        return Palette.MinBy(colour => used[colour.Value].Count()).Value;
    }

    /// <summary>The name that the form gives.</summary>
    public static string NameIn(Visit visit) => FormFields.Of(visit.Form).Line("title");

    /// <summary>The collection that a form creates; the same however often the form is sent.</summary>
    public static CollectionId NewId(Visit visit, CollectionType type) =>
        new(type == CollectionType.Book ? CollectionKind.AddressBook : CollectionKind.Calendar, ItemWriter.UidOf(visit));

    /// <summary>Explains why the form's name cannot be that of a collection; <see langword="null"/> if it can.</summary>
    public static string? FindError(Visit visit, CollectionType type, CollectionId id)
    {
        var name = NameIn(visit);
        if (name.Length is 0 or > ItemTitle.MaximumLength)
            return visit.Words["collection.no-name", ItemTitle.MaximumLength];
        var others = All(visit).Where(other => other.Id != id && TypeOf(other) == type).Select(other => visit.NameOf(other.Id, other.Properties));
        return others.Contains(name, StringComparer.OrdinalIgnoreCase) ? visit.Words["collection.name-taken", name] : null;
    }

    /// <summary>The change that MKCALENDAR or MKCOL makes for the form's name and a colour.</summary>
    public static CreateCollection Creation(Visit visit, CollectionType type, string colour) => CollectionCreation.ChangeOf(
        NewId(visit, type), Update(NameIn(visit), colour), type == CollectionType.Calendar ? ["VEVENT"] : type == CollectionType.List ? ["VTODO"] : []);

    /// <summary>The update that PROPPATCH makes for a name and a colour. A <see langword="null"/> value stays as it is, and an empty one is removed.</summary>
    public static PropertyUpdate Update(string? name, string? colour)
    {
        // Apple's programs write the opacity too.
        (PropertyName Name, string? Value)[] values =
            [(WebDavProperties.DisplayName, name), (PropertyName.FromExpanded(FeedSource.Colour), colour is { Length: > 0 } ? $"{colour}FF" : colour)];
        var instructions = values.Where(one => one.Value is not null).Select(one => Element(
            PropertyName.Dav(one.Value!.Length > 0 ? "set" : "remove"), Element(PropertySelection.Prop, Element(one.Name, new DavText(one.Value)))));
        return PropertyUpdate.Read(Element(PropertyName.Dav("propertyupdate"), [.. instructions]), isCreation: false, DavPathKind.Collection);

        static DavElement Element(PropertyName element, params DavNode[] content) => new(element, [], content, string.Empty);
    }

    /// <summary>The shares that end if a collection is deleted.</summary>
    public static List<ShareGrant> GrantsOf(SubscriberInfo info, CollectionId id) =>
    [
        .. info.Shares?.Grants.Where(
            grant => grant.Collection == id && grant is { Standing: not ShareStanding.Gone, State: ShareState.Accepted or ShareState.Invited }) ?? [],
    ];

    /// <summary>The secret URLs that stop working if a collection is deleted.</summary>
    public static List<CalendarLink> LinksOf(SubscriberInfo info, CollectionId id) =>
        [.. info.Feeds?.Links.Where(link => link.Calendar == id && link.IsOpen) ?? []];

    /// <summary>Changes whenever something changes that the confirmation of a deletion lists.</summary>
    public static string VersionOf(SubscriberInfo info, CollectionInfo collection)
    {
        var audience = GrantsOf(info, collection.Id).Select(grant => $"{grant.Id}").Concat(LinksOf(info, collection.Id).Select(link => link.Hash));
        var text = FormattableString.Invariant($"{collection.CreatedSequence} {collection.Sequence} {string.Join(' ', audience)}");
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, 16);
    }
}

/// <summary>A collection as subscribers see it. A task list is a calendar that accepts tasks but no events.</summary>
internal enum CollectionType
{
    Calendar,
    List,
    Book,
}
