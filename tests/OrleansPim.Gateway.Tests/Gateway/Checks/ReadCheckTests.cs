using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http;
using OrleansPim.Client;
using OrleansPim.Client.Checks;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Collections;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Items;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Contracts.Sync;
using OrleansPim.Gateway.Dav.Checks;
using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Dav.Rfc4918WebDav;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Checks;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Gateway.Sharing;

namespace OrleansPim.Tests.Gateway.Checks;

/// <summary>Goal: no bug in a DAV read makes a phone delete or overwrite an item. Method: plant bugs around the real handlers of a whole gateway.</summary>
public sealed partial class ReadCheckTests(FaultyGateway gateway) : IClassFixture<FaultyGateway>
{
    private const string CardDav = "xmlns='urn:ietf:params:xml:ns:carddav'";
    private const string CTag = "<getctag xmlns='http://calendarserver.org/ns/'/>";
    private const string Wanted = $"<prop xmlns='DAV:'><getetag/><address-data {CardDav}/></prop>";

    private static readonly Dictionary<string, Func<string, string>> Bugs = new()
    {
        ["drop"] = xml => OfB().Replace(xml, string.Empty),
        ["remove"] = xml => OfB().Replace(xml, "<d:response><d:href>$1</d:href><d:status>HTTP/1.1 404 Not Found</d:status></d:response>\n"),
        ["href"] = xml => xml.Replace("b%2B.vcf", "b+.vcf", StringComparison.Ordinal),
        ["tag"] = xml => Tag().Replace(xml, "<d:getetag>\"00000000", 1),
        ["no tag"] = xml => xml.Replace("d:getetag", "d:getctag", StringComparison.Ordinal),
        ["body"] = xml => xml.Replace("\u00c3\u00bc", "?", StringComparison.Ordinal),
        ["line ends"] = xml => xml.Replace("&#13;", "\r", StringComparison.Ordinal),
        ["folder"] = xml => xml.Replace("<d:resourcetype></d:resourcetype>", "<d:resourcetype><d:collection/></d:resourcetype>", StringComparison.Ordinal),
        ["media type"] = xml => xml.Replace(">text/vcard", ">text/plain", StringComparison.Ordinal),
        ["no end"] = xml => xml[..^"</d:multistatus>\n".Length],
    };

    public static MatrixTheoryData<string, string> Listings { get; } =
        new(["propfind", "sync", "multiget", "query"], ["drop", "remove", "href", "tag", "no tag", "no end"]);

    [Theory, MemberData(nameof(Listings))]
    [InlineData("multiget", "body"), InlineData("multiget", "line ends"), InlineData("query", "body")]
    [InlineData("types", "folder"), InlineData("types", "media type")]
    public async Task A_wrong_member_is_answered_with_503(string request, string bug)
    {
        var phone = await NewPhoneAsync();
        Assert.Contains($"{phone.Contacts}b%2B.vcf", (await SendAsync(phone, request)).Hrefs);

        Assert.False(await gateway.AssertWithheldAsync(FaultyGateway.Rewriting(Bugs[bug]), () => SendAsync(phone, request)));
    }

    [Fact]
    public async Task A_sync_token_must_be_that_of_the_changes_that_were_sent()
    {
        var phone = await NewPhoneAsync();
        var first = (await SendAsync(phone, "sync")).SyncToken;
        await phone.PutCardAsync("c.vcf", Samples.Card("c"));
        var newest = (await SendAsync(phone, "sync")).SyncToken;

        await gateway.AssertWithheldAsync(
            FaultyGateway.Rewriting(xml => Token().Replace(xml, newest)), () => phone.SyncAsync(phone.Contacts, "", "<limit><nresults>1</nresults></limit>"));
        await gateway.AssertWithheldAsync(Asking(sync: request => request with { Since = request.Since + 1 }), () => phone.SyncAsync(phone.Contacts, first));
    }

    [Fact]
    public async Task A_long_listing_with_a_fault_breaks_off_even_if_it_is_compressed()
    {
        var phone = await gateway.Host.NewPhoneAsync();
        await phone.ImportAsync(string.Concat(Enumerable.Range(0, ListRequest.MaximumLimit + 200).Select(number => Samples.Card($"u{number}"))));
        Assert.Equal(ListRequest.MaximumLimit + 201, (await SendAsync(phone, "propfind")).Hrefs.Count);
        var dropLast = FaultyGateway.Rewriting(xml => xml[..xml.LastIndexOf("<d:response>", StringComparison.Ordinal)] + "</d:multistatus>\n");

        Assert.True(await gateway.AssertWithheldAsync(dropLast, () => SendAsync(phone, "propfind")));
        Assert.True(await gateway.AssertWithheldAsync(
            dropLast, () => phone.SendAsync("PROPFIND", phone.Contacts, (string?)null, ("Depth", "1"), ("Accept-Encoding", "gzip"))));

        // Loops that end after the first page, or skip an item between two pages.
        Assert.True(await gateway.AssertWithheldAsync(Asking(page: page => page with { After = null }), () => SendAsync(phone, "propfind")));
        Assert.True(await gateway.AssertWithheldAsync(Asking(page: page => page with { After = null }), () => SendAsync(phone, "query")));
        Assert.True(await gateway.AssertWithheldAsync(Asking(changes: page => page with { HasMore = false }), () => SendAsync(phone, "sync")));
        Assert.True(await gateway.AssertWithheldAsync(
            Asking(page: page => page with { After = page.After is null ? null : new ItemName("\uffe0") }), () => SendAsync(phone, "propfind")));
    }

    [Theory, InlineData("/calendar/"), InlineData("/shared-")]
    public async Task A_home_lists_every_collection_and_share_with_its_type(string name)
    {
        var family = await Family.NewAsync(gateway.Host);
        Task<Answer> ListAsync() => family.Other.PropfindAsync(family.HomeOf(family.Other), 1, "<resourcetype/>");
        string Alter(string xml, Func<string, string> alter) => string.Join('\n', xml.Split('\n').Select(
            line => line.Contains(name, StringComparison.Ordinal) ? alter(line) : line));

        await gateway.AssertWithheldAsync(FaultyGateway.Rewriting(xml => Alter(xml, _ => string.Empty)), ListAsync);
        await gateway.AssertWithheldAsync(
            FaultyGateway.Rewriting(xml => Alter(xml, line => line.Replace("<c:calendar/>", "", StringComparison.Ordinal))), ListAsync);

        await family.EndAsync();
        Assert.DoesNotContain(family.Link, (await ListAsync()).Hrefs);
    }

    [Theory, InlineData(0, "<sync-token/>"), InlineData(0, CTag), InlineData(1, CTag)]
    public async Task A_collection_never_has_an_outdated_tag(int homeDepth, string property)
    {
        var phone = await NewPhoneAsync();
        Task<Answer> PollAsync() => phone.PropfindAsync(homeDepth == 0 ? phone.Contacts : $"/dav/addressbooks/{phone.Segment}/", homeDepth, property);
        var old = (await SendAsync(phone, "sync")).SyncToken;
        await phone.PutCardAsync("c.vcf", Samples.Card("c"));
        Assert.Equal(207, (await PollAsync()).Code);

        await gateway.AssertWithheldAsync(FaultyGateway.Rewriting(xml => Token().Replace(xml, old)), PollAsync);
    }

    [Fact]
    public async Task Only_a_current_copy_gets_304()
    {
        var phone = await NewPhoneAsync();
        var (path, other) = (phone.Contacts + "a.vcf", (await phone.GetAsync(phone.Contacts + "b%2B.vcf")).ETag!);
        Assert.Equal(304, (await phone.GetAsync(path, ("If-None-Match", $"{other}, W/{(await phone.GetAsync(path)).ETag}"))).Code);

        await gateway.AssertWithheldAsync(
            async (call, _) =>
            {
                await call.Subscriber.GetItemAsync(call.Path.Collection, call.Path.Item, call.Cancellation);
                call.Answer(304);
            },
            () => phone.GetAsync(path, ("If-None-Match", other)));
    }

    [Theory, InlineData(""), InlineData("https://host:1")]
    public async Task A_multiget_answers_an_address_in_any_spelling(string origin)
    {
        var phone = await NewPhoneAsync();
        var href = $"{origin}{phone.Contacts.Replace("@", "%40", StringComparison.Ordinal)}b+.vcf";
        string[] refused = ["%zz", "a.vcf#x", "/a.vcf", "..", "%2E", "a%2Fb", "%FF", "a%00", new string('a', 9_000)];
        string Report(params IEnumerable<string> hrefs) =>
            $"<addressbook-multiget {CardDav}>{Wanted}{string.Concat(hrefs.Select(one => $"<href xmlns='DAV:'>{one}</href>"))}</addressbook-multiget>";
        Task<Answer> GetAsync() => phone.ReportAsync(phone.Contacts, Report([href, .. refused.Select(name => origin + phone.Contacts + name)]));
        Assert.Contains($"{phone.Contacts}b%2B.vcf", (await GetAsync()).Hrefs);

        await gateway.AssertWithheldAsync(
            async (call, _) =>
            {
                await call.ReadXmlAsync();
                var output = MultistatusWriter.Begin(call);
                await output.WriteStatusAsync(href, 404);
                await output.EndAsync();
            },
            GetAsync);
    }

    [Theory, InlineData("start='20251201T000000Z'"), InlineData("start='20251201T000000Z' end='20260301T000000Z'"), InlineData("end='20260301T000000Z'")]
    public async Task A_time_range_has_the_single_events_that_start_in_it(string range)
    {
        var phone = await gateway.Host.NewPhoneAsync();
        string[] others =
        [
            Samples.Event("excluded", more: "RRULE:FREQ=DAILY;COUNT=1\r\nEXDATE:20260105T090000Z\r\n"), Samples.Event("early", "20251130T235959Z"),
            Samples.Event("late", "20260301T000000Z"), Samples.Event("backwards", more: "DTEND:20200101T000000Z\r\n"), Samples.Task("task"),
        ];
        foreach (var (index, body) in others.Index())
            await phone.PutEventAsync($"{phone.Calendar}{index}.ics", body);
        (await phone.PutEventAsync(phone.Calendar + "b%2B.vcf", Samples.Event("b"))).EnsureSuccess();
        Task<Answer> QueryAsync() => phone.ReportAsync(
            phone.Calendar,
            "<calendar-query xmlns='urn:ietf:params:xml:ns:caldav'><prop xmlns='DAV:'><getetag/></prop><filter><comp-filter name='VCALENDAR'>"
                + $"<comp-filter name='VEVENT'><time-range {range}/></comp-filter></comp-filter></filter></calendar-query>");
        Assert.DoesNotContain($"{phone.Calendar}0.ics", (await QueryAsync()).EnsureSuccess().Hrefs);

        await gateway.AssertWithheldAsync(FaultyGateway.Rewriting(Bugs["drop"]), QueryAsync);
    }

    [Fact]
    public async Task A_share_that_is_left_during_a_request_may_be_missing()
    {
        var family = await Family.NewAsync(gateway.Host);
        var (other, address) = (gateway.Host.Client.Operator.Subscriber(family.Other.Subscriber), family.Collection with { Name = $"shared-{family.Id}" });
        var request = new CheckedRequest(new DefaultHttpContext(), new CheckedTarget(other.Id, address), failures: null!);

        await other.ObservedBy(request).ConfirmAsync(CancellationToken.None);
        Assert.False(request.IsMissing);
        (await family.Other.SendAsync("DELETE", family.Link)).EnsureSuccess();
        await other.ObservedBy(request).ConfirmAsync(CancellationToken.None);

        Assert.True(request.IsMissing);
    }

    [Fact]
    public void A_long_body_is_compared_without_a_copy()
    {
        var text = Enumerable.Repeat("NOTE:a &amp; b&#13;\n"u8.ToArray(), 500_000).SelectMany(line => line).ToArray();
        var before = GC.GetAllocatedBytesForCurrentThread();

        Assert.NotEqual(0UL, ScannedResponse.HashText(text));
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, text.Length / 10);
    }

    [Fact]
    public async Task A_folder_lists_its_subfolders()
    {
        var phone = await gateway.Host.NewPhoneAsync();
        await phone.SendAsync("MKCOL", phone.Photos + "b%2B.vcf/");
        await gateway.AssertWithheldAsync(FaultyGateway.Rewriting(Bugs["drop"]), () => phone.PropfindAsync(phone.Photos, 1, "<resourcetype/>"));
    }

    [Theory, InlineData("GET", "a.vcf"), InlineData("HEAD", "a.vcf"), InlineData("PROPFIND", "a.vcf"), InlineData("PROPFIND", "")]
    public async Task Only_the_grain_says_404(string method, string name)
    {
        var phone = await NewPhoneAsync();
        await gateway.AssertWithheldAsync((_, _) => throw HttpRefusal.NotFound(), () => phone.SendAsync(method, phone.Contacts + name));
        var other = CollectionId.Contacts with { Name = "other" };
        await gateway.AssertWithheldAsync(
            (call, real) => real(new DavCall(call.Http, call.Path with { Collection = other }, call.Subscriber, call.Device)),
            () => phone.SendAsync(method, phone.Contacts + name));
    }

    [Theory, InlineData(100, false), InlineData(20_000, false), InlineData(2_500_000, true)]
    public async Task A_wrong_body_never_arrives_whole(int length, bool isBroken)
    {
        var phone = await gateway.Host.NewPhoneAsync();
        var path = phone.Photos + "a.jpg";
        (await phone.SendAsync("PUT", path, new string('a', length))).EnsureSuccess();
        Assert.Equal(length, (await phone.GetAsync(path)).Body.Length);

        foreach (var bug in (Func<string, string>[])[body => $"b{body[1..]}", body => body[..^1], body => $"{body}a"])
            Assert.Equal(isBroken, await gateway.AssertWithheldAsync(FaultyGateway.Rewriting(bug), () => phone.GetAsync(path)));
        await gateway.AssertWithheldAsync(FaultyGateway.Rewriting(_ => string.Empty), () => phone.GetAsync(path));
    }

    [Fact]
    public async Task A_card_that_an_iPhone_gets_unconverted_is_compared()
    {
        var phone = await NewPhoneAsync();
        await gateway.AssertWithheldAsync(FaultyGateway.Rewriting(Bugs["body"]), () => phone.GetAsync(phone.Contacts + "a.vcf", ("User-Agent", "iOS/18.0")));
    }

    [Fact]
    public async Task Properties_that_imitate_a_response_fail_no_check()
    {
        const string Properties = "<response>\n</response><href>x</href><prop>y</prop><status>HTTP/1.1 404</status><x><response><href/></response>\n</x>";
        var (phone, before) = (await NewPhoneAsync(), gateway.Count);
        var update = $"<propertyupdate xmlns='DAV:'><set><prop>{Properties}</prop></set></propertyupdate>";
        foreach (var path in (string[])[phone.Contacts, phone.Contacts + "a.vcf"])
            Assert.Equal(207, (await phone.SendAsync("PROPPATCH", path, update)).Code);

        Assert.Equal(3, (await phone.PropfindAsync(phone.Contacts, 1, "<getetag/><response/><href/><prop/><status/><x/>")).Hrefs.Count);
        Assert.Equal(3, (await phone.SendAsync("PROPFIND", phone.Contacts, (string?)null, ("Depth", "1"))).Hrefs.Count);
        Assert.Equal(before, gateway.Count);
    }

    private static Task<Answer> SendAsync(Phone phone, string request) => request switch
    {
        "propfind" => phone.PropfindAsync(phone.Contacts, 1, "<getetag/>"),
        "types" => phone.PropfindAsync(phone.Contacts, 1, "<getetag/><resourcetype/><getcontenttype/>"),
        "sync" => phone.SyncAsync(phone.Contacts, string.Empty),
        "query" => phone.ReportAsync(phone.Contacts, $"<addressbook-query {CardDav}>{Wanted}<filter/></addressbook-query>"),
        _ => phone.ReportAsync(
            phone.Contacts,
            $"<addressbook-multiget {CardDav}>{Wanted}<href xmlns='DAV:'>{phone.Contacts}b%2B.vcf</href><href xmlns='DAV:'>{phone.Contacts}no</href>"
                + "</addressbook-multiget>"),
    };

    /// <summary>A bug in a handler's loop: it alters a request before it is observed, or a result after it was observed.</summary>
    private static Func<DavCall, Func<DavCall, Task>, Task> Asking(
        Func<SyncRequest, SyncRequest>? sync = null, Func<ItemPage, ItemPage>? page = null, Func<SyncPage, SyncPage>? changes = null) => async (call, real) =>
    {
        var info = await call.Subscriber.GetInfoAsync(ReadConsistency.Bounded, call.Cancellation);
        var source = new AlteredSource(call.Subscriber, sync ?? (same => same), page ?? (same => same), changes ?? (same => same));
        var client = call.Subscriber.With(info, source).ObservedBy(new InfoOnly(call.Subscriber.Observer!));
        await real(new DavCall(call.Http, call.Path, client, call.Device));
    };

    [GeneratedRegex("<d:response><d:href>([^<]*b%2B.vcf/?)</d:href>(?s:.*?)</d:response>\n")]
    private static partial Regex OfB();

    [GeneratedRegex("<d:getetag>\"[0-9a-f]{8}")]
    private static partial Regex Tag();

    [GeneratedRegex("urn:orleanspim:sync:[^<]+")]
    private static partial Regex Token();

    private async Task<Phone> NewPhoneAsync()
    {
        var phone = await gateway.Host.NewPhoneAsync();
        (await phone.PutCardAsync("a.vcf", Samples.Card("a", "Jürgen"))).EnsureSuccess();
        (await phone.PutCardAsync("b%2B.vcf", Samples.Card("b", "Jürgen & <Co>"))).EnsureSuccess();
        return phone;
    }

    private sealed class InfoOnly(CallObserver real) : CallObserver
    {
        public override void Described(SubscriberInfo info) => real.Described(info);
    }

    private sealed class AlteredSource(
        SubscriberClient real, Func<SyncRequest, SyncRequest> sync, Func<ItemPage, ItemPage> page, Func<SyncPage, SyncPage> changes) : ICollectionSource
    {
        public CollectionId Id => CollectionId.Contacts;

        public CollectionOrigin Origin { get; } = new();

        public Task<CollectionInfo?> DescribeAsync(ReadConsistency consistency, CancellationToken cancellationToken) => Task.FromResult<CollectionInfo?>(null);

        public async Task<ItemPage?> ListAsync(ListRequest request, CancellationToken cancellationToken) =>
            page((await real.ListAsync(request, cancellationToken))!);

        public Task<IReadOnlyList<Item?>> GetItemsAsync(IReadOnlyList<ItemName> names, CancellationToken cancellationToken) =>
            real.GetItemsAsync(Id, names, cancellationToken);

        public async Task<SyncPage?> SyncAsync(SyncRequest request, CancellationToken cancellationToken) =>
            changes((await real.SyncAsync(sync(request), cancellationToken))!);

        public Task<ChangeResult> ChangeAsync(ChangeRequest request, CancellationToken cancellationToken) => real.ChangeAsync(request, cancellationToken);
    }
}
