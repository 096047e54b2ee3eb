using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Dav.Rfc3253Reports;
using OrleansPim.Gateway.Dav.Rfc4918WebDav;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Rfc3744Principals;

/// <summary>principal-match: finds the members that are the current user's principal, or that reference it in a property (RFC 3744 section 9.3).</summary>
internal sealed class PrincipalMatchReport(PropertyContextSource contexts) : IReport
{
    private static readonly PropertyName[] Naming = [PropertyName.Dav("owner"), PropertyName.Dav("current-user-principal"), PropertyName.Dav("principal-URL")];

    public PropertyName Name { get; } = PropertyName.Dav("principal-match");

    public async Task HandleAsync(DavCall call, DavElement body)
    {
        ReportTarget.CheckDepth(call);
        var property = body.Find(PropertyName.Dav("principal-property"));
        if (property is null && body.Find(PropertyName.Dav("self")) is null)
            throw HttpRefusal.BadRequest("A principal-match must contain self or a principal-property.");
        var selection = PropertySelection.Read(body, call.PrefersMinimal) ?? new PropertySelection(PropertySelectionKind.Named, [], call.PrefersMinimal);
        var info = await call.Subscriber.GetInfoAsync(ReadConsistency.Bounded, call.Cancellation);
        var context = contexts.New(call, info);
        var target = await ReportTarget.ResourceAsync(call, info);
        var output = MultistatusWriter.Begin(call, selection);
        if (property is null)
        {
            if (PrincipalScope.Holds(call.Path))
                await output.WriteAsync(DavResource.OfPrincipal(call.Subscriber.Id), selection, context);
        }
        else if (property.Elements.FirstOrDefault() is { } named && Naming.Contains(named.Name))
        {
            var live = LiveProperties.All[named.Name];
            await foreach (var member in new MemberTree(call, info).BelowAsync(target))
            {
                if (live.Has(member, context))
                    await output.WriteAsync(member, selection, context);
            }
        }
        await output.EndAsync();
    }
}
