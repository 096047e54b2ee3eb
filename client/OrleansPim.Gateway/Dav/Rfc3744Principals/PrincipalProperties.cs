using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Dav.Rfc4918WebDav;
using OrleansPim.Gateway.Dav.Rfc6638Scheduling;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Rfc3744Principals;

/// <summary>The properties for access control (RFC 3744), the current user (RFC 5397) and the supported reports (RFC 3253).</summary>
internal static class PrincipalProperties
{
    public static IReadOnlyList<LiveProperty> All { get; } =
    [
        new(PropertyName.Dav("current-user-principal"), (_, _) => true, WritePrincipal),
        new(PropertyName.Dav("principal-URL"), (resource, _) => resource.Kind == DavPathKind.Principal, WritePrincipal),
        new(PropertyName.Dav("owner"), (resource, _) => resource.Kind != DavPathKind.Root, WriteOwner),
        new(PropertyName.Dav("alternate-URI-set"), (resource, _) => resource.Kind == DavPathKind.Principal, static (_, _, _) => { }),
        new(PropertyName.Dav("group-membership"), (resource, _) => resource.Kind == DavPathKind.Principal, static (_, _, _) => { }),
        new(PropertyName.Dav("group-member-set"), (resource, _) => resource.Kind == DavPathKind.Principal, static (_, _, _) => { }),
        new(PropertyName.Dav("principal-collection-set"), (_, _) => true, static (_, _, output) =>
            output.Raw("<d:href>/dav/principals/</d:href>"u8)),
        new(PropertyName.Dav("current-user-privilege-set"), (_, _) => true, WritePrivileges),
        new(PropertyName.Dav("supported-privilege-set"), (_, _) => true, PrivilegeProperties.WriteSupported),
        new(PropertyName.Dav("acl"), (resource, _) => resource.Kind != DavPathKind.Root, WriteAcl),
        new(PropertyName.Dav("acl-restrictions"), (_, _) => true, static (_, _, output) => output.Raw("<d:grant-only/><d:no-invert/>"u8)),
        new(PropertyName.Dav("inherited-acl-set"), (_, _) => true, static (_, _, _) => { }),
        new(PropertyName.Dav("supported-report-set"), (_, _) => true, WriteReports),
    ];

    private static void WriteOwner(DavResource resource, PropertyContext context, Utf8XmlWriter output) =>
        WriteHref(context.OriginOf(resource)?.Owner ?? context.Subscriber, output);

    private static void WritePrincipal(DavResource resource, PropertyContext context, Utf8XmlWriter output) => WriteHref(context.Subscriber, output);

    private static void WriteHref(SubscriberId principal, Utf8XmlWriter output)
    {
        output.Raw("<d:href>"u8);
        output.Text(Hrefs.Principal(principal));
        output.Raw("</d:href>"u8);
    }

    private static void WritePrivileges(DavResource resource, PropertyContext context, Utf8XmlWriter output) =>
        PrivilegeProperties.WriteGranted(resource, context, output);

    /// <summary>Writes an access control list with one protected entry: the current user's privileges.</summary>
    private static void WriteAcl(DavResource resource, PropertyContext context, Utf8XmlWriter output)
    {
        output.Raw("<d:ace><d:principal>"u8);
        if (context.OriginOf(resource)?.Owner is null)
            output.Raw("<d:property><d:owner/></d:property>"u8);
        else
            WriteHref(context.Subscriber, output);
        output.Raw("</d:principal><d:grant>"u8);
        PrivilegeProperties.WriteGranted(resource, context, output);
        output.Raw("</d:grant><d:protected/></d:ace>"u8);
    }

    /// <summary>Writes the reports that a resource supports: those for its kind of collection, and the general ones for principals.</summary>
    private static void WriteReports(DavResource resource, PropertyContext context, Utf8XmlWriter output)
    {
        var isItem = resource.Kind == DavPathKind.Item;
        if (resource.Kind is DavPathKind.Collection or DavPathKind.Item && resource.Holds == CollectionKind.AddressBook)
        {
            WriteReport(output, "a:addressbook-multiget"u8);
            WriteReport(output, "a:addressbook-query"u8);
        }
        if (resource.Kind is DavPathKind.Collection or DavPathKind.Item && resource.Holds == CollectionKind.Calendar)
        {
            WriteReport(output, "c:calendar-multiget"u8);
            WriteReport(output, "c:calendar-query"u8);
        }
        var isBox = SchedulingBoxes.Of(resource, context) is not null;
        if (resource.Collection?.Id.Kind == CollectionKind.Calendar && !isBox)
            WriteReport(output, "c:free-busy-query"u8);
        if (resource.Collection is not null && !isBox)
            WriteReport(output, "d:sync-collection"u8);
        WriteReport(output, "d:expand-property"u8);
        if (resource.Kind != DavPathKind.Root)
            WriteReport(output, "d:acl-principal-prop-set"u8);
        if (isItem)
            return;
        WriteReport(output, "d:principal-match"u8);
        WriteReport(output, "d:principal-property-search"u8);
        WriteReport(output, "d:principal-search-property-set"u8);
    }

    private static void WriteReport(Utf8XmlWriter output, ReadOnlySpan<byte> name)
    {
        output.Raw("<d:supported-report><d:report><"u8);
        output.Raw(name);
        output.Raw("/></d:report></d:supported-report>"u8);
    }
}
