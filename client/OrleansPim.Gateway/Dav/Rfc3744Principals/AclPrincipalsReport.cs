using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Dav.Rfc3253Reports;
using OrleansPim.Gateway.Dav.Rfc4918WebDav;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Rfc3744Principals;

/// <summary>acl-principal-prop-set: returns properties of the principals in a resource's access control list (RFC 3744 section 9.2).</summary>
/// <remarks>The only such principal is the authenticated subscriber. The discovery resources above all subscribers have no such list.</remarks>
internal sealed class AclPrincipalsReport(PropertyContextSource contexts) : IReport
{
    public PropertyName Name { get; } = PropertyName.Dav("acl-principal-prop-set");

    public async Task HandleAsync(DavCall call, DavElement body)
    {
        ReportTarget.CheckDepth(call);
        var selection = PropertySelection.Read(body, call.PrefersMinimal) ?? new PropertySelection(PropertySelectionKind.Named, [], call.PrefersMinimal);
        var info = await call.Subscriber.GetInfoAsync(ReadConsistency.Bounded, call.Cancellation);
        var resource = await ReportTarget.ResourceAsync(call, info);
        var output = MultistatusWriter.Begin(call, selection);
        if (resource.Kind != DavPathKind.Root)
            await output.WriteAsync(DavResource.OfPrincipal(call.Subscriber.Id), selection, contexts.New(call, info));
        await output.EndAsync();
    }
}
