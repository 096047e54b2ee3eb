using System.Collections.Frozen;

namespace OrleansPim.Client.Sharing;

/// <summary>The properties of a shared collection at its mount (link): a few of the owner's, overridden by the recipient's own.</summary>
public static class LinkProperties
{
    internal const string DisplayName = "{DAV:}displayname";

    private const string Colour = "{http://apple.com/ns/ical/}calendar-color";
    private const string CalendarDescription = "{urn:ietf:params:xml:ns:caldav}calendar-description";
    private const string TimeZone = "{urn:ietf:params:xml:ns:caldav}calendar-timezone";
    private const string BookDescription = "{urn:ietf:params:xml:ns:carddav}addressbook-description";

    private static readonly string[] OfOwner = [Colour, CalendarDescription, BookDescription, TimeZone];

    private static readonly FrozenSet<string> Personal = FrozenSet.Create(
        StringComparer.Ordinal,
        DisplayName,
        Colour,
        CalendarDescription,
        BookDescription,
        "{http://apple.com/ns/ical/}calendar-order",
        "{urn:ietf:params:xml:ns:caldav}schedule-calendar-transp");

    /// <summary>
    /// Returns whether each recipient, including a read-only one, has their own value of a property. Only such properties are stored at a mount.
    /// </summary>
    /// <param name="name">The property's expanded name, <c>{namespace}local</c>.</param>
    public static bool IsPersonal(string name) => Personal.Contains(name);

    /// <summary>
    /// Returns whether a property may be set at a mount: a personal property, or the time zone, which apps send with the colour and which is ignored.
    /// </summary>
    /// <param name="name">The property's expanded name, <c>{namespace}local</c>.</param>
    public static bool IsAccepted(string name) => IsPersonal(name) || name == TimeZone;

    /// <summary>Describes a shared collection as the recipient sees it at the mount.</summary>
    /// <param name="link">The mount.</param>
    /// <param name="answer">The response of the owner's grain for an open grant; <see langword="null"/> if it cannot be read now.</param>
    /// <param name="language">The recipient's language, for the collection's name.</param>
    internal static CollectionInfo Describe(ShareLink link, SharedAnswer? answer, string? language)
    {
        var now = answer?.Offer ?? link;
        var properties = new Dictionary<string, string>(StringComparer.Ordinal) { [DisplayName] = SharedNames.WithOwner(now, language).TrimStart('<') };
        foreach (var (name, value) in (answer?.Collection?.Properties.Where(property => OfOwner.Contains(property.Key)) ?? []).Concat(link.Properties))
            properties[name] = value;
        return new CollectionInfo
        {
            Id = link.Address,
            Components = now.Components,
            Properties = properties,
            Sequence = answer?.Collection?.Sequence ?? 0,
            ItemCount = answer?.Collection?.ItemCount ?? 0,
            CreatedAt = link.ChangedAt,
            CreatedSequence = answer?.Collection?.CreatedSequence ?? 0,
            Origin = OriginOf(link, answer),
        };
    }

    /// <summary>Returns the owner of a mounted collection, and whether it is read-only.</summary>
    internal static CollectionOrigin OriginOf(ShareLink link, SharedAnswer? answer) =>
        new() { Owner = link.Owner, IsReadOnly = (answer?.Offer ?? link).Access == ShareAccess.Read, Epoch = answer?.Offer?.Epoch };
}
