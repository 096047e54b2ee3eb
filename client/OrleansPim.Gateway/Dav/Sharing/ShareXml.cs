using System.Globalization;
using System.Security;
using System.Text;
using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Sharing;

/// <summary>Builds the XML of Apple's sharing protocol (caldav-sharing.txt section 6), with the gateway's usual namespace prefixes.</summary>
internal static class ShareXml
{
    public static string Href(string address) => $"<d:href>{Text(address)}</d:href>";

    /// <summary>Escapes text for XML, and removes control characters and other characters that XML forbids.</summary>
    public static string Text(string text) =>
        SecurityElement.Escape(string.Concat(text.EnumerateRunes().Where(rune => !Rune.IsControl(rune) && rune.Value is not (0xFFFE or 0xFFFF))));

    public static string Organizer(SubscriberId owner, string name) => $"<s:organizer>{Person(owner, name)}</s:organizer>";

    public static string User(SubscriberId person, string? name, ShareState state, ShareAccess access) =>
        $"<s:user>{Person(person, name)}{Status(state)}{Access(access)}</s:user>";

    public static string SharedAs(string address) => Document("shared-as", Href(address));

    public static string Invitation(SubscriberId invited, ShareLink link) => Notification(
        link.ChangedAt,
        $"<s:invite-notification shared-type=\"calendar\"><s:uid>{link.Id}</s:uid>{Href(AddressOf(invited))}{Status(link.State)}{Access(link.Access)}"
        + $"<s:hosturl>{Href(Hrefs.Collection(link.Owner, link.Collection))}</s:hosturl>{Organizer(link.Owner, link.OwnerName)}<s:summary>{Text(link.Name)}</s:summary>"
        + $"<c:supported-calendar-component-set>{string.Concat(link.Components.Select(name => $"<c:comp name=\"{Text(name)}\"/>"))}</c:supported-calendar-component-set>"
        + "</s:invite-notification>");

    public static string Reply(SubscriberId owner, ShareGrant grant) => Notification(
        grant.ChangedAt,
        $"<s:invite-reply>{Person(grant.With, grant.WithName)}{Status(grant.State)}<s:hosturl>{Href(Hrefs.Collection(owner, grant.Collection))}</s:hosturl>"
        + $"<s:in-reply-to>{grant.Id}</s:in-reply-to></s:invite-reply>");

    /// <summary>Answers with a whole document.</summary>
    public static Task SendAsync(DavCall call, string document)
    {
        var body = Encoding.UTF8.GetBytes(document);
        call.Http.Response.ContentType = "application/xml; charset=utf-8";
        call.Http.Response.ContentLength = body.Length;
        return call.Http.Response.Body.WriteAsync(body, call.Cancellation).AsTask();
    }

    private static string Notification(DateTimeOffset time, string content) =>
        Document("notification", $"<s:dtstamp>{time.UtcDateTime.ToString("yyyyMMdd'T'HHmmss'Z'", CultureInfo.InvariantCulture)}</s:dtstamp>{content}");

    private static string Document(string root, string content) =>
        $"<?xml version=\"1.0\" encoding=\"utf-8\"?>\n<s:{root}{Encoding.UTF8.GetString(XmlNamespaces.Declarations)}>{content}</s:{root}>\n";

    private static string Person(SubscriberId person, string? name) => $"{Href(AddressOf(person))}<s:common-name>{Text(name ?? person.Value)}</s:common-name>";

    // The result is one of the addresses that the subscriber's principal lists.
    private static string AddressOf(SubscriberId person) => person.Value.Contains('@', StringComparison.Ordinal) ? $"mailto:{person}" : Hrefs.Principal(person);

    private static string Access(ShareAccess access) => $"<s:access><s:{(access == ShareAccess.Read ? "read" : "read-write")}/></s:access>";

    // The status invite-invalid is never used, because it would reveal which accounts exist.
    private static string Status(ShareState state) => state switch
    {
        ShareState.Accepted => "<s:invite-accepted/>",
        ShareState.Declined or ShareState.Left => "<s:invite-declined/>",
        _ => "<s:invite-noresponse/>",
    };
}
