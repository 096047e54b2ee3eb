using System.Xml.Linq;
using OrleansPim.Contracts.Identity;
using OrleansPim.TestKit.Network;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Gateway.Push;

namespace OrleansPim.Tests.Gateway.Sharing;

/// <summary>
/// Goal: what Apple's programs and DAVx5 really send works on what is shared. Method: whole bodies that people pasted from their logs into public reports,
/// in which only names, addresses, keys and tokens are ours. They were sent to other servers, and not about shares; a header that a comment does not call
/// recorded is what the protocol asks for. Requests of which no record was found are in <see cref="AppleSharingTests"/> and <see cref="PushTests"/>.
/// </summary>
[Collection(nameof(PushHostTests))]
public sealed class RecordedRequestsTests(PushHost host)
{
    // iOS 18.1.1, dataaccessd/1.0, with the headers of IPhone: https://github.com/emersion/go-webdav/pull/150
    private const string WhoAmI = """
        <?xml version="1.0" encoding="UTF-8"?>
        <A:propfind xmlns:A="DAV:">
          <A:prop>
            <A:current-user-principal/>
            <A:principal-URL/>
            <A:resourcetype/>
          </A:prop>
        </A:propfind>
        """;

    // OS X 10.11.1, CalendarAgent/361, with its User-Agent and Prefer: https://github.com/owncloud/core/issues/21550
    private const string Principal = """
        <?xml version="1.0" encoding="UTF-8"?>
        <A:propfind xmlns:A="DAV:">
          <A:prop>
            <B:calendar-home-set xmlns:B="urn:ietf:params:xml:ns:caldav"/>
            <B:calendar-user-address-set xmlns:B="urn:ietf:params:xml:ns:caldav"/>
            <A:current-user-principal/>
            <A:displayname/>
            <C:dropbox-home-URL xmlns:C="http://calendarserver.org/ns/"/>
            <C:email-address-set xmlns:C="http://calendarserver.org/ns/"/>
            <C:notification-URL xmlns:C="http://calendarserver.org/ns/"/>
            <A:principal-collection-set/>
            <A:principal-URL/>
            <A:resource-id/>
            <B:schedule-inbox-URL xmlns:B="urn:ietf:params:xml:ns:caldav"/>
            <B:schedule-outbox-URL xmlns:B="urn:ietf:params:xml:ns:caldav"/>
            <A:supported-report-set/>
          </A:prop>
        </A:propfind>
        """;

    // macOS 12.2.1, CalendarAgent/961, with its User-Agent: https://github.com/jelmer/xandikos/issues/166
    private const string Person = """
        <?xml version="1.0" encoding="UTF-8"?>
        <A:propfind xmlns:A="DAV:">
          <A:prop>
            <B:calendar-user-address-set xmlns:B="urn:ietf:params:xml:ns:caldav"/>
            <A:displayname/>
            <C:email-address-set xmlns:C="http://calendarserver.org/ns/"/>
          </A:prop>
        </A:propfind>
        """;

    // OS X 10.11.3, CalendarAgent/361.1: https://github.com/Kozea/Radicale/issues/330
    private const string Rename = """
        <?xml version="1.0" encoding="UTF-8"?>
        <A:propertyupdate xmlns:A="DAV:"><A:set><A:prop><A:displayname>Untitled</A:displayname></A:prop></A:set></A:propertyupdate>
        """;

    // OS X 10.11.3, CalendarAgent/361.1: https://github.com/Kozea/Radicale/issues/330
    private const string Reorder = """
        <?xml version="1.0" encoding="UTF-8"?>
        <A:propertyupdate xmlns:A="DAV:"><A:set><A:prop><D:calendar-order xmlns:D="http://apple.com/ns/ical/">1</D:calendar-order></A:prop></A:set></A:propertyupdate>
        """;

    // Calendar of iOS or macOS in June 2025, version not seen: https://github.com/stalwartlabs/stalwart/issues/1611
    private const string Green = """
        <?xml version="1.0" encoding="UTF-8"?>
        <A:propertyupdate xmlns:A="DAV:"><A:set><A:prop>
          <G:calendar-color xmlns:G="http://apple.com/ns/ical/" symbolic-color="green">#63DA38</G:calendar-color>
        </A:prop></A:set></A:propertyupdate>
        """;

    // The next request of the same program: https://github.com/stalwartlabs/stalwart/issues/1611
    private const string Magenta = """
        <?xml version="1.0" encoding="UTF-8"?>
        <A:propertyupdate xmlns:A="DAV:"><A:set><A:prop>
          <G:calendar-color xmlns:G="http://apple.com/ns/ical/" symbolic-color="custom">#FF00FF</G:calendar-color>
        </A:prop></A:set></A:propertyupdate>
        """;

    // OS X 10.11.3, CalendarAgent/361.1: https://github.com/Kozea/Radicale/issues/330
    private const string TasksOfMac = """
        <?xml version="1.0" encoding="UTF-8"?>
        <B:calendar-query xmlns:B="urn:ietf:params:xml:ns:caldav">
          <A:prop xmlns:A="DAV:">
            <A:getetag/>
            <A:getcontenttype/>
          </A:prop>
          <B:filter>
            <B:comp-filter name="VCALENDAR">
              <B:comp-filter name="VTODO"/>
            </B:comp-filter>
          </B:filter>
        </B:calendar-query>
        """;

    // DAVx5 in May 2026, version not seen: https://github.com/Kozea/Radicale/issues/2097
    private const string StateOfDavx5 = """<?xml version='1.0' encoding='UTF-8' ?><propfind xmlns="DAV:" xmlns:CAL="urn:ietf:params:xml:ns:caldav" """
        + """xmlns:CARD="urn:ietf:params:xml:ns:carddav"><prop><CAL:max-resource-size /><supported-report-set />"""
        + """<n0:getctag xmlns:n0="http://calendarserver.org/ns/" /><sync-token /></prop></propfind>""";

    // DAVx5 in August 2025, version not seen: https://github.com/lennart-k/rustical/issues/106
    private const string EventsOfDavx5 = """<?xml version='1.0' encoding='UTF-8' ?><CAL:calendar-query xmlns="DAV:" xmlns:CAL="urn:ietf:params:xml:ns:caldav">"""
        + """<prop><getetag /></prop><CAL:filter><CAL:comp-filter name="VCALENDAR"><CAL:comp-filter name="VEVENT">"""
        + """<CAL:time-range start="20250510T153046Z" /></CAL:comp-filter></CAL:comp-filter></CAL:filter></CAL:calendar-query>""";

    private static readonly XNamespace Dav = "DAV:";
    private static readonly XNamespace CalDav = "urn:ietf:params:xml:ns:caldav";
    private static readonly XNamespace Server = "http://calendarserver.org/ns/";
    private static readonly XNamespace Apple = "http://apple.com/ns/ical/";
    private static readonly (string, string) Xml = ("Content-Type", "text/xml");
    private static readonly (string, string) Minimal = ("Prefer", "return=minimal");
    private static readonly (string, string) Itself = ("Depth", "0");
    private static readonly (string, string) Members = ("Depth", "1");
    private static readonly (string, string)[] IPhone = [("User-Agent", "iOS/18.1.1 (22B91) dataaccessd/1.0"), ("Brief", "t"), Minimal, Itself];

    [Fact]
    public async Task Apple_finds_its_principal_its_home_and_the_invitation_that_waits()
    {
        var family = new Family(host.Gateway, await host.Gateway.NewPhoneAsync(), await host.Gateway.NewPhoneAsync(), CollectionId.Calendar);
        var other = family.Other;
        await family.GiveAsync("read");

        var principal = (await SendAsync(other, "PROPFIND", "/dav/", WhoAmI, IPhone)).Property("/dav/", Dav + "current-user-principal")!.Value;
        var found = await SendAsync(other, "PROPFIND", principal, Principal, ("User-Agent", "Mac+OS+X/10.11.1 (15B42) CalendarAgent/361"), Minimal, Itself);

        Assert.Equal(family.HomeOf(other), found.Property(principal, CalDav + "calendar-home-set")!.Value);
        var waiting = await other.PropfindAsync(found.Property(principal, Server + "notification-URL")!.Value, 1, "<getetag/>");
        var invitation = (await other.GetAsync(Assert.Single(waiting.Hrefs.Skip(1)))).Xml.Root!.Element(Server + "invite-notification")!;
        var addresses = found.Property(principal, CalDav + "calendar-user-address-set")!.Elements().Select(href => href.Value);
        Assert.Contains(invitation.Element(Dav + "href")!.Value, addresses);
    }

    [Fact]
    public async Task Mac_is_told_the_name_of_who_owns_a_shared_calendar()
    {
        var family = await Family.NewAsync(host.Gateway, "read");
        var owner = (await family.Other.PropfindAsync(family.Link, 0, "<owner/>")).Property(family.Link, Dav + "owner")!.Value;

        var found = await SendAsync(family.Other, "PROPFIND", owner, Person, ("User-Agent", "macOS/12.2.1 (21D62) CalendarAgent/961"), Itself);

        Assert.Equal(family.Owner.Subscriber.Value, found.Property(owner, Dav + "displayname")!.Value);
    }

    [Fact]
    public async Task Mac_that_looks_for_people_finds_its_own_subscriber_and_no_other()
    {
        var (phone, stranger) = (await host.Gateway.NewPhoneAsync(), await host.Gateway.NewPhoneAsync());
        var principal = $"/dav/principals/{phone.Segment}/";

        var own = await SendAsync(phone, "REPORT", "/dav/principals/", Search(phone.Subscriber.Value), Itself);
        var foreign = await SendAsync(phone, "REPORT", "/dav/principals/", Search(stranger.Subscriber.Value), Itself);

        Assert.Equal(principal, own.Property(Assert.Single(own.Hrefs), Dav + "principal-URL")!.Value);
        Assert.NotEmpty(own.Property(principal, CalDav + "calendar-user-address-set")!.Elements());
        Assert.Empty(foreign.Hrefs);
    }

    [Theory]
    [InlineData("read")]
    [InlineData("read-write")]
    public async Task Name_order_and_colour_that_Apple_gives_a_shared_calendar_stay_and_are_not_the_owners(string access)
    {
        var family = await Family.NewAsync(host.Gateway, access);
        var asked = $"<displayname/><calendar-order xmlns='{Apple}'/><calendar-color xmlns='{Apple}'/>";
        var before = await family.Owner.PropfindAsync(family.Own, 0, asked);

        foreach (var body in new[] { Rename, Reorder, Green, Magenta })
            Assert.Equal("HTTP/1.1 200 OK", Assert.Single((await SendAsync(family.Other, "PROPPATCH", family.Link, body)).Xml.Descendants(Dav + "status")).Value);

        var home = await family.Other.PropfindAsync(family.HomeOf(family.Other), 1, asked);
        var colour = Assert.Single(home.Response(family.Link).Descendants(Apple + "calendar-color"));
        Assert.Equal(("Untitled", "1"), (home.Property(family.Link, Dav + "displayname")!.Value, home.Property(family.Link, Apple + "calendar-order")!.Value));
        Assert.Equal(("custom", "#FF00FF"), ((string?)colour.Attribute("symbolic-color"), colour.Value));
        Assert.Equal(before.Text, (await family.Owner.PropfindAsync(family.Own, 0, asked)).Text);
    }

    [Fact]
    public async Task Mac_lists_the_shared_tasks_that_are_not_private()
    {
        var family = await new Family(host.Gateway, await host.Gateway.NewPhoneAsync(), await host.Gateway.NewPhoneAsync(), CollectionId.Tasks).ShareAsync("read");
        Assert.Equal(201, (await family.Owner.PutEventAsync(family.Own + "a.ics", Samples.Task("a"))).Code);
        Assert.Equal(201, (await family.Owner.PutEventAsync(family.Own + "b.ics", Samples.Task("b", "CLASS:PRIVATE\r\n"))).Code);

        var listing = await SendAsync(family.Other, "REPORT", family.Link, TasksOfMac, Members);

        var task = Assert.Single(listing.Hrefs);
        Assert.Equal((family.Link + "a.ics", (await family.Other.GetAsync(task)).ETag), (task, listing.Property(task, Dav + "getetag")!.Value));
        Assert.StartsWith("text/calendar", listing.Property(task, Dav + "getcontenttype")!.Value, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Mac_is_told_what_has_changed_in_a_shared_address_book()
    {
        var family = await new Family(host.Gateway, await host.Gateway.NewPhoneAsync(), await host.Gateway.NewPhoneAsync(), CollectionId.Contacts).ShareAsync("read");
        await family.Owner.PutCardAsync("a.vcf", Samples.Card("a"));
        var token = (await family.Other.PropfindAsync(family.Link, 0, "<sync-token/>")).Property(family.Link, Dav + "sync-token")!.Value;
        await family.Owner.PutCardAsync("b.vcf", Samples.Card("b"));
        await family.Owner.SendAsync("DELETE", family.Own + "a.vcf");

        var changes = await SendAsync(family.Other, "REPORT", family.Link, Changes(token));

        Assert.Equal(404, changes.StatusOf(family.Link + "a.vcf"));
        Assert.Equal((await family.Other.GetAsync(family.Link + "b.vcf")).ETag, changes.Property(family.Link + "b.vcf", Dav + "getetag")!.Value);
        Assert.Empty((await SendAsync(family.Other, "REPORT", family.Link, Changes(changes.SyncToken))).Hrefs);
    }

    [Fact]
    public async Task Davx5_sees_that_a_shared_calendar_has_changed_and_lists_the_events_that_are_not_private()
    {
        var family = await Family.NewAsync(host.Gateway, "read");
        var before = await SendAsync(family.Other, "PROPFIND", family.Link, StateOfDavx5, Itself);
        await family.PutAsync("b");
        await family.PutAsync("c", "CLASS:PRIVATE\r\n");

        var after = await SendAsync(family.Other, "PROPFIND", family.Link, StateOfDavx5, Itself);
        var listing = await SendAsync(family.Other, "REPORT", family.Link, EventsOfDavx5, Members);

        Assert.Single(after.Property(family.Link, Dav + "supported-report-set")!.Descendants(Dav + "sync-collection"));
        foreach (var name in new[] { Server + "getctag", Dav + "sync-token" })
            Assert.NotEqual(before.Property(family.Link, name)!.Value, after.Property(family.Link, name)!.Value);
        Assert.Equal([family.Link + "a.ics", family.Link + "b.ics"], listing.Hrefs);
        foreach (var href in listing.Hrefs)
            Assert.Equal((await family.Other.GetAsync(href)).ETag, listing.Property(href, Dav + "getetag")!.Value);
    }

    [Fact]
    public async Task Davx5_registers_at_a_shared_calendar_and_hears_of_the_owners_change()
    {
        await using var receiver = host.NewReceiver();
        var family = await Family.NewAsync(host.Gateway, "read");
        var topic = (await family.Other.PropfindAsync(family.Link, 0, $"<topic xmlns='{PushReceiver.Namespace}'/>")).Property(family.Link, PushReceiver.Namespace + "topic")!;

        var answer = await family.Other.SendAsync("POST", family.Link, Registration(receiver), ("User-Agent", "DAVx5/4.5.19-ose (at.bitfire.davdroid)"), Xml);
        await family.PutAsync("b");
        await host.SettleAsync();

        Assert.Equal(204, answer.Code);
        Assert.Contains("Expires", answer.Headers);
        Assert.True(receiver.Messages.TryRead(out var message));
        Assert.Equal(("/push/v3.local.-phone", topic.Value), (message.Path, message.Topic));
        Assert.Equal(204, (await family.Other.SendAsync("DELETE", answer.Headers["Location"])).Code);
    }

    // iCal in February 2018, version not seen, indented by a proxy or the reporter: https://github.com/sabre-io/dav/issues/1042
    private static string Search(string name) => $"""
        <A:principal-property-search xmlns:A="DAV:" test="anyof">
            <A:property-search>
                <A:prop>
                    <A:displayname />
                </A:prop>
                <A:match match-type="starts-with">{name}</A:match>
            </A:property-search>
            <A:prop>
                <A:displayname />
                <C:calendar-user-address-set xmlns:C="urn:ietf:params:xml:ns:caldav" />
                <C:calendar-user-type xmlns:C="urn:ietf:params:xml:ns:caldav" />
                <A:principal-URL />
                <D:record-type xmlns:D="http://calendarserver.org/ns/" />
            </A:prop>
        </A:principal-property-search>
        """;

    // Contacts of macOS 10.14: https://github.com/owncloud/core/issues/30820
    private static string Changes(string token) => $"""
        <?xml version="1.0" encoding="UTF-8"?>
        <A:sync-collection xmlns:A="DAV:">
          <A:sync-token>{token}</A:sync-token>
          <A:sync-level>1</A:sync-level>
          <A:prop>
            <A:getetag/>
          </A:prop>
        </A:sync-collection>
        """;

    // DAVx5 4.5.19-ose, with its User-Agent: https://github.com/bitfireAT/davx5-ose/issues/2859
    // The server that logged it had parsed it, so the prefix is that server's. The reporter blanked the address and the keys; the date is moved.
    private static string Registration(PushReceiver receiver)
    {
        var keys = XElement.Parse(receiver.Registration("/")).Descendants().ToDictionary(element => element.Name.LocalName, element => element.Value);
        return """<ns0:push-register xmlns:ns0="https://bitfire.at/webdav-push"><ns0:subscription><ns0:web-push-subscription>"""
            + $"<ns0:push-resource>{receiver.Origin}/push/v3.local.-phone</ns0:push-resource>"
            + $"""<ns0:subscription-public-key type="p256dh">{keys["subscription-public-key"]}</ns0:subscription-public-key>"""
            + $"<ns0:auth-secret>{keys["auth-secret"]}</ns0:auth-secret></ns0:web-push-subscription></ns0:subscription>"
            + $"<ns0:expires>{receiver.Expires:R}</ns0:expires></ns0:push-register>";
    }

    private static async Task<Answer> SendAsync(Phone phone, string method, string path, string body, params (string Name, string Value)[] headers)
    {
        var answer = await phone.SendAsync(method, path, body, [Xml, .. headers]);
        Assert.True(answer.Code == 207, $"{answer.Code} {answer.Text}");
        return answer;
    }
}
