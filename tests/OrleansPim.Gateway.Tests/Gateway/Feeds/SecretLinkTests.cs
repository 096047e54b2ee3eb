using System.Collections.Concurrent;
using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using OrleansPim.Contracts.Feeds;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Gateway.Requests.Limits;
using OrleansPim.Outbound.Limits;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Portal;

namespace OrleansPim.Tests.Gateway.Feeds;

/// <summary>Goal: a link shows what its owner chose, whole or not at all, until it is ended. Method: made on the page, read without a password.</summary>
[Collection(nameof(GatewayTests))]
public sealed class SecretLinkTests(GatewayHost host)
{
    private const string Later = "20990105T090000Z";
    private const string Zone = "BEGIN:VTIMEZONE\r\nTZID:Home\r\nBEGIN:STANDARD\r\nDTSTART:19700101T000000\r\nTZOFFSETFROM:+0100\r\nTZOFFSETTO:+0100\r\nEND:STANDARD\r\nEND:VTIMEZONE\r\n";

    [Fact]
    public async Task Link_shows_events_without_guests_reminders_and_what_is_private()
    {
        var (phone, link) = await NewLinkAsync();
        await PutAsync(phone, "open", Later, "LOCATION:Hall\r\nATTENDEE:mailto:bo@example.com\r\nORGANIZER:mailto:bo@example.com\r\nX-NOTE:mine\r\n"
            + "BEGIN:VALARM\r\nACTION:DISPLAY\r\nTRIGGER:-PT5M\r\nEND:VALARM\r\n");
        await PutAsync(phone, "doctor", Later, "CLASS:PRIVATE\r\n");
        await PutAsync(phone, "talk", Later, "CLASS:CONFIDENTIAL\r\nLOCATION:Office\r\n");

        var answer = await phone.With(null).GetAsync(link);

        Assert.Equal((200, "text/calendar; charset=utf-8"), (answer.Code, answer.Headers["Content-Type"]));
        Assert.Equal(("noindex", "no-referrer"), (answer.Headers["X-Robots-Tag"], answer.Headers["Referrer-Policy"]));
        Assert.All(["METHOD:PUBLISH", "UID:open", "SUMMARY:Meeting open", "LOCATION:Hall", "UID:talk", "SUMMARY:Busy"], line => Assert.Contains(line, answer.Text.Split("\r\n")));
        Assert.All(["bo@", "mine", "VALARM", "doctor", "Meeting talk", "Office"], text => Assert.DoesNotContain(text, answer.Text, StringComparison.Ordinal));
        Assert.EndsWith("END:VCALENDAR\r\n", answer.Text, StringComparison.Ordinal);
    }

    [Theory, InlineData("all", "Nora"), InlineData("busy", null)]
    public async Task Calendar_without_a_name_is_named_after_its_owner_in_the_owners_language(string show, string? name)
    {
        var (phone, link) = await NewLinkAsync(show);
        await host.Client.Operator.Subscriber(phone.Subscriber).SetProfileAsync(
            new(Guid.NewGuid()), new("phone"), new() { Name = "Nora", Language = "de" }, TestContext.Current.CancellationToken);

        Assert.Contains($"X-WR-CALNAME:Kalender von {name ?? phone.Subscriber.Value}", (await phone.With(null).GetAsync(link)).Text.Split("\r\n"));
    }

    [Fact]
    public async Task Long_calendar_is_charged_to_the_address_of_its_reader_and_not_to_its_owner()
    {
        var (phone, link) = await NewLinkAsync();
        await PutAsync(phone, "long", Later, $"DESCRIPTION:{new string('x', 200_000)}\r\n");
        var responses = host.Services.GetRequiredService<GatewayLimits>().Responses;

        using (responses.Reserve(LimitHolder.Of(new ClientAddress(IPAddress.Loopback)), responses.Share))
        {
            var refused = await phone.With(null).GetAsync(link);
            Assert.Equal((429, "responses"), (refused.Code, refused.Headers["Pim-Limit"]));
            Assert.Equal(200, (await phone.GetAsync($"{phone.Home()}calendar/long.ics")).Code);
        }

        Assert.Equal(200, (await phone.With(null).GetAsync(link)).Code);
    }

    [Fact]
    public async Task Calendar_that_needs_a_temporary_file_is_refused_if_its_reader_has_no_room_for_it()
    {
        var (phone, link) = await NewLinkAsync();
        foreach (var uid in (string[])["a", "b", "c"])
            await PutAsync(phone, uid, Later, $"DESCRIPTION:{new string('x', 1_500_000)}\r\n");
        var files = host.Services.GetRequiredService<GatewayLimits>().TemporaryFiles;
        using var taken = files.Reserve(LimitHolder.Of(new ClientAddress(IPAddress.Loopback)), files.Share);

        var refused = await phone.With(null).GetAsync(link);

        Assert.Equal((429, "temporary_files"), (refused.Code, refused.Headers["Pim-Limit"]));
    }

    [Fact]
    public async Task Link_shows_only_the_documented_details_and_no_url()
    {
        var (phone, link) = await NewLinkAsync();
        await PutAsync(phone, "a", Later, "DESCRIPTION:Agenda\r\nCATEGORIES:Work\r\n"
            + "URL:https://meet.example/?key=1\r\nGEO:1;2\r\nPRIORITY:1\r\nCREATED:20260101T000000Z\r\n");

        var lines = (await phone.With(null).GetAsync(link)).Text.Split("\r\n")
            .SkipWhile(line => line != "BEGIN:VEVENT").TakeWhile(line => line != "END:VEVENT");

        Assert.Equal("BEGIN UID DTSTAMP DTSTART SUMMARY DESCRIPTION CATEGORIES", string.Join(' ', lines.Select(line => line.Split(':')[0])));
    }

    [Fact]
    public async Task Link_for_busy_times_tells_nothing_else()
    {
        var (phone, link) = await NewLinkAsync("busy");
        await PutAsync(phone, "interview", Later, "LOCATION:Rival\r\n");
        await PutAsync(phone, "free", "20990106T090000Z", "TRANSP:TRANSPARENT\r\n");

        var text = (await phone.With(null).GetAsync(link)).Text;

        Assert.Contains($"DTSTART:{Later}", text, StringComparison.Ordinal);
        Assert.All(["interview", "Rival", "20990106"], secret => Assert.DoesNotContain(secret, text, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Link_goes_a_year_back_counts_a_series_by_its_instances_and_has_each_zone_once()
    {
        var (phone, link) = await NewLinkAsync();
        await PutAsync(phone, "past", "20100105T090000Z");
        foreach (var uid in (string[])["one", "two"])
        {
            await phone.PutEventAsync($"{phone.Calendar}{uid}.ics", Samples.Calendar(
                $"{Zone}BEGIN:VEVENT\r\nUID:{uid}\r\nDTSTART;TZID=Home:20100105T090000\r\nRRULE:FREQ=YEARLY\r\nEND:VEVENT\r\n"));
        }

        var lines = (await phone.With(null).GetAsync(link)).Text.Split("\r\n");

        Assert.Equal(["TZID:Home", "UID:one", "UID:two"], lines.Where(line => line.Split(':')[0] is "UID" or "TZID"));
    }

    [Theory, InlineData("If-None-Match", "ETag"), InlineData("If-Modified-Since", "Last-Modified")]
    public async Task Reader_is_told_that_nothing_has_changed_until_something_is_deleted(string condition, string header)
    {
        var (phone, link) = await NewLinkAsync();
        await PutAsync(phone, "one", Later);
        var known = (condition, (await phone.With(null).GetAsync(link)).Headers[header]);

        Assert.Equal(304, (await phone.With(null).GetAsync(link, known)).Code);
        await phone.SendAsync("DELETE", $"{phone.Calendar}one.ics");
        Assert.Equal(200, (await phone.With(null).GetAsync(link, known)).Code);
    }

    [Fact]
    public async Task Ended_unknown_and_malformed_links_get_one_answer_and_the_other_link_stays()
    {
        var (phone, ended) = await NewLinkAsync();
        using var browser = await host.SignInAsync(phone);
        var other = await browser.MakeLinkAsync(comment: "Coach");

        await browser.PressAsync("Revoke link: Kitchen");

        var answers = await Task.WhenAll(new[] { ended, $"/feed/{new string('a', 32)}bm9ib2R5/calendar.ics", "/feed/x/calendar.ics", "/feed/" }.Select(path => phone.With(null).GetAsync(path)));
        Assert.Equal(404, Assert.Single(answers.Select(answer => (answer.Code, answer.Text)).Distinct()).Code);
        Assert.DoesNotContain(answers, answer => answer.Headers.ContainsKey("WWW-Authenticate"));
        Assert.Equal((200, 405), ((await phone.With(null).SendAsync("HEAD", other)).Code, (await phone.With(null).SendAsync("DELETE", other)).Code));
    }

    [Fact]
    public async Task No_restore_and_no_return_of_the_account_brings_a_link_back()
    {
        var (phone, ended) = await NewLinkAsync();
        var subscriber = host.Client.Operator.Subscriber(phone.Subscriber);
        using var browser = await host.SignInAsync(phone);
        var other = await browser.MakeLinkAsync(comment: "Coach");
        var before = await subscriber.GetInfoAsync(ReadConsistency.Linearizable, CancellationToken.None);
        await browser.PressAsync("Revoke link: Kitchen");
        await PutAsync(phone, "one", Later);

        await subscriber.RestoreAsync(new RestoreRequest { Sequence = before.Sequence }, CancellationToken.None);
        Assert.Equal((404, 404, 200), ((await phone.GetAsync($"{phone.Calendar}one.ics")).Code, (await phone.GetAsync(ended)).Code, (await phone.GetAsync(other)).Code));

        await subscriber.DeleteAccountAsync(CancellationToken.None);
        await subscriber.ReturnAccountAsync(CancellationToken.None);
        Assert.Equal(404, (await phone.GetAsync(other)).Code);
    }

    [Fact]
    public async Task Link_answers_503_while_its_owner_is_held_and_stays_ended_when_its_end_is_lost()
    {
        var (phone, link) = await NewLinkAsync();
        var before = host.Cluster.Stores.Select(store => store.TakeSnapshot()).ToList();
        using var browser = await host.SignInAsync(phone);
        await browser.PressAsync("Revoke link");
        await PutAsync(phone, "one", Later);
        var token = (await phone.SyncAsync(phone.Calendar, string.Empty)).SyncToken;
        await host.RollBackAsync(before);
        Assert.Equal(503, (await phone.SyncAsync(phone.Calendar, token)).Code);

        var held = await phone.With(null).GetAsync(link);
        await host.Client.Operator.Subscriber(phone.Subscriber).AcceptLossAsync(CancellationToken.None);

        Assert.Equal((503, true, false), (held.Code, held.Headers.ContainsKey("Retry-After"), held.Text.Contains("VCALENDAR", StringComparison.Ordinal)));
        Assert.Equal(404, (await phone.With(null).GetAsync(link)).Code);
        Assert.False(Assert.Single((await host.FeedsOfAsync(phone)).Links).IsOpen);
    }

    [Fact]
    public async Task Link_does_not_show_another_calendar_of_the_same_name()
    {
        var phone = await host.NewPhoneAsync();
        await phone.SendAsync("MKCALENDAR", $"{phone.Home()}work/");
        using var browser = await host.SignInAsync(phone);
        var link = await browser.MakeLinkAsync(calendar: "work");

        await phone.SendAsync("DELETE", $"{phone.Home()}work/");
        Assert.Equal(201, (await phone.SendAsync("MKCALENDAR", $"{phone.Home()}work/")).Code);

        Assert.Equal(404, (await phone.With(null).GetAsync(link)).Code);
    }

    [Fact]
    public async Task Link_does_not_show_what_comes_back_from_a_former_calendar_of_the_same_name()
    {
        var phone = await host.NewPhoneAsync();
        var (subscriber, work) = (host.Client.Operator.Subscriber(phone.Subscriber), $"{phone.Home()}work/");
        await phone.SendAsync("MKCALENDAR", work);
        await phone.PutEventAsync($"{work}secret.ics", Samples.Event("secret"));
        var before = await subscriber.GetInfoAsync(ReadConsistency.Linearizable, CancellationToken.None);
        await phone.SendAsync("DELETE", work);
        await phone.SendAsync("MKCALENDAR", work);
        using var browser = await host.SignInAsync(phone);
        var link = await browser.MakeLinkAsync(calendar: "work");

        await subscriber.RestoreAsync(new RestoreRequest { Sequence = before.Sequence, OnlyMissing = true }, CancellationToken.None);

        Assert.Equal((200, 404), ((await phone.GetAsync($"{work}secret.ics")).Code, (await phone.With(null).GetAsync(link)).Code));
    }

    [Fact]
    public async Task Link_that_is_read_too_often_is_told_to_wait_and_the_page_shows_its_use()
    {
        var (phone, link) = await NewLinkAsync();
        using var browser = await host.SignInAsync(phone);
        Assert.Contains("never used", (await browser.GetAsync("/feeds")).Text, StringComparison.Ordinal);

        var answers = await Task.WhenAll(Enumerable.Range(0, 25).Select(_ => phone.With(null).GetAsync(link)));

        Assert.InRange(answers.Count(answer => answer.Code == 200), 10, 20);
        Assert.All(answers.Where(answer => answer.Code != 200), answer => Assert.Equal((429, "60"), (answer.Code, answer.Headers["Retry-After"])));
        Assert.Contains("· last used ", (await browser.GetAsync("/feeds")).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Form_that_is_sent_twice_makes_one_link_and_does_not_bring_an_ended_one_back()
    {
        var phone = await host.NewPhoneAsync();
        using var browser = await host.SignInAsync(phone);
        var form = await browser.GetAsync("/feeds");
        var link = FeedSteps.LinkIn((await browser.PressAsync(form, "Create link", ("for", "Kitchen"))).Text);

        Assert.Equal(link, FeedSteps.LinkIn((await browser.PressAsync(form, "Create link", ("for", "Kitchen"))).Text));
        await browser.PressAsync("Revoke link");
        await browser.PressAsync(form, "Create link", ("for", "Kitchen"));

        Assert.Empty((await host.FeedsOfAsync(phone)).Links);
    }

    [Fact]
    public async Task Link_of_a_device_that_was_signed_out_is_pointed_out_to_the_owner()
    {
        var phone = await host.NewPhoneAsync();
        using var finder = await host.SignInAsync(await host.NewDeviceAsync(phone, "tablet"));
        using var owner = await host.SignInAsync(phone);
        await finder.MakeLinkAsync(comment: "Harmless");
        Assert.DoesNotContain("Harmless", (await owner.GetAsync("/devices")).Text, StringComparison.Ordinal);

        await host.Client.Operator.Subscriber(phone.Subscriber).RevokeDeviceAsync(new DeviceId("tablet"), CancellationToken.None);

        Assert.Contains("“Harmless” was created with tablet", (await owner.GetAsync("/devices")).Text, StringComparison.Ordinal);
        Assert.Contains("That device is now signed out", (await owner.GetAsync("/feeds")).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Link_without_a_comment_to_an_address_book_or_beyond_the_limit_is_refused_in_words()
    {
        var phone = await host.NewPhoneAsync();
        using var browser = await host.SignInAsync(phone);

        Assert.Contains("Enter a name", (await browser.PressAsync("Create link", ("for", " "))).Notice, StringComparison.Ordinal);
        Assert.Contains(
            "no longer exists", (await browser.PressAsync("Create link", ("for", "Bo"), ("calendar", "contacts"))).Notice, StringComparison.Ordinal);
        for (var count = 0; count < CalendarLink.MaximumCount; count++)
            await browser.MakeLinkAsync();
        Assert.Contains("reached the limit", (await browser.PressAsync("Create link", ("for", "Bo"))).Notice, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Secret_is_in_no_log_of_any_level()
    {
        var (phone, link) = await NewLinkAsync();
        using var log = new WholeLog();
        await using (var gateway = await host.StartGatewayAsync(log))
            Assert.Equal((200, 405), ((await phone.At(gateway).GetAsync(link)).Code, (await phone.At(gateway).SendAsync("PUT", link)).Code));

        Assert.NotEmpty(log.Lines);
        Assert.DoesNotContain(log.Lines, line => line.Contains(link[6..38], StringComparison.Ordinal));
    }

    private static async Task PutAsync(Phone phone, string uid, string start, string more = "") =>
        Assert.Equal(201, (await phone.PutEventAsync($"{phone.Calendar}{uid}.ics", Samples.Event(uid, start, more))).Code);

    private async Task<(Phone Phone, string Link)> NewLinkAsync(string show = "all")
    {
        var phone = await host.NewPhoneAsync();
        using var browser = await host.SignInAsync(phone);
        return (phone, await browser.MakeLinkAsync(show));
    }

    private sealed class WholeLog : ILoggerProvider, ILogger
    {
        public ConcurrentQueue<string> Lines { get; } = new();

        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Lines.Enqueue($"{formatter(state, exception)} {exception}");

        public void Dispose()
        {
            // Nothing is held but lines.
        }
    }
}
