using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Dav.Rfc4918WebDav;
using OrleansPim.Gateway.Feeds;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Rfc4791CalDav;

/// <summary>The properties of RFC 4791 sections 5.2, 6.2 and 7.5, and a user's addresses (RFC 6638 section 2.4.1).</summary>
internal static class CalDavProperties
{
    public static readonly PropertyName SupportedComponents = PropertyName.CalDav("supported-calendar-component-set");

    public static readonly PropertyName Addresses = PropertyName.CalDav("calendar-user-address-set");
    public static readonly PropertyName TimeZone = PropertyName.CalDav("calendar-timezone");

    public static IReadOnlyList<LiveProperty> All { get; } =
    [
        new(PropertyName.CalDav("calendar-home-set"), IsPrincipal, static (_, context, output) =>
        {
            output.Raw("<d:href>"u8);
            output.Text(Hrefs.Home(context.Subscriber, CollectionKind.Calendar));
            output.Raw("</d:href>"u8);
        }),
        new(Addresses, IsPrincipal, WriteAddresses),
        new(SupportedComponents, IsCalendar, WriteComponents),
        new(PropertyName.CalDav("supported-calendar-data"), IsCalendar, static (_, _, output) =>
            output.Raw("<c:calendar-data content-type=\"text/calendar\" version=\"2.0\"/>"u8)),
        new(CalendarData.Name, (resource, _) => resource.Body is not null, static (resource, _, output) => output.Text(FoldedCharacters.Mend(resource.Body!.Value.Span))),
        new(PropertyName.CalDav("max-resource-size"), IsCalendar, static (_, context, output) => output.Number(context.Options.MaximumItemLength)),
        new(PropertyName.CalDav("supported-collation-set"), IsCalendar, static (_, _, output) => output.Raw(
            "<c:supported-collation>i;ascii-casemap</c:supported-collation>"u8 +
            "<c:supported-collation>i;octet</c:supported-collation>"u8 +
            "<c:supported-collation>i;unicode-casemap</c:supported-collation>"u8)),
    ];

    private static bool IsPrincipal(DavResource resource, PropertyContext context) => resource.Kind == DavPathKind.Principal;

    private static bool IsCalendar(DavResource resource, PropertyContext context) => resource.Collection?.Id.Kind == CollectionKind.Calendar;

    private static void WriteAddresses(DavResource resource, PropertyContext context, Utf8XmlWriter output)
    {
        // The confirmed address comes first: Thunderbird takes the first one as the organizer, and invitations are sent only from a confirmed one.
        var address = context.Info?.Scheduling is { IsActive: true } scheduling ? scheduling.Address! : context.Subscriber.Value;
        var further = context.Info?.Scheduling is { IsActive: true, OtherAddresses: { } others } ? others.Where(other => other.IsConfirmed) : [];
        foreach (var one in further.Select(other => other.Address).Prepend(address).Where(one => one.Contains('@', StringComparison.Ordinal)))
        {
            output.Raw("<d:href>mailto:"u8);
            output.Text(one);
            output.Raw("</d:href>"u8);
        }
        output.Raw("<d:href>"u8);
        output.Text(Hrefs.Principal(context.Subscriber));
        output.Raw("</d:href>"u8);
    }

    private static void WriteComponents(DavResource resource, PropertyContext context, Utf8XmlWriter output)
    {
        var components = KeptAddress.Is(resource.Collection) ? ["VEVENT", "VTODO"] : resource.Collection!.Components;
        foreach (var component in components.Count > 0 ? components : CalendarObject.SupportedComponents)
        {
            output.Raw("<c:comp name=\""u8);
            output.Text(component);
            output.Raw("\"/>"u8);
        }
    }
}
