using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Dav.Rfc3253Reports;
using OrleansPim.Gateway.Dav.Rfc4791CalDav;
using OrleansPim.Gateway.Dav.Rfc4918WebDav;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Rfc3744Principals;

/// <summary>principal-property-search: finds principals by display name or address (RFC 3744 section 9.4).</summary>
/// <remarks>A subscriber finds only their own principal, so the search does not reveal other accounts.</remarks>
internal sealed class PrincipalSearchReport(PropertyContextSource contexts) : IReport
{
    private static readonly PropertyName Search = PropertyName.Dav("property-search");
    private static readonly PropertyName Match = PropertyName.Dav("match");

    public PropertyName Name { get; } = PropertyName.Dav("principal-property-search");

    public async Task HandleAsync(DavCall call, DavElement body)
    {
        ReportTarget.CheckDepth(call);
        var searches = body.FindAll(Search).ToList();
        if (searches.Count == 0 || searches.Any(search => search.Find(Match) is null || search.Find(PropertySelection.Prop) is null))
            throw HttpRefusal.BadRequest("A principal-property-search must contain property-search elements, each with a prop and a match.");
        var selection = PropertySelection.Read(body, call.PrefersMinimal) ?? new PropertySelection(PropertySelectionKind.Named, [], call.PrefersMinimal);
        var isInScope = PrincipalScope.Holds(call.Path) || body.Find(PropertyName.Dav("apply-to-principal-collection-set")) is not null;
        var info = await call.Subscriber.GetInfoAsync(ReadConsistency.Bounded, call.Cancellation);
        var isFound = isInScope && (body.Attribute("test") == "anyof"
            ? searches.Any(search => IsFound(info, search))
            : searches.All(search => IsFound(info, search)));
        var output = MultistatusWriter.Begin(call, selection);
        if (isFound)
            await output.WriteAsync(DavResource.OfPrincipal(call.Subscriber.Id), selection, contexts.New(call, info));
        await output.EndAsync();
    }

    /// <summary>Whether all properties of one search contain its text, ignoring case.</summary>
    private static bool IsFound(SubscriberInfo info, DavElement search)
    {
        var text = search.Find(Match)!.Text;
        return search.Find(PropertySelection.Prop)!.Elements.All(property => ValuesOf(info, property.Name)
            .Any(value => value.Contains(text, StringComparison.OrdinalIgnoreCase)));
    }

    private static string[] ValuesOf(SubscriberInfo info, PropertyName property)
    {
        var id = info.Id;
        if (property == WebDavProperties.DisplayName)
            return [id.Value];
        return property == CalDavProperties.Addresses ? [$"mailto:{info.Scheduling?.Address ?? id.Value}", Hrefs.Principal(id)] : [];
    }
}
