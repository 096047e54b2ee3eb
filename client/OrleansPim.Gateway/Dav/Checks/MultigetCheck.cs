using System.Text;
using OrleansPim.Client.Checks;
using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Requests.Checks;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Checks;

/// <summary>Checks a multiget: every item that the grain returned is shown with its ETag and body, and only one that it lacks gets a 404.</summary>
internal sealed class MultigetCheck(CheckedRequest request, DavElement body) : MultistatusCheck(CheckKind.Body, request, body, hasBodies: true)
{
    protected override bool AllowsFailures => true;

    // Its calendar gets no status for an item that cannot be served.
    protected override bool MayOmit => Parent.Kind == CollectionKind.Calendar && KnownClients.IsThunderbird(Request.Http.Request);

    public override void Found(CollectionId collection, ItemName name, Item? item)
    {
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

    protected override void VerifyEnd(ReadOnlySpan<byte> tail)
    {
        // The grain is asked by name, so there are no pages.
    }
}
