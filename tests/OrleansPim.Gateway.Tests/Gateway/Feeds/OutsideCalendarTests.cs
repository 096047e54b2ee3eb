using System.Globalization;
using System.IO.Compression;
using System.Text;
using System.Xml.Linq;
using Microsoft.AspNetCore.Http;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.TestKit.Browser;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Portal;

namespace OrleansPim.Tests.Gateway.Feeds;

/// <summary>Goal: an outside calendar follows its site, and no bad answer takes anything away. Method: sites on loopback, a phone and a browser at whole gateways.</summary>
[Collection(nameof(GatewayTests))]
public sealed class OutsideCalendarTests(GatewayHost host) : IAsyncLifetime
{
    private CalendarSite _site = null!;
    private Phone _phone = null!;
    private FormClient _browser = null!;

    public async ValueTask InitializeAsync()
    {
        (_site, _phone) = (await CalendarSite.StartAsync(), await host.NewPhoneAsync());
        _browser = await host.SignInAsync(_phone);
    }

    public ValueTask DisposeAsync()
    {
        _browser.Dispose();
        return _site.DisposeAsync();
    }

    [Fact]
    public async Task Phone_gets_only_changes_though_the_site_makes_up_new_uids_and_none_of_it_is_in_the_quota()
    {
        var calendar = await AddAsync();
        var first = await _phone.SyncAsync(calendar, string.Empty);
        _site.Answer = CalendarSite.Text(CalendarSite.Calendar("Concert", "Sports day"));

        Assert.Contains("School 4B updated", (await _browser.PressAsync("Update now")).Notice, StringComparison.Ordinal);

        var second = await _phone.SyncAsync(calendar, first.SyncToken);
        Assert.Equal((2, 2, 404), (first.Hrefs.Count, second.Hrefs.Count, second.StatusOf(second.Hrefs[1])));
        Assert.Contains("SUMMARY:Concert", (await _phone.GetAsync(second.Hrefs[0])).Text, StringComparison.Ordinal);
        Assert.Equal(403, (await _phone.SendAsync("DELETE", second.Hrefs[0])).Code);
        Assert.Equal(0, (await InfoAsync()).Bytes);
    }

    [Theory]
    [InlineData("404", "could not be downloaded"), InlineData("410", "could not be downloaded"), InlineData("500", "could not be downloaded"), InlineData("loop", "could not be downloaded")]
    [InlineData("html", "a complete calendar"), InlineData("half", "a complete calendar"), InlineData("cut", "could not be downloaded")]
    [InlineData("nothing", "no events"), InlineData("no events", "no events"), InlineData("gigabyte", "exceeds 10 MB"), InlineData("packed", "exceeds 10 MB")]
    public async Task Bad_answer_deletes_nothing_and_is_told_in_words(string answer, string words)
    {
        var calendar = await AddAsync();
        var before = await _phone.SyncAsync(calendar, string.Empty);
        _site.Answer = Bad(answer);

        var page = await _browser.PressAsync("Update now");

        Assert.Contains(words, page.Notice, StringComparison.Ordinal);
        Assert.Contains("last updated", page.Text, StringComparison.Ordinal);
        Assert.DoesNotContain("Sign in to the school", page.Text, StringComparison.Ordinal);
        Assert.Empty((await _phone.SyncAsync(calendar, before.SyncToken)).Hrefs);
        Assert.Equal(before.Hrefs, (await _phone.SyncAsync(calendar, string.Empty)).Hrefs);
    }

    [Theory, InlineData("500"), InlineData("no events")]
    public async Task Gateway_that_has_just_started_answers_503_and_lists_the_calendar_while_the_site_is_bad(string answer)
    {
        var calendar = await AddAsync();
        var before = await _phone.SyncAsync(calendar, string.Empty);
        _site.Answer = Bad(answer);
        await using var gateway = await host.StartGatewayAsync();
        var phone = _phone.At(gateway);

        Answer[] answers =
        [
            await phone.SyncAsync(calendar, before.SyncToken), await phone.SyncAsync(calendar, string.Empty),
            await phone.PropfindAsync(calendar, 1, "<getetag/>"), await phone.GetAsync(before.Hrefs[0]),
        ];

        Assert.All(answers, one => Assert.Equal(503, one.Code));
        Assert.Contains(calendar, (await phone.PropfindAsync(phone.Home(), 1, "<displayname/>")).Hrefs);
    }

    [Fact]
    public async Task Agenda_follows_the_calendar_and_says_when_it_cannot_show_it()
    {
        const string Agenda = "/agenda?from=2027-03-01";
        await AddAsync();
        Assert.Contains("Exams", (await _browser.GetAsync(Agenda)).Text, StringComparison.Ordinal);
        _site.Answer = CalendarSite.Text(CalendarSite.Calendar("Concert"));
        await _browser.PressAsync("Update now");

        var agenda = await _browser.GetAsync(Agenda);
        var one = await _browser.FollowAsync(agenda, "Concert");

        Assert.DoesNotContain("Exams", agenda.Text, StringComparison.Ordinal);
        Assert.Equal((200, false), (one.Status, one.Html.Contains("/edit", StringComparison.Ordinal)));
        _site.Answer = Bad("500");
        await using var gateway = await host.StartGatewayAsync();
        using var browser = new FormClient(new Uri(gateway.Urls.First()));
        await browser.SignInAsync(_phone.Subscriber.Value, _phone.Password!);
        Assert.Contains("School 4B is currently unavailable", (await browser.GetAsync(Agenda)).Text, StringComparison.Ordinal);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Gateway_with_an_older_copy_never_takes_back_what_another_one_has_shown(bool isSiteWell)
    {
        var calendar = await AddAsync();
        await using var other = await host.StartGatewayAsync();
        await _phone.At(other).ReadAllAsync(calendar);
        _site.Answer = CalendarSite.Text(CalendarSite.Calendar("Sports day", "Exams", "Concert"));
        await _browser.PressAsync("Update now");
        var newest = await _phone.SyncAsync(calendar, string.Empty);
        _site.Answer = isSiteWell ? _site.Answer : Bad("500");

        var there = await _phone.At(other).SyncAsync(calendar, string.Empty);

        Assert.Equal(isSiteWell ? newest.SyncToken : "503", there.Code == 207 ? there.SyncToken : $"{there.Code}");
    }

    [Fact]
    public async Task Site_is_asked_once_for_all_and_whether_it_has_changed_and_no_change_makes_no_entry()
    {
        _site.Answer = http =>
        {
            http.Response.Headers.ETag = "\"1\"";
            http.Response.StatusCode = http.Request.Headers.IfNoneMatch == "\"1\"" ? 304 : 200;
            return http.Response.StatusCode == 304 ? Task.CompletedTask : http.Response.WriteAsync(CalendarSite.Calendar("Exams"));
        };
        var calendar = await AddAsync();
        var sequence = (await InfoAsync()).Sequence;
        var neighbour = await host.NewPhoneAsync();
        using var browser = await host.SignInAsync(neighbour);
        await browser.PressAsync("Subscribe", ("url", _site.Address.AbsoluteUri));

        await _browser.PressAsync("Update now");

        Assert.Contains("SUMMARY:Exams", await _phone.ReadAllAsync(calendar), StringComparison.Ordinal);
        Assert.Equal([null, "\"1\"", "\"1\""], _site.Requests.Select(headers => headers.GetValueOrDefault("If-None-Match")));
        Assert.Equal(sequence, (await InfoAsync()).Sequence);
    }

    [Fact]
    public async Task Address_inside_is_not_asked_whether_it_is_typed_or_redirected_to()
    {
        await using var inside = await CalendarSite.StartAsync();
        _site.Answer = CalendarSite.Redirect(inside.AddressInside);

        var typed = await _browser.PressAsync("Subscribe", ("url", inside.AddressInside.AbsoluteUri));
        var redirected = await _browser.PressAsync("Subscribe", ("url", _site.Address.AbsoluteUri));

        Assert.Contains("public internet", typed.Notice, StringComparison.Ordinal);
        Assert.Contains("could not be downloaded", redirected.Notice, StringComparison.Ordinal);
        Assert.Empty(inside.Requests);
        Assert.Empty((await host.FeedsOfAsync(_phone)).Calendars);
    }

    [Fact]
    public async Task Password_goes_to_the_named_site_alone_and_the_page_shows_only_the_host()
    {
        await using var other = await CalendarSite.StartAsync();
        _site.Answer = CalendarSite.Redirect(other.Address);

        var page = await _browser.PressAsync("Subscribe", ("url", new UriBuilder(_site.Address) { UserName = "ann", Password = "open%20sesame" }.Uri.AbsoluteUri));

        Assert.Equal($"Basic {Convert.ToBase64String("ann:open sesame"u8)}", Assert.Single(_site.Requests)["Authorization"]);
        Assert.DoesNotContain("Authorization", Assert.Single(other.Requests).Keys);
        Assert.Contains("From 127.0.0.1", page.Text, StringComparison.Ordinal);
        Assert.All(["sesame", _site.Path], secret => Assert.DoesNotContain(secret, page.Html, StringComparison.Ordinal));
    }

    [Fact]
    public async Task File_with_a_footer_is_read_and_its_reminders_ring_only_if_wanted()
    {
        _site.Answer = http => http.Response.Body.WriteAsync(Encoding.UTF8.GetBytes(CalendarSite.Calendar("Müllabfuhr") + "<!-- cached -->")).AsTask();
        var calendar = await AddAsync();
        var silent = await _phone.ReadAllAsync(calendar);

        await _browser.PressAsync("Save: School 4B", ("reminders", "on"));

        Assert.Equal((true, false), (silent.Contains("Müllabfuhr", StringComparison.Ordinal), silent.Contains("VALARM", StringComparison.Ordinal)));
        Assert.Contains("BEGIN:VALARM", await _phone.ReadAllAsync(calendar), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Phone_may_rename_it_and_its_deletion_only_turns_it_off()
    {
        var calendar = await AddAsync();

        await _phone.SendAsync("PROPPATCH", calendar, """<propertyupdate xmlns="DAV:"><set><prop><displayname>Emil</displayname></prop></set></propertyupdate>""");
        Assert.Equal((204, 404), ((await _phone.SendAsync("DELETE", calendar)).Code, (await _phone.SyncAsync(calendar, string.Empty)).Code));
        await _browser.PressAsync("Turn on: Emil");
        Assert.Contains("SUMMARY:Exams", await _phone.ReadAllAsync(calendar), StringComparison.Ordinal);

        await _browser.PressAsync(await _browser.PressAsync("Turn off: Emil"), "Unsubscribe from Emil");
        Assert.Empty((await host.FeedsOfAsync(_phone)).Calendars);
    }

    [Theory, InlineData("MKCOL", "d:mkcol"), InlineData("MKCALENDAR", "c:mkcalendar")]
    public async Task Address_that_an_Apple_device_subscribes_to_is_kept_and_fetched_only_when_the_person_asks(string method, string root)
    {
        var kept = $"{_phone.Home()}A1B2/";
        var made = await _phone.SendAsync(method, kept, $"""
            <{root} xmlns:d="DAV:" xmlns:c="urn:ietf:params:xml:ns:caldav" xmlns:s="http://calendarserver.org/ns/"><d:set><d:prop>
            <d:resourcetype><d:collection/><s:subscribed/></d:resourcetype><d:displayname>Holidays</d:displayname><s:subscribed-strip-alarms/>
            <c:supported-calendar-component-set><c:comp name="VEVENT"/></c:supported-calendar-component-set>
            <s:source><d:href>{_site.Address}</d:href></s:source></d:prop></d:set></{root}>
            """);

        var home = await _phone.PropfindAsync(_phone.Home(), 1, """<resourcetype/><source xmlns="http://calendarserver.org/ns/"/>""");
        Assert.Equal((201, 403), (made.Code, (await _phone.PutEventAsync($"{kept}a.ics", Samples.Event("a"))).Code));
        Assert.Equal(["collection", "subscribed"], home.Property(kept, XName.Get("resourcetype", "DAV:"))!.Elements().Select(type => type.Name.LocalName));
        Assert.Equal(_site.Address.AbsoluteUri, home.Property(kept, XName.Get("source", "http://calendarserver.org/ns/"))!.Value);
        Assert.Empty(_site.Requests);

        Assert.Contains("Holidays will sync", (await _browser.PressAsync("Sync to all devices")).Notice, StringComparison.Ordinal);
        Assert.DoesNotContain(kept, (await _phone.PropfindAsync(_phone.Home(), 1, "<resourcetype/>")).Hrefs);
        Assert.Equal(_site.Address.AbsoluteUri, Assert.Single((await host.FeedsOfAsync(_phone)).Calendars).Source);
    }

    private RequestDelegate Bad(string answer) => answer switch
    {
        "loop" => CalendarSite.Redirect(_site.Address),
        "html" => CalendarSite.Text("<!DOCTYPE html>\n<html><body>Sign in to the school</body></html>"),
        "half" => CalendarSite.Text(CalendarSite.Calendar("Sports day").Replace("END:VCALENDAR\r\n", string.Empty, StringComparison.Ordinal)),
        "nothing" => CalendarSite.Text(string.Empty),
        "no events" => CalendarSite.Text(CalendarSite.Calendar()),
        "cut" => http => PromiseAsync(http, 10_000),
        "gigabyte" => http => PromiseAsync(http, 1L << 30),
        "packed" => PackAsync,
        _ => CalendarSite.Text(CalendarSite.Calendar("Sign in to the school"), int.Parse(answer, CultureInfo.InvariantCulture)),
    };

    private static async Task PromiseAsync(HttpContext http, long length)
    {
        http.Response.ContentLength = length;
        await http.Response.WriteAsync(CalendarSite.Calendar("Sports day"));
        await http.Response.Body.FlushAsync();
    }

    private static async Task PackAsync(HttpContext http)
    {
        http.Response.Headers.ContentEncoding = "gzip";
        await using var packed = new GZipStream(http.Response.Body, CompressionLevel.Fastest, leaveOpen: true);
        await packed.WriteAsync(Encoding.ASCII.GetBytes(new string('a', 11 * 1024 * 1024)));
    }

    private Task<SubscriberInfo> InfoAsync() =>
        host.Client.Operator.Subscriber(_phone.Subscriber).GetInfoAsync(ReadConsistency.Linearizable, CancellationToken.None);

    private async Task<string> AddAsync()
    {
        Assert.Contains("School 4B will sync", (await _browser.PressAsync("Subscribe", ("url", _site.Address.AbsoluteUri))).Notice, StringComparison.Ordinal);
        return $"{_phone.Home()}{Assert.Single((await host.FeedsOfAsync(_phone)).Calendars).Id.Name}/";
    }
}
