using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Contracts.Identity;
using OrleansPim.Gateway.Requests.Limits;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Gateway.Feeds;
using OrleansPim.Tests.Gateway.Sharing;
using OrleansPim.Tests.Portal;

namespace OrleansPim.Tests.Gateway.Limits;

/// <summary>Goal: responses hold a bounded amount of memory, and none is refused halfway. Method: a gateway whose share for them is in use.</summary>
public sealed class ResponseLimitTests : IAsyncLifetime
{
    private const string Query = """<addressbook-query xmlns="urn:ietf:params:xml:ns:carddav"><prop xmlns="DAV:">""" + Data + "</prop></addressbook-query>";
    private const string Data = """<address-data xmlns="urn:ietf:params:xml:ns:carddav"/>""";

    private GatewayHost _host = null!;

    private GatewayLimits Limits => _host.Services.GetRequiredService<GatewayLimits>();

    private SharedLimit Responses => Limits.Responses;

    public async ValueTask InitializeAsync() => _host = await SlowClient.StartHostAsync();

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Theory, InlineData("download"), InlineData("query"), InlineData("multiget"), InlineData("content"), InlineData("export")]
    public async Task Long_response_beyond_the_share_is_refused_whole_while_polls_writes_and_other_subscribers_go_on(string kind)
    {
        var (ann, bob) = (await _host.NewPhoneAsync("ann"), await _host.NewPhoneAsync("bob"));
        await Task.WhenAll(PutAsync(ann, "a", 500_000), PutAsync(bob, "a", 500_000));

        using (Responses.Reserve(LimitHolder.Of(ann.Subscriber), Responses.Share))
        {
            var refused = await ReadAsync(ann, kind);

            Assert.Equal((429, "responses", "10", null), (refused.Code, refused.Headers["Pim-Limit"], refused.Headers["Retry-After"], refused.ETag));
            Assert.Equal((207, 201), ((await ann.SyncAsync(ann.Contacts, string.Empty)).Code, (await PutAsync(ann, "b", 500_000)).Code));
            Assert.True((await ReadAsync(bob, kind)).IsSuccess);
        }

        Assert.True((await ReadAsync(ann, kind)).IsSuccess);
        await Eventually.HoldsAsync("finished responses release their memory", () => Responses.Used == 0);
    }

    [Fact]
    public async Task Report_that_has_begun_is_completed_beyond_the_share()
    {
        var ann = await _host.NewPhoneAsync("ann");
        await PutAsync(ann, "a", 500_000);
        using var others = Responses.Reserve(LimitHolder.Of(ann.Subscriber), Responses.Share);

        // The first page has only missing items, so it needs no reservation.
        var answer = await MultigetAsync(ann, [.. Enumerable.Repeat("/elsewhere", 1_000).Select((href, number) => $"{href}{number}"), $"{ann.Contacts}a.vcf"]);

        Assert.Equal(207, answer.Code);
        Assert.Contains(new string('x', 500_000), answer.Text, StringComparison.Ordinal);
    }

    [Theory, InlineData("/contacts", 100_000, "responses"), InlineData("/contacts", 1_500_000, "lists")]
    [InlineData("birthdays", 100_000, "responses"), InlineData("birthdays", 1_500_000, "lists")]
    public async Task List_that_is_being_built_needs_memory_and_is_refused_whole_without_it(string list, int length, string name)
    {
        var ann = await _host.NewPhoneAsync("ann");
        using var browser = await _host.SignInAsync(ann);
        await browser.PressAsync("Turn on: Birthdays");
        await PutAsync(ann, "a", length);
        var limit = name == "lists" ? Limits.Lists : Responses;

        using (limit.Reserve(LimitHolder.Of(ann.Subscriber), limit.Share))
            Assert.Equal(429, await StatusAsync());

        Assert.InRange(await StatusAsync(), 200, 207);
        await Eventually.HoldsAsync("finished lists release their memory", () => Responses.Used + Limits.Lists.Used == 0);

        async Task<int> StatusAsync() =>
            list == "birthdays" ? (await ann.SyncAsync($"{ann.Home()}feed-birthdays/", string.Empty)).Code : (await browser.GetAsync(list)).Status;
    }

    [Fact]
    public async Task Home_lists_all_calendars_while_the_birthdays_lack_memory()
    {
        var ann = await _host.NewPhoneAsync("ann");
        using var browser = await _host.SignInAsync(ann);
        await browser.PressAsync("Turn on: Birthdays");
        await PutAsync(ann, "a", 1_500_000);
        using var others = Limits.Lists.Reserve(LimitHolder.Of(SubscriberId.Parse("bob")), Limits.Lists.Total);

        var home = await ann.PropfindAsync(ann.Home(), 1, "<sync-token xmlns='DAV:'/>");

        Assert.Equal(207, home.Code);
        Assert.All([ann.Calendar, $"{ann.Home()}feed-birthdays/"], href => Assert.Contains(href, home.Text, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Copy_between_accounts_reserves_its_item()
    {
        var family = await Family.NewAsync(_host);
        await family.PutAsync("long", $"DESCRIPTION:{new string('x', 500_000)}\r\n");

        using (Limits.LargeBodies.Reserve(LimitHolder.Of(family.Other.Subscriber), Limits.LargeBodies.Share))
            Assert.Equal("large_bodies", (await CopyAsync()).Headers["Pim-Limit"]);

        Assert.Equal(201, (await CopyAsync()).Code);

        Task<Answer> CopyAsync() => family.Other.SendAsync("COPY", family.Link + "long.ics", (string?)null, ("Destination", family.Other.Calendar + "a.ics"));
    }

    private static Task<Answer> ReadAsync(Phone phone, string kind) => kind switch
    {
        "download" => phone.GetAsync($"{phone.Contacts}a.vcf"),
        "query" => phone.ReportAsync(phone.Contacts, Query),
        "multiget" => MultigetAsync(phone, [$"{phone.Contacts}a.vcf"]),
        "content" => phone.GetAsync($"/api/v1/subscribers/{phone.Subscriber}/content?kind=addressBook&collection=contacts&name=a.vcf"),
        _ => phone.GetAsync($"/api/v1/subscribers/{phone.Subscriber}/export"),
    };

    private static Task<Answer> MultigetAsync(Phone phone, string[] hrefs) => phone.ReportAsync(
        phone.Contacts,
        $"""<c:addressbook-multiget xmlns:c="urn:ietf:params:xml:ns:carddav" xmlns="DAV:"><prop>{Data}</prop>"""
        + $"{string.Concat(hrefs.Select(href => $"<href>{href}</href>"))}</c:addressbook-multiget>");

    private static Task<Answer> PutAsync(Phone phone, string uid, int length) =>
        phone.PutCardAsync($"{uid}.vcf", $"BEGIN:VCARD\r\nVERSION:3.0\r\nUID:{uid}\r\nFN:B\r\nNOTE:{new string('x', length)}\r\nEND:VCARD\r\n");
}
