using System.IO.Hashing;
using System.Text;
using System.Text.Unicode;
using OrleansPim.Client.Checks;
using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Requests.Checks;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Checks;

/// <summary>Compares each response of a multistatus with what the grain returned for its address, before it is sent. At the end, none may be missing.</summary>
/// <remarks>Subclasses say which members are expected.</remarks>
internal abstract class MultistatusCheck : ResponseCheck
{
    /// <summary>The finding for a page that was not read.</summary>
    protected const string SkippedPage = "a page was skipped";

    // The placeholder hash of a long body that was not downloaded, so that no text matches it.
    private const ulong NoBody = 1;

    private readonly bool _needsTags;
    private readonly BodyForm? _form;
    private byte[] _base = [];
    private int _unmatchedFailures;

    /// <param name="kind">What the check protects.</param>
    /// <param name="request">The request.</param>
    /// <param name="body">Its XML.</param>
    /// <param name="hasBodies">Whether this report returns the bodies that are asked for.</param>
    protected MultistatusCheck(CheckKind kind, CheckedRequest request, DavElement? body, bool hasBodies = false)
        : base(kind)
    {
        Request = request;
        var properties = body?.Find(PropertyName.Dav("prop"));
        _needsTags = properties?.Find(PropertyName.Dav("getetag")) is not null;
        var data = hasBodies ? properties?.Find(HoldsCards ? PropertyName.CardDav("address-data") : PropertyName.CalDav("calendar-data")) : null;
        _form = data is null ? null : FormOf(data);
    }

    protected CheckedRequest Request { get; }

    protected ExpectedMembers Members { get; } = new();

    /// <summary>Whether the response says that the client's limit cut it short.</summary>
    protected bool IsTruncated { get; private set; }

    /// <summary>The collection whose members the response shows.</summary>
    protected virtual CollectionId Parent => Request.Target.Listed;

    /// <summary>Whether an item that cannot be served may have a status of 500 or more in place of its properties.</summary>
    protected virtual bool AllowsFailures => false;

    /// <summary>Whether members may be missing at the end.</summary>
    protected virtual bool MayOmit => false;

    /// <summary>The address of <see cref="Parent"/>, once the response has begun.</summary>
    protected ReadOnlySpan<byte> ParentHref => _base;

    private bool HoldsCards => Request.Target.Collection.Kind == CollectionKind.AddressBook;

    private ReadOnlySpan<byte> UsualType => HoldsCards ? "text/vcard"u8 : "text/calendar"u8;

    public override void Downloaded(ItemInfo item, byte[] body) => Members.SetBody(ExpectedMembers.KeyOf(item.Name), HashOf(body));

    public override bool Begin(HttpResponse response)
    {
        if (response.StatusCode is StatusCodes.Status404NotFound or StatusCodes.Status410Gone)
            Require(Request.IsMissing, "a 404 that the grain did not report");
        if (response.StatusCode != StatusCodes.Status207MultiStatus)
            return false;
        var home = Parent.Kind switch { CollectionKind.AddressBook => "addressbooks", CollectionKind.Calendar => "calendars", _ => "photos" };
        var path = Parent.Name.Length == 0 ? string.Empty : $"{string.Join('/', Parent.Name.Split('/').Select(ExpectedMembers.Encode))}/";
        _base = Encoding.ASCII.GetBytes((Request.Target.Root ?? $"/dav/{home}/{ExpectedMembers.Encode(Request.Target.Owner.Value)}/") + path);
        return true;
    }

    public sealed override int Scan(ReadOnlySpan<byte> bytes)
    {
        var rest = bytes;
        while (ScannedResponse.TryTake(ref rest, out var response))
            Verify(response);
        return bytes.Length - rest.Length;
    }

    public sealed override void End(ReadOnlySpan<byte> rest)
    {
        var tail = rest[Scan(rest)..];
        Require(tail.EndsWith("</d:multistatus>\n"u8) && tail.IndexOf("<d:response>"u8) < 0, "a multistatus is malformed");
        Require(Members.Required <= _unmatchedFailures || MayOmit, "a member is missing");
        VerifyEnd(tail);
    }

    /// <summary>Checks what follows the last response, and that all pages were read.</summary>
    protected abstract void VerifyEnd(ReadOnlySpan<byte> tail);

    /// <summary>Whether a response may stand for an address that the grain was not asked about.</summary>
    /// <param name="segment">The address below the parent; empty if it is elsewhere.</param>
    /// <param name="status">The response's own status.</param>
    protected virtual bool AllowsOther(ReadOnlySpan<byte> segment, int status) => false;

    /// <summary>Checks the properties of a collection.</summary>
    /// <param name="response">Its response.</param>
    /// <param name="segment">Its address below the parent; empty for the parent itself.</param>
    protected virtual void VerifyCollection(ScannedResponse response, ReadOnlySpan<byte> segment)
    {
        if (!segment.IsEmpty)
            VerifyType(response);
    }

    protected void VerifyType(ScannedResponse response) =>
        Require(!response.Contains("<d:resourcetype>"u8) || HasType(response), "a collection has lost its type");

    protected void Expect(ItemInfo item, byte[]? body, bool isRequired) => Members.Add(
        ExpectedMembers.KeyOf(item.Name),
        new ExpectedMember(MemberKind.Item, isRequired, ExpectedMembers.Hash(item.ETag.Value), body is null ? NoBody : HashOf(body))
        {
            HasUsualType = item.ContentType.Length >= UsualType.Length && Ascii.Equals(UsualType, item.ContentType.AsSpan(0, UsualType.Length)),
        });

    private BodyForm FormOf(DavElement data) => data.Attribute("version") switch
    {
        _ when data.Elements.Any(part => part.Name.Local != "allprop") => BodyForm.Derived,
        _ when !HoldsCards => BodyForm.Stored,
        "4.0" => BodyForm.NewerCard,
        "3.0" => BodyForm.OlderCard,
        _ => KnownClients.IsAppleContacts(Request.Http.Request) ? BodyForm.OlderCard : BodyForm.Stored,
    };

    // Null means that the body is not compared: it is not requested, may be converted, or has a line fold within a character, which XML output removes.
    private ulong? HashOf(byte[] body) => _form is { } form && !form.MayAlter(body) && Utf8.IsValid(body) ? XxHash3.HashToUInt64(body) : null;

    private void Verify(ScannedResponse response)
    {
        var (isBelow, status) = (response.Href.StartsWith(_base), response.Status);
        var segment = isBelow ? response.Href[_base.Length..] : default;
        if (!segment.IsEmpty && Members.TryTake(ExpectedMembers.Hash(segment), out var member))
        {
            if (member.Kind == MemberKind.Missing || status != 0)
                Require(member.Kind == MemberKind.Missing ? status == StatusCodes.Status404NotFound : status >= 500 && AllowsFailures, "a wrong status");
            else if (member.Kind == MemberKind.Item)
                VerifyItem(response, member);
            else
                VerifyCollection(response, segment);
        }
        else if (AllowsOther(segment, status))
        {
            _unmatchedFailures += status >= 500 ? 1 : 0;
        }
        else
        {
            Require(isBelow && segment.IsEmpty && status is 0 or StatusCodes.Status507InsufficientStorage, "a member that the grain did not return");
            IsTruncated |= status != 0;
            VerifyCollection(response, segment: default);
        }
    }

    private void VerifyItem(ScannedResponse response, ExpectedMember member)
    {
        // Only the ETag's hash digits are compared, not the suffix that a resync adds.
        Require(
            response.TryFind("<d:getetag>\""u8, out var tag)
                ? tag.Length > ETag.Length && ExpectedMembers.Hash(tag[..ETag.Length]) == member.Tag && response.HasProperties
                : !_needsTags,
            "an ETag differs from the stored one");
        Require(
            !response.Contains("<d:resourcetype><d:collection"u8)
                && (!member.HasUsualType || !response.TryFind("<d:getcontenttype>"u8, out var type) || type.StartsWith(UsualType)),
            "an item has another type");
        if (_form is null)
            return;
        Require(
            response.TryFind(HoldsCards ? "<a:address-data>"u8 : "<c:calendar-data>"u8, out var text)
                && (member.Body is not { } hash || ScannedResponse.HashText(text) == hash),
            "a body differs from the stored one");
    }

    private bool HasType(ScannedResponse response) => Parent.Kind switch
    {
        CollectionKind.AddressBook => response.Contains("<a:addressbook/>"u8),
        CollectionKind.Calendar => response.Contains("<c:calendar/>"u8) || response.Contains("<s:subscribed/>"u8),
        _ => response.Contains("<d:collection/>"u8),
    };
}
