using System.Text;
using OrleansPim.Client.Checks;
using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Requests.Checks;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Checks;

/// <summary>Checks a multiget: every item that the grain returned is shown with its ETag and body, and only one that it lacks gets a 404.</summary>
internal sealed class MultigetCheck(CheckedRequest request, DavElement body) : MultistatusCheck(CheckKind.Body, request, body, hasBodies: true)
{
    /// <summary>The handler refuses far longer addresses without a lookup.</summary>
    private const int LongestHref = 4_096;

    private readonly List<DavElement> _hrefs = [.. body.FindAll(PropertyName.Dav("href"))];
    private readonly HashSet<ItemName> _read = [];

    protected override bool AllowsFailures => true;

    // Its calendar gets no status for an item that cannot be served.
    protected override bool MayOmit => Parent.Kind == CollectionKind.Calendar && KnownClients.IsThunderbird(Request.Http.Request);

    public override void Found(CollectionId collection, ItemName name, Item? item)
    {
        _read.Add(name);
        if (item is not null)
            Expect(item.Info, item.Body, isRequired: true);
        else if (!Request.IsShareUnknown)
            Members.Add(ExpectedMembers.KeyOf(name), new ExpectedMember(MemberKind.Missing, IsRequired: false));
    }

    /// <summary>A status repeats the address in the client's spelling. In the gateway's spelling, it must be one that the grain was asked about.</summary>
    protected override bool AllowsOther(ReadOnlySpan<byte> segment, int status)
    {
        var text = Encoding.UTF8.GetString(segment);
        var name = Uri.UnescapeDataString(text);
        return status is StatusCodes.Status404NotFound or >= 500 && !(ItemName.IsValid(name) && ExpectedMembers.Encode(name) == text);
    }

    // Otherwise an existing item could get a 404 for the spelling of its address, or no response at all.
    protected override void VerifyEnd(ReadOnlySpan<byte> tail) => Require(
        _read.Count >= _hrefs.Count || _hrefs.TrueForAll(href => NameIn(href.Text.Trim()) is not { } name || _read.Contains(name)),
        "a requested item was not read");

    // Null unless the address evidently names an item of this collection. A malformed escape is left as it is, and is then encoded again.
    private ItemName? NameIn(string href)
    {
        var path = href.Split('/', 4) is ["http:" or "https:", "", _, var rest] ? $"/{rest}" : href;
        var names = Array.ConvertAll(path.Split('/'), Uri.UnescapeDataString);
        var parent = $"{string.Join('/', names[..^1].Select(ExpectedMembers.Encode))}/";
        return href.Length <= LongestHref && !href.AsSpan().ContainsAny('?', '#') && Ascii.Equals(ParentHref, parent)
            && !Array.Exists(names, name => name.Contains('%', StringComparison.Ordinal)) && ItemName.IsValid(names[^1])
            ? new ItemName(names[^1])
            : null;
    }
}
