using System.Xml.Linq;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Contracts.Sync;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Gateway.Sharing;

/// <summary>Goal: a link is a collection like any other to a phone, and shows and allows what was granted. Method: two subscribers at a whole gateway.</summary>
[Collection(nameof(GatewayTests))]
public sealed class LinkTests(GatewayHost host)
{
    private const string Alarm = "BEGIN:VALARM\r\nACTION:DISPLAY\r\nDESCRIPTION:Go\r\nTRIGGER:-PT5M\r\nEND:VALARM\r\n";
    private const string Tag = "<getctag xmlns='http://calendarserver.org/ns/'/>";
    private static readonly XNamespace Dav = "DAV:";
    private static readonly XNamespace Apple = "http://apple.com/ns/ical/";
    private static readonly string Long = $"DESCRIPTION:{new string('x', 20_000)}\r\n";

    [Fact]
    public async Task Both_see_each_others_changes_byte_for_byte()
    {
        var family = await Family.NewAsync(host);
        var (mine, theirs) = ((await family.Owner.SyncAsync(family.Own, "")).SyncToken, (await family.Other.SyncAsync(family.Link, "")).SyncToken);
        var body = Samples.Event("b", more: "CLASS:PRIVATE\r\n" + Long);

        Assert.Equal(201, (await family.Other.PutEventAsync(family.Link + "b.ics", body, ("If-None-Match", "*"))).Code);
        Assert.Equal(204, (await family.Owner.SendAsync("DELETE", family.Own + "a.ics")).Code);

        Assert.Equal([family.Own + "b.ics", family.Own + "a.ics"], (await family.Owner.SyncAsync(family.Own, mine)).Hrefs);
        Assert.Equal(404, (await family.Other.SyncAsync(family.Link, theirs)).StatusOf(family.Link + "a.ics"));
        Assert.Equal((body, body), ((await family.Owner.GetAsync(family.Own + "b.ics")).Text, (await family.Other.GetAsync(family.Link + "b.ics")).Text));
        Assert.Equal(412, (await family.Other.PutEventAsync(family.Link + "b.ics", Samples.Event("b"), ("If-None-Match", "*"))).Code);
    }

    [Fact]
    public async Task Address_book_is_shared_and_changed_through_both_front_ends()
    {
        var family = await new Family(host, await host.NewPhoneAsync(), await host.NewPhoneAsync(), CollectionId.Contacts).ShareAsync("read-write");
        var (api, name) = (Family.Api(family.Other), $"shared-{family.Id}");
        var put = new { op = "put", kind = "addressBook", collection = name, name = "a.vcf", body = Samples.Card("a") };

        var mixed = await SendAsync(put, put with { collection = "contacts" });
        var alone = await SendAsync(put);

        Assert.Equal((400, 200), (mixed.Code, alone.Code));
        Assert.Equal(("a.vcf", "a.vcf", ""), (await Family.NamesAsync(family.Owner, family.Own), await Family.NamesAsync(family.Other, family.Link), await Family.NamesAsync(family.Other, family.Other.Contacts)));
        Assert.Contains("a.vcf", (await family.Other.GetAsync($"{api}/changes?kind=addressBook&collection={name}")).Text, StringComparison.Ordinal);
        Assert.Equal(Samples.Card("a"), (await family.Other.GetAsync($"{api}/content?kind=addressBook&collection={name}&name=a.vcf")).Text);

        Task<Answer> SendAsync(params object[] changes) => family.Other.SendAsync(
            "POST", api + "/changes", System.Text.Json.JsonSerializer.Serialize(new { requestId = host.Cluster.Ids.NextId(), changes }), Family.Json);
    }

    [Theory]
    [InlineData("read", "")]
    [InlineData("read-write", "bind unbind write-content write-properties")]
    public async Task Privileges_say_what_was_granted(string access, string writing)
    {
        var family = await Family.NewAsync(host, access);

        var home = await family.Other.PropfindAsync(family.HomeOf(family.Other), 1, "<current-user-privilege-set/><owner/>");

        var privileges = home.Property(family.Link, Dav + "current-user-privilege-set")!.Elements().Elements().Select(element => element.Name.LocalName);
        Assert.Equal(writing, string.Join(' ', privileges.Where(name => !name.StartsWith("read", StringComparison.Ordinal))));
        Assert.Equal($"/dav/principals/{family.Owner.Segment}/", home.Property(family.Link, Dav + "owner")!.Value);
    }

    [Fact]
    public async Task Reader_changes_nothing_but_the_own_name_and_colour()
    {
        var family = await Family.NewAsync(host, "read");
        var before = await family.SequenceAsync();

        Assert.Equal(["need-privileges"], (await family.Other.PutEventAsync(family.Link + "b.ics", Samples.Event("b"))).Preconditions);
        Assert.Equal(403, (await family.Other.PutEventAsync(family.Link + "b.ics", Samples.Event("b", more: Long))).Code);
        Assert.Equal(403, (await family.Other.SendAsync("DELETE", family.Link + "a.ics")).Code);
        Assert.Equal(403, (await PatchAsync("<x xmlns='urn:x'>1</x>")).PropertyStatus(family.Link, XName.Get("x", "urn:x")));
        Assert.Equal(200, (await PatchAsync($"<displayname>Ours</displayname><calendar-color xmlns='{Apple}'>#112233</calendar-color>")).PropertyStatus(family.Link, Dav + "displayname"));

        var link = await family.Other.PropfindAsync(family.Link, 0, $"<displayname/><calendar-color xmlns='{Apple}'/>");
        Assert.Equal(("Ours", "#112233"), (link.Property(family.Link, Dav + "displayname")!.Value, link.Property(family.Link, Apple + "calendar-color")!.Value));
        Assert.Equal(before, await family.SequenceAsync());

        Task<Answer> PatchAsync(string properties) =>
            family.Other.SendAsync("PROPPATCH", family.Link, $"<propertyupdate xmlns='DAV:'><set><prop>{properties}</prop></set></propertyupdate>");
    }

    [Theory]
    [InlineData("")]
    [InlineData("<calendar-color xmlns='http://apple.com/ns/ical/'>#112233</calendar-color>")]
    public async Task Time_zone_at_a_link_is_accepted_and_ignored(string colour)
    {
        var family = await Family.NewAsync(host);
        var (name, before) = (XName.Get("calendar-timezone", "urn:ietf:params:xml:ns:caldav"), await family.SequenceAsync());
        var zone = new XElement(name, Samples.Calendar(
            "BEGIN:VTIMEZONE\r\nTZID:Home\r\n"
            + "BEGIN:STANDARD\r\nDTSTART:19700101T000000\r\nTZOFFSETFROM:+0100\r\nTZOFFSETTO:+0100\r\nEND:STANDARD\r\nEND:VTIMEZONE\r\n"));

        var answer = await family.Other.SendAsync(
            "PROPPATCH", family.Link, $"<propertyupdate xmlns='DAV:'><set><prop>{colour}{zone}</prop></set></propertyupdate>");

        Assert.Equal((200, before), (answer.PropertyStatus(family.Link, name), await family.SequenceAsync()));
        var link = await family.Other.PropfindAsync(family.Link, 0, $"<calendar-color xmlns='{Apple}'/>");
        Assert.Equal(colour.Length > 0, link.Text.Contains("#112233", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Reader_is_shown_nothing_of_private_events_and_only_the_times_of_confidential_ones()
    {
        var family = await Family.NewAsync(host, "read");
        await family.PutAsync("private", "CLASS:PRIVATE\r\n" + Long);
        await family.PutAsync("unknown", "CLASS:X-SECRET\r\n");
        await family.PutAsync("c", "class:confidential\r\nLOCATION:Clinic\r\nRRULE:FREQ=WEEKLY\r\n" + Alarm);
        const string CalDav = "xmlns='urn:ietf:params:xml:ns:caldav' xmlns:d='DAV:'";

        var busy = await family.Other.GetAsync(family.Link + "c.ics");
        var search = await family.Other.ReportAsync(
            family.Link, $"<calendar-query {CalDav}><d:prop><d:getetag/></d:prop><filter><comp-filter name='VCALENDAR'><comp-filter name='VEVENT'>"
            + "<prop-filter name='SUMMARY'><text-match>Meeting</text-match></prop-filter></comp-filter></comp-filter></filter></calendar-query>");
        var multiget = await family.Other.ReportAsync(
            family.Link, $"<calendar-multiget {CalDav}><d:prop><calendar-data/></d:prop><d:href>{family.Link}private.ics</d:href></calendar-multiget>");

        Assert.Equal(Samples.Calendar("BEGIN:VEVENT\r\nUID:c\r\nDTSTAMP:20260101T000000Z\r\nDTSTART:20260105T090000Z\r\nclass:confidential\r\nRRULE:FREQ=WEEKLY\r\nSUMMARY:Busy\r\nEND:VEVENT\r\n"), busy.Text);
        Assert.Equal("a.ics c.ics", await Family.NamesAsync(family.Other, family.Link));
        Assert.Equal([family.Link + "a.ics", family.Link + "c.ics"], (await family.Other.SyncAsync(family.Link, "")).Hrefs);
        Assert.Equal([family.Link + "a.ics"], search.Hrefs);
        Assert.Equal((404, 404), (multiget.StatusOf(family.Link + "private.ics"), (await family.Other.GetAsync(family.Link + "private.ics")).Code));
    }

    [Fact]
    public async Task Event_that_becomes_private_is_removed_and_comes_again_when_it_is_public()
    {
        var family = await Family.NewAsync(host, "read");
        var first = await family.Other.SyncAsync(family.Link, "");

        await family.PutAsync("a", "CLASS:PRIVATE\r\n");
        var second = await family.Other.SyncAsync(family.Link, first.SyncToken);
        await family.PutAsync("a", "CLASS:PUBLIC\r\n");
        var third = await family.Other.SyncAsync(family.Link, second.SyncToken);

        Assert.Equal(404, second.StatusOf(family.Link + "a.ics"));
        Assert.Equal((await family.Other.GetAsync(family.Link + "a.ics")).ETag, third.Property(family.Link + "a.ics", Dav + "getetag")!.Value);
    }

    [Fact]
    public async Task Phone_that_is_to_be_shown_something_else_begins_anew_and_finds_other_tags()
    {
        var family = await Family.NewAsync(host, "read");
        await family.PutAsync("a", Alarm);
        var (token, tag) = ((await family.Other.SyncAsync(family.Link, "")).SyncToken, (await family.Other.PropfindAsync(family.Link, 0, Tag)).Text);
        var without = await family.Other.GetAsync(family.Link + "a.ics");

        Assert.Equal(200, (await family.AnswerAsync("""{"reminders":true}""")).Code);

        var with = await family.Other.GetAsync(family.Link + "a.ics");
        Assert.Equal((Samples.Event("a"), Samples.Event("a", more: Alarm)), (without.Text, with.Text));
        Assert.NotEqual(without.ETag, with.ETag);
        Assert.NotEqual(tag, (await family.Other.PropfindAsync(family.Link, 0, Tag)).Text);
        Assert.Equal(["valid-sync-token"], (await family.Other.SyncAsync(family.Link, token)).Preconditions);
        Assert.Empty((await family.Other.SyncAsync(family.Link, (await family.Other.SyncAsync(family.Link, "")).SyncToken)).Hrefs);
    }

    [Fact]
    public async Task Token_counts_at_its_own_link_only_and_holds_nobody_elsewhere()
    {
        var family = await Family.NewAsync(host);
        var (ofOwner, ofLink) = ((await family.Owner.SyncAsync(family.Own, "")).SyncToken, (await family.Other.SyncAsync(family.Link, "")).SyncToken);
        var stranger = (await family.Other.SyncAsync(family.Other.Calendar, "")).SyncToken.Replace(":sync:", ":link:", StringComparison.Ordinal);

        Assert.Equal(403, (await family.Other.SyncAsync(family.Link, ofOwner)).Code);
        Assert.Equal(403, (await family.Other.SyncAsync(family.Link, stranger)).Code);
        Assert.Equal(403, (await family.Owner.SyncAsync(family.Own, ofLink)).Code);
        Assert.Equal(403, (await family.Other.SyncAsync(family.Other.Calendar, ofLink)).Code);
        await family.EndAsync();
        Assert.Equal(404, (await family.Other.SyncAsync(family.Link, ofLink)).Code);
        var again = await family.ShareAsync("read");

        Assert.NotEqual(family.Link, again.Link);
        Assert.Equal(403, (await family.Other.SyncAsync(again.Link, ofLink)).Code);
        Assert.Equal(403, (await family.Other.SendAsync("MKCALENDAR", family.Link)).Code);
        Assert.Equal((207, 207), ((await family.Owner.SyncAsync(family.Own, ofOwner)).Code, (await family.Other.SyncAsync(family.Other.Calendar, "")).Code));
    }

    [Fact]
    public async Task Invitation_puts_nothing_on_a_phone_and_a_link_is_of_no_use_to_a_third()
    {
        var family = await Family.NewAsync(host);
        var third = await host.NewPhoneAsync();
        await family.GiveAsync("read", third.Subscriber.Value);
        var invited = (await Family.SharesAsync(third, "received"))[0].GetProperty("collection").GetString();

        Assert.Equal(404, (await third.GetAsync($"{family.HomeOf(third)}{invited}/a.ics")).Code);
        Assert.Equal(404, (await third.GetAsync($"{family.HomeOf(third)}shared-{family.Id}/a.ics")).Code);
        Assert.Equal((403, 403), ((await third.GetAsync(family.Link + "a.ics")).Code, (await family.Other.GetAsync(family.Own + "a.ics")).Code));
    }

    [Fact]
    public async Task Watch_of_a_link_hears_of_the_owners_change_and_ends_with_the_share()
    {
        var (family, stop) = (await Family.NewAsync(host, "read"), TestContext.Current.CancellationToken);
        var other = host.Client.Operator.Subscriber(family.Other.Subscriber);
        var info = await other.GetInfoAsync(ReadConsistency.Bounded, stop);
        var link = other.With(info, host.Client.Operator.Shares(info.Id).Open(info, info.Shares!.Links[0].Address));
        await using var pages = link.WatchAsync(new SyncRequest { Collection = link.Source!.Id, Since = 0 }, stop).GetAsyncEnumerator(stop);
        await pages.MoveNextAsync();

        var next = pages.MoveNextAsync();
        await family.PutAsync("b");
        await next;
        Assert.Equal("b.ics", Assert.Single(pages.Current.Changes).Name.Value);
        await family.EndAsync();

        Assert.Equal(InvalidReason.CollectionMissing, (await Assert.ThrowsAsync<InvalidException>(() => pages.MoveNextAsync().AsTask())).Reason);
    }

    [Fact]
    public async Task Own_event_moves_into_a_link()
    {
        var family = await Family.NewAsync(host);
        await family.Other.PutEventAsync(family.Other.Calendar + "b.ics", Samples.Event("b", more: Long));

        Assert.Equal(201, (await family.Other.SendAsync("MOVE", family.Other.Calendar + "b.ics", (string?)null, ("Destination", family.Link + "b.ics"))).Code);

        Assert.Equal(Samples.Event("b", more: Long), (await family.Owner.GetAsync(family.Own + "b.ics")).Text);
        Assert.Equal(string.Empty, await Family.NamesAsync(family.Other, family.Other.Calendar));
    }

    [Fact]
    public async Task Grant_to_oneself_or_to_no_name_is_refused_and_one_to_nobody_looks_like_any_other()
    {
        var family = await Family.NewAsync(host);

        Assert.Contains("with yourself", (await family.GiveAsync("read", family.Owner.Subscriber.Value)).Text, StringComparison.Ordinal);
        Assert.Contains("user name", (await family.GiveAsync("read", "Ann Example")).Text, StringComparison.Ordinal);
        Assert.Equal(400, (await family.GiveAsync("all")).Code);
        Assert.Equal(404, (await (family with { Collection = family.Collection with { Name = "none" } }).GiveAsync("read")).Code);
        Assert.Equal(200, (await family.GiveAsync("read", " Nobody-Here ")).Code);

        Assert.Equal(["accepted", "invited"], (await Family.SharesAsync(family.Owner, "given")).Select(grant => grant.GetProperty("state").GetString()));
        Assert.False((await host.Client.Operator.Subscriber(SubscriberId.Parse("nobody-here")).GetStandingAsync(CancellationToken.None)).Exists);
    }
}
