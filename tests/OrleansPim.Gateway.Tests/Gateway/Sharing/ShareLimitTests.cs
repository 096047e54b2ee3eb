using System.Text.Json.Nodes;
using OrleansPim.Contracts.Content;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Items;
using OrleansPim.Contracts.Sharing;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Grains.Sharing;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Gateway.Sharing;

/// <summary>Goal: a share costs neither side more than a limit allows. Method: count entries, stored bytes and calls at a whole gateway.</summary>
[Collection(nameof(GatewayTests))]
public sealed class ShareLimitTests(GatewayHost host)
{
    private const string Alarm = "BEGIN:VALARM\r\nACTION:DISPLAY\r\nTRIGGER:-PT5M\r\nEND:VALARM\r\n";

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("""{"reminders":true}""", """{"reminders":false}""")]
    [InlineData("""{"state":"left"}""", """{"state":"accepted"}""")]
    public async Task Entries_in_the_owners_ledger_are_rate_limited_and_leaving_still_works(string one, string other)
    {
        var family = await Family.NewAsync(host, "read");
        var (before, answers) = (await family.SequenceAsync(), new List<Answer>());

        for (var round = 0; round < 30; round++)
            answers.AddRange(await family.AnswerAsync(one), await family.AnswerAsync(other));

        Assert.Equal(ShareRateLimit.Entries.Burst - 1, await family.SequenceAsync() - before);
        Assert.Equal((429, true), (answers[^1].Code, answers[^1].Text.Contains("40 share changes", StringComparison.Ordinal)));
        Assert.Equal((200, false), ((await family.AnswerAsync("""{"state":"left"}""")).Code, await family.IsListedAsync()));
    }

    [Fact]
    public async Task Unchanged_offer_writes_nothing_and_changed_ones_are_rate_limited_silently()
    {
        var family = await Family.NewAsync(host, "read");
        var before = (await InfoAsync(family.Other)).Sequence;

        await family.GiveAsync("read");
        Assert.Equal(before, (await InfoAsync(family.Other)).Sequence);
        for (var round = 0; round < 25; round++)
            Assert.Equal((200, 200), ((await family.GiveAsync("read-write")).Code, (await family.GiveAsync("read")).Code));

        Assert.Equal(ShareRateLimit.Entries.Burst - 1, (await InfoAsync(family.Other)).Sequence - before);
        Assert.Equal("read", (await Family.SharesAsync(family.Other, "received"))[0].GetProperty("access").GetString());
    }

    [Fact]
    public void Rate_limit_refills_with_time_and_counts_each_sender_apart()
    {
        var clock = new TestClock();
        var (limit, ann, rate) = (new ShareRateLimit(clock), SubscriberId.Parse("ann"), ShareRateLimit.Entries);
        Assert.True(limit.TryTake(ann, rate, rate.Burst));

        Assert.All(Enumerable.Range(0, 1_000), number => Assert.True(limit.TryTake(SubscriberId.Parse($"p{number}"), rate, 1)));
        Assert.False(limit.TryTake(ann, rate, 1));
        clock.Advance(TimeSpan.FromMinutes(6));
        Assert.Equal((true, false), (limit.TryTake(ann, rate, 1), limit.TryTake(ann, rate, 1)));
    }

    [Theory]
    [InlineData(false, "a", 403)]
    [InlineData(true, "b", 507)]
    public async Task Refused_put_uploads_nothing_to_the_owner(bool isFull, string uid, int status)
    {
        var family = await Family.NewAsync(host);
        if (isFull)
            await family.FillQuotaAsync();
        var body = Samples.Event(uid, more: Note(200_000));

        Assert.Equal(status, (await family.Other.PutEventAsync(family.Link + "b.ics", body)).Code);

        var chunk = new ChunkId(Convert.ToHexStringLower(System.Security.Cryptography.SHA256.HashData(System.Text.Encoding.UTF8.GetBytes(body))));
        Assert.Null(await family.Ledger.ReadChunkAsync(chunk, Stop));
    }

    [Fact]
    public async Task Uploads_count_for_the_sender_until_they_are_committed()
    {
        var family = await Family.NewAsync(host);
        var info = await InfoAsync(family.Other);
        var link = info.Shares!.Links[0];
        var source = host.Client.Operator.Shares(info.Id).Open(info, link.Address);
        await family.Ledger.ReadSharedAsync(new SharedRead { Pass = link.PassOf(info.Id), UploadLength = (int)ShareRateLimit.Uploads.Burst - 1_000_000 }, Stop);

        foreach (var uid in (string[])["b", "c"])
            Assert.Equal(201, (await family.Other.PutEventAsync($"{family.Link}{uid}.ics", Samples.Event(uid, more: Note(700_000)))).Code);
        await source.WriteChunkAsync(new byte[700_000], Stop);

        Assert.Equal(InvalidReason.RateLimited, (await Assert.ThrowsAsync<InvalidException>(() => source.WriteChunkAsync(new byte[700_000], Stop))).Reason);
        Assert.Equal(429, (await family.Other.PutEventAsync(family.Link + "d.ics", Samples.Event("d", more: Note(700_000)))).Code);
    }

    [Fact]
    public async Task Readers_pages_end_at_the_page_limit_and_together_are_everything()
    {
        var family = await Family.NewAsync(host, "read");
        foreach (var uid in "bcdef")
            await family.PutAsync($"{uid}", Note(1_200_000) + (uid == 'c' ? "CLASS:PRIVATE\r\n" : Alarm));
        var address = $"{Family.Api(family.Other)}/items?kind=calendar&collection=shared-{family.Id}&bodies=true";

        var first = JsonNode.Parse((await family.Other.GetAsync(address)).Text)!;
        var second = JsonNode.Parse((await family.Other.GetAsync($"{address}&after={first["after"]}")).Text)!;
        var multiget = await family.Other.ReportAsync(
            family.Link, "<calendar-multiget xmlns='urn:ietf:params:xml:ns:caldav' xmlns:d='DAV:'><d:prop><calendar-data/></d:prop>"
            + $"{string.Concat("abcdef".Select(uid => $"<d:href>{family.Link}{uid}.ics</d:href>"))}</calendar-multiget>");

        Assert.InRange(first["items"]!.AsArray().Sum(item => ((string)item!["body"]!).Length), 1, ListRequest.MaximumPageBytes);
        Assert.Equal(("a.ics b.ics d.ics e.ics", "f.ics"), (Names(first), Names(second)));
        Assert.Equal((6, 404, 5), (multiget.Hrefs.Count, multiget.StatusOf(family.Link + "c.ics"), multiget.Text.Split("BEGIN:VEVENT").Length - 1));
        Assert.DoesNotContain("VALARM", multiget.Text, StringComparison.Ordinal);

        static string Names(JsonNode page) => string.Join(' ', page["items"]!.AsArray().Select(item => (string)item!["name"]!));
    }

    [Fact]
    public async Task Readers_listing_fetches_a_long_event_once_for_each_version()
    {
        var family = await Family.NewAsync(host, "read");
        await family.PutAsync("b", Note(20_000));
        await family.PutAsync("c", Note(20_000) + Alarm);

        var (first, second) = (await ListAsync(), await ListAsync());

        Assert.Equal((first.Text, first.Calls - 2), second);
        Assert.Equal(Samples.Event("b", more: Note(20_000)), (await family.Other.GetAsync(family.Link + "b.ics")).Text);
        Assert.Equal(Samples.Event("c", more: Note(20_000)), (await family.Other.GetAsync(family.Link + "c.ics")).Text);
        await family.PutAsync("b", Note(20_000) + "CLASS:PRIVATE\r\n");
        Assert.Equal("a.ics c.ics", await Family.NamesAsync(family.Other, family.Link));

        async Task<(string Text, int Calls)> ListAsync()
        {
            var before = host.CallsOn(family.Owner.Subscriber);
            return ((await family.Other.PropfindAsync(family.Link, 1, "<getetag/>")).Text, host.CallsOn(family.Owner.Subscriber) - before);
        }
    }

    private static string Note(int length) => $"DESCRIPTION:{new string('x', length)}\r\n";

    private Task<SubscriberInfo> InfoAsync(Phone phone) => host.Client.Operator.Subscriber(phone.Subscriber).GetInfoAsync(ReadConsistency.Linearizable, Stop);
}
