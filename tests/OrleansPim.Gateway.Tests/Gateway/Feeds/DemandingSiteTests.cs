using System.Text;
using Microsoft.AspNetCore.Http;
using OrleansPim.Formats.Charsets;
using OrleansPim.TestKit.Browser;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Portal;

namespace OrleansPim.Tests.Gateway.Feeds;

/// <summary>Goal: calendars of sites that want a browser, cookies or a password, or have no events yet, can be added. Method: such sites on loopback.</summary>
[Collection(nameof(GatewayTests))]
public sealed class DemandingSiteTests(GatewayHost host) : IAsyncLifetime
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
    public async Task Agent_looks_like_a_browser_and_names_us()
    {
        await AddAsync();

        Assert.Matches(@"^Mozilla/5\.0 .*Chrome/\d.* OrleansPim$", Assert.Single(_site.Requests)["User-Agent"]);
    }

    [Fact]
    public async Task Charset_of_the_answer_counts_and_blanks_before_the_calendar_do_not()
    {
        _site.Answer = http =>
        {
            http.Response.ContentType = "text/calendar; charset=GB2312;";
            return http.Response.Body.WriteAsync(StrictText.Find("gb2312")!.GetBytes($" {CalendarSite.Calendar("高等数学")}")).AsTask();
        };

        Assert.Contains("SUMMARY:高等数学", await _phone.ReadAllAsync(await AddAsync()), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Calendar_in_an_unnamed_encoding_is_refused_with_that_cause()
    {
        _site.Answer = http => http.Response.Body.WriteAsync(StrictText.Find("windows-1252")!.GetBytes(CalendarSite.Calendar("Müll"))).AsTask();

        var page = await _browser.PressAsync("Subscribe", ("url", _site.Address.AbsoluteUri));

        Assert.Contains("another character encoding", page.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Calendar_without_events_is_added_fills_later_and_is_never_emptied_again()
    {
        _site.Answer = CalendarSite.Text(CalendarSite.Calendar());
        var calendar = await AddAsync();
        var empty = await _phone.SyncAsync(calendar, string.Empty);
        await using var stale = await host.StartGatewayAsync();
        Assert.Equal((207, 0, 207), (empty.Code, empty.Hrefs.Count, (await _phone.At(stale).SyncAsync(calendar, empty.SyncToken)).Code));
        Assert.Contains("No events yet", (await _browser.GetAsync("/feeds")).Text, StringComparison.Ordinal);

        _site.Answer = CalendarSite.Text(CalendarSite.Calendar("Early shift"));
        await _browser.PressAsync("Update now");
        var filled = await _phone.SyncAsync(calendar, empty.SyncToken);
        _site.Answer = CalendarSite.Text(CalendarSite.Calendar());
        await _browser.PressAsync("Update now");

        Assert.Equal(Assert.Single(filled.Hrefs), Assert.Single((await _phone.SyncAsync(calendar, string.Empty)).Hrefs));
        Assert.Equal(503, (await _phone.At(stale).SyncAsync(calendar, string.Empty)).Code);
    }

    [Theory, InlineData(""), InlineData(" \r\n"), InlineData("BEGIN:VCALENDAR\r\nVERSION:2.0\r\n"), InlineData("BEGIN:VEVENT\r\nEND:VEVENT\r\n")]
    public async Task Blank_or_partial_answer_is_no_empty_calendar(string text)
    {
        _site.Answer = CalendarSite.Text(text);

        Assert.Equal(422, (await _browser.PressAsync("Subscribe", ("url", _site.Address.AbsoluteUri))).Status);
    }

    [Theory]
    [InlineData(401, "", "requires a password"), InlineData(401, "secret-word", "rejected"), InlineData(403, "", "denied access")]
    public async Task Site_that_wants_a_password_is_reported_with_the_way_to_give_one(int status, string password, string words)
    {
        _site.Answer = CalendarSite.Text("<html>Sign in</html>", status);

        var page = await _browser.PressAsync("Subscribe", ("url", _site.Address.AbsoluteUri), ("site-password", password));

        Assert.All([words, "enter them below"], text => Assert.Contains(text, page.Notice, StringComparison.Ordinal));
        Assert.DoesNotContain("secret-word", page.Html, StringComparison.Ordinal);
    }

    [Theory, InlineData("mia@club.invalid:Tulip7x@", "", ""), InlineData("", "mia@club.invalid", "a/b?c#d%41 é:@"), InlineData("old:old@", "mia", "new")]
    public async Task User_name_and_password_may_contain_reserved_characters(string inAddress, string user, string password)
    {
        await AddAsync(("url", $"http://{inAddress}{_site.Address.Authority}{_site.Path}"), ("site-user", user), ("site-password", password));

        var sent = Encoding.UTF8.GetString(Convert.FromBase64String(Assert.Single(_site.Requests)["Authorization"]["Basic ".Length..]));
        Assert.Equal(user.Length > 0 ? $"{user}:{password}" : inAddress[..^1], sent);
    }

    [Fact]
    public async Task Password_that_hides_the_host_is_sent_nowhere_and_the_page_points_to_the_fields()
    {
        var page = await _browser.PressAsync("Subscribe", ("url", $"http://mia:pa/ss@{_site.Address.Authority}{_site.Path}"));

        Assert.Contains("enter them below", page.Notice, StringComparison.Ordinal);
        Assert.Empty(_site.Requests);
    }

    [Fact]
    public async Task Cookies_last_for_the_redirects_of_one_fetch_and_go_only_to_the_site_that_set_them()
    {
        await using var other = await CalendarSite.StartAsync();
        other.Answer = http => RedirectAsync(http, new Uri(_site.Address, "?step=2"), "theirs=1; Domain=127.0.0.1; Path=/");
        _site.Answer = http => http.Request.Query["step"].ToString() switch
        {
            "" => RedirectAsync(http, other.Address, "check=1; Path=/; HttpOnly", "foreign=1; Domain=example.org", "tls=1; Secure"),
            "2" => RedirectAsync(http, new Uri(_site.Address, "?step=3"), "second=2; Expires=Fri, 01 Jan 2100 00:00:00 GMT; SameSite=Lax"),
            _ => http.Response.WriteAsync(CalendarSite.Calendar("Return two books")),
        };

        await AddAsync();
        await _browser.PressAsync("Update now");

        string?[] fetch = [null, "check=1", "check=1; second=2"];
        Assert.Equal([.. fetch, .. fetch], _site.Requests.Select(headers => headers.GetValueOrDefault("Cookie"))
            .Select(header => header is null ? null : string.Join("; ", header.Split("; ").Order(StringComparer.Ordinal))));
        Assert.Equal([null, null], other.Requests.Select(headers => headers.GetValueOrDefault("Cookie")));
    }

    private static Task RedirectAsync(HttpContext http, Uri address, params string[] cookies)
    {
        http.Response.Headers.SetCookie = cookies;
        return CalendarSite.Redirect(address)(http);
    }

    private async Task<string> AddAsync(params (string Name, string? Value)[] typed)
    {
        var page = await _browser.PressAsync("Subscribe", typed.Length > 0 ? typed : [("url", _site.Address.AbsoluteUri)]);
        Assert.Contains("School 4B will sync", page.Notice, StringComparison.Ordinal);
        return $"{_phone.Home()}{Assert.Single((await host.FeedsOfAsync(_phone)).Calendars).Id.Name}/";
    }
}
