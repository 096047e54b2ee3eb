using System.Text;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Dav.Rfc4918WebDav;
using OrleansPim.Gateway.Dav.Rfc6638Scheduling;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Rfc3744Principals;

/// <summary>Writes the supported privileges, and those that the current user has on a resource (RFC 3744 sections 3 and 5.3).</summary>
internal static class PrivilegeProperties
{
    /// <summary>Writes the current user's privileges.</summary>
    public static void WriteGranted(DavResource resource, PropertyContext context, Utf8XmlWriter output)
    {
        output.Raw(
            "<d:privilege><d:read/></d:privilege><d:privilege><d:read-acl/></d:privilege>"u8 +
            "<d:privilege><d:read-current-user-privilege-set/></d:privilege>"u8);
        if (SchedulingBoxes.Of(resource, context) is { } box)
        {
            if (resource.Item is null)
                WriteGranted(box, output);
            return;
        }

        if (resource.Holds == CollectionKind.Calendar)
            output.Raw("<d:privilege><c:read-free-busy/></d:privilege>"u8);

        // Read-only recipients may set their own name and colour. That is not advertised, because Thunderbird would then treat events as editable.
        var origin = context.OriginOf(resource);
        if (origin is { IsReadOnly: true })
            return;
        if (resource.Kind is DavPathKind.Home or DavPathKind.Collection)
            output.Raw("<d:privilege><d:bind/></d:privilege><d:privilege><d:unbind/></d:privilege>"u8);
        if (origin is not null)
        {
            output.Raw("<d:privilege><d:write-content/></d:privilege>"u8);
            output.Raw(resource.Item is null ? "<d:privilege><d:write-properties/></d:privilege>"u8 : []);
        }
        else if (resource.Kind is DavPathKind.Collection or DavPathKind.Item)
        {
            output.Raw(
                "<d:privilege><d:write/></d:privilege><d:privilege><d:write-properties/></d:privilege>"u8 +
                "<d:privilege><d:write-content/></d:privilege><d:privilege><d:unlock/></d:privilege>"u8);
        }
    }

    /// <summary>Writes the hierarchy of privileges. Its root, <c>all</c>, is abstract and cannot be granted.</summary>
    public static void WriteSupported(DavResource resource, PropertyContext context, Utf8XmlWriter output)
    {
        Begin(output, "<d:all/>"u8, "Everything", isAbstract: true);
        Begin(output, "<d:read/>"u8, "Read");
        if (resource.Holds == CollectionKind.Calendar)
            Leaf(output, "<c:read-free-busy/>"u8, "Read free/busy information");
        End(output);
        Begin(output, "<d:write/>"u8, "Write");
        Leaf(output, "<d:write-properties/>"u8, "Change properties");
        Leaf(output, "<d:write-content/>"u8, "Change contents");
        Leaf(output, "<d:bind/>"u8, "Add members");
        Leaf(output, "<d:unbind/>"u8, "Remove members");
        End(output);
        Leaf(output, "<d:unlock/>"u8, "Remove other users' locks");
        Leaf(output, "<d:read-acl/>"u8, "Read the access control list");
        Leaf(output, "<d:read-current-user-privilege-set/>"u8, "Read the current user's privileges");
        if (resource.Item is null && SchedulingBoxes.Of(resource, context) is { } box)
            WriteSupported(box, output);
        End(output);
    }

    /// <summary>The privileges of RFC 6638 sections 6.1 and 6.2. The first one contains the others.</summary>
    private static (string Name, string Description)[] PrivilegesOf(SchedulingBox box) => box == SchedulingBox.Inbox
        ?
        [
            ("schedule-deliver", "Deliver scheduling messages"), ("schedule-deliver-invite", "Deliver invitations"),
            ("schedule-deliver-reply", "Deliver replies"), ("schedule-query-freebusy", "Query busy time"),
        ]
        :
        [
            ("schedule-send", "Send scheduling messages"), ("schedule-send-invite", "Send invitations"),
            ("schedule-send-reply", "Send replies"), ("schedule-send-freebusy", "Send queries for busy time"),
        ];

    private static void WriteGranted(SchedulingBox box, Utf8XmlWriter output)
    {
        foreach (var (name, _) in PrivilegesOf(box))
            output.Raw($"<d:privilege><c:{name}/></d:privilege>");
        if (box == SchedulingBox.Inbox)
            output.Raw("<d:privilege><d:unbind/></d:privilege>"u8);
    }

    private static void WriteSupported(SchedulingBox box, Utf8XmlWriter output)
    {
        var privileges = PrivilegesOf(box);
        Begin(output, Encoding.UTF8.GetBytes($"<c:{privileges[0].Name}/>"), privileges[0].Description);
        foreach (var (name, description) in privileges[1..])
            Leaf(output, Encoding.UTF8.GetBytes($"<c:{name}/>"), description);
        End(output);
    }

    private static void Leaf(Utf8XmlWriter output, ReadOnlySpan<byte> privilege, string description)
    {
        Begin(output, privilege, description);
        End(output);
    }

    private static void Begin(Utf8XmlWriter output, ReadOnlySpan<byte> privilege, string description, bool isAbstract = false)
    {
        output.Raw("<d:supported-privilege><d:privilege>"u8);
        output.Raw(privilege);
        output.Raw("</d:privilege>"u8);
        if (isAbstract)
            output.Raw("<d:abstract/>"u8);
        output.Raw("<d:description xml:lang=\"en\">"u8);
        output.Text(description);
        output.Raw("</d:description>"u8);
    }

    private static void End(Utf8XmlWriter output) => output.Raw("</d:supported-privilege>"u8);
}
