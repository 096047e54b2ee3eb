using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Dav.Rfc4918WebDav;
using OrleansPim.Gateway.Dav.Rfc6638Scheduling;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Rfc4918Locking;

/// <summary>The properties about locks (RFC 4918 sections 15.8 and 15.10).</summary>
internal static class LockProperties
{
    public static IReadOnlyList<LiveProperty> All { get; } =
    [
        new(PropertyName.Dav("supportedlock"), IsLockable, static (_, _, output) => output.Raw(
            "<d:lockentry><d:lockscope><d:exclusive/></d:lockscope><d:locktype><d:write/></d:locktype></d:lockentry>"u8 +
            "<d:lockentry><d:lockscope><d:shared/></d:lockscope><d:locktype><d:write/></d:locktype></d:lockentry>"u8))
        {
            IsInAllProperties = true,
        },
        new(PropertyName.Dav("lockdiscovery"), IsLockable, static (resource, context, output) =>
        {
            foreach (var held in context.Locks.Where(held => held.Covers(resource.Href)))
                LockDiscovery.Write(held, context.Now, output);
        })
        {
            IsInAllProperties = true,
        },
    ];

    private static bool IsLockable(DavResource resource, PropertyContext context) =>
        resource.Kind is DavPathKind.Collection or DavPathKind.Item && SchedulingBoxes.Of(resource, context) is null;
}

/// <summary>Writes locks as the <c>lockdiscovery</c> property shows them (RFC 4918 section 15.8).</summary>
internal static class LockDiscovery
{
    private static readonly PropertyName Owner = PropertyName.Dav("owner");

    public static void Write(ActiveLock held, DateTimeOffset now, Utf8XmlWriter output)
    {
        output.Raw("<d:activelock><d:locktype><d:write/></d:locktype><d:lockscope>"u8);
        output.Raw(held.IsExclusive ? "<d:exclusive/>"u8 : "<d:shared/>"u8);
        output.Raw("</d:lockscope><d:depth>"u8);
        output.Raw(held.IsDeep ? "infinity"u8 : "0"u8);
        output.Raw("</d:depth>"u8);
        if (held.Owner.Length > 0)
            DeadPropertyCodec.Write(Owner, held.Owner, output);
        output.Raw("<d:timeout>Second-"u8);
        output.Number(Math.Max(0, (long)Math.Ceiling((held.Expires - now).TotalSeconds)));
        output.Raw("</d:timeout><d:locktoken><d:href>"u8);
        output.Raw(held.Token);
        output.Raw("</d:href></d:locktoken><d:lockroot><d:href>"u8);
        output.Text(held.Root);
        output.Raw("</d:href></d:lockroot></d:activelock>"u8);
    }
}
