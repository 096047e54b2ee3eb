using System.Text.Json.Nodes;
using OrleansPim.Client;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.TestKit;
using OrleansPim.Tests.Gateway.Sharing;

namespace OrleansPim.Tests.Gateway.EndToEnd;

/// <summary>Goal: an app gets many items in few requests, complete and within bounds. Method: the queries of a whole gateway.</summary>
[Collection(nameof(GatewayTests))]
public sealed class JsonQueryTests(GatewayHost host)
{
    private const string Book = "kind=addressBook&collection=contacts";
    private const string January = "occurrences?collection=calendar&start=2026-01-01T00:00:00Z&end=2026-02-01T00:00:00Z";

    [Fact]
    public async Task A_delta_of_50_contacts_takes_one_request()
    {
        var phone = await host.NewPhoneAsync();
        (await phone.BatchAsync(JsonSteps.PutCard("old"), JsonSteps.PutCard("same"))).Ok();
        var token = Uri.EscapeDataString($"{(await phone.ReadJsonAsync($"changes?{Book}"))["next"]}");
        var names = Enumerable.Range(0, 50).Select(index => (Uid: $"c{index}", Name: index == 7 ? LongName(20_000) : $"Jürgen {index}")).ToList();
        var delete = new { op = "delete", kind = "addressBook", collection = "contacts", name = "old.vcf" };
        (await phone.BatchAsync([.. names.Select(one => JsonSteps.PutCard(one.Uid, one.Name)), delete])).Ok();

        var page = await phone.ReadJsonAsync($"changes?{Book}&bodies=true&since={token}");

        Assert.False((bool)page["hasMore"]!);
        Assert.Equal(
            names.Select(one => Samples.Card(one.Uid, one.Name)).Append(null).Order(StringComparer.Ordinal),
            page.All("changes").Select(change => (string?)change["item"]?["body"]).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Long_bodies_are_paged_by_bytes_and_none_is_lost()
    {
        var (phone, name) = (await host.NewPhoneAsync(), LongName(1_500_000));
        foreach (var uid in (string[])["a", "b", "c"])
            (await phone.PutCardAsync($"{uid}.vcf", Samples.Card(uid, name))).EnsureSuccess();

        var first = await phone.ReadJsonAsync($"changes?{Book}&bodies=true");
        var second = await phone.ReadJsonAsync($"changes?{Book}&bodies=true&since={Uri.EscapeDataString($"{first["next"]}")}");
        var found = await phone.ReadJsonAsync($"multiget?{Book}&name=c.vcf&name=none.vcf&name=b.vcf&name=a.vcf");

        Assert.Equal((2, true, 1, false), (first.All("changes").Count, (bool)first["hasMore"]!, second.All("changes").Count, (bool)second["hasMore"]!));
        Assert.All(first.All("changes").Concat(second.All("changes")), change =>
            Assert.True(Samples.Card($"{change["item"]!["uid"]}", name) == (string?)change["item"]!["body"]));
        Assert.Equal(["c.vcf false", "none.vcf true", "b.vcf false"], found.All("items").Select(item => $"{item["name"]} {item["missing"]}"));
        Assert.True((bool)found["hasMore"]!);
    }

    [Fact]
    public async Task A_delta_names_every_item_of_an_entry_whose_bodies_exceed_a_page()
    {
        var phone = await host.NewPhoneAsync();
        (await phone.BatchAsync([.. ((string[])["a", "b", "c"]).Select(uid => JsonSteps.PutCard(uid, LongName(1_500_000)))])).Ok();
        (await phone.SendAsync("PUT", phone.Photos + "long.jpg", new string('x', 9_000))).EnsureSuccess();

        var changes = (await phone.ReadJsonAsync($"changes?{Book}&bodies=true")).All("changes");
        var photo = (await phone.ReadJsonAsync("changes?kind=photos&bodies=true")).All("changes").Single();

        Assert.Equal([true, true, false], changes.Select(change => change["item"]!["body"] is not null));
        Assert.DoesNotContain(changes, change => (bool)change["deleted"]!);
        Assert.Equal((9_000, null), ((int)photo["item"]!["length"]!, (string?)photo["item"]!["bodyBase64"]));
    }

    [Fact]
    public async Task An_item_whose_body_is_lost_is_never_deleted_or_missing()
    {
        var phone = await host.NewPhoneAsync();
        await phone.PutEventAsync(phone.Calendar + "a.ics", Samples.Event("a", more: $"DESCRIPTION:{new string('x', 20_000)}\r\n"));
        var (regions, prefix) = (Enumerable.Range(0, host.Cluster.Stores.Count), $"content/{phone.Subscriber}/");
        List<string> KeysOf(int region) =>
            [.. host.Cluster.Stores[region].TakeSnapshot()!.Keys.Select(key => key.Value).Where(key => key.StartsWith(prefix, StringComparison.Ordinal))];
        await Eventually.HoldsAsync("all regions have the content", () => regions.All(region => KeysOf(region).Count > 0));
        foreach (var region in regions)
            KeysOf(region).ForEach(key => host.Cluster.Delete(region, key));

        var change = (await phone.ReadJsonAsync("changes?kind=calendar&collection=calendar&bodies=true&fields=true")).All("changes").Single();
        var found = (await phone.ReadJsonAsync("multiget?kind=calendar&collection=calendar&name=a.ics")).All("items").Single();

        Assert.Equal((false, false), ((bool)change["deleted"]!, (bool)found["missing"]!));
        Assert.All([change, found], one => Assert.Null(one["item"]!["body"]));
        Assert.Equal("a.ics", $"{(await phone.ReadJsonAsync(January)).All("incomplete").Single()}");
        Assert.Equal("a.ics", $"{(await phone.ReadJsonAsync("search?kind=calendar&collection=calendar&words=a")).All("unreadable").Single()}");
    }

    [Fact]
    public async Task Fields_spare_an_app_its_parser()
    {
        var phone = await host.NewPhoneAsync();
        await phone.PutCardAsync("a.vcf", Samples.Card("a", "Ann\\, Dr.\r\nTEL;TYPE=CELL:+49 171 1\r\nBDAY:--02-29\r\nADR;TYPE=HOME:;;Main St 1;Ulm;;89073;"));
        await phone.PutEventAsync(phone.Tasks + "t.ics", Samples.Task("t", "DUE;TZID=Europe/Berlin:20260701T120000\r\nSTATUS:COMPLETED\r\n"));

        var item = (await phone.ReadJsonAsync($"changes?{Book}&fields=true")).All("changes").Single()["item"]!;
        var task = (await phone.ReadJsonAsync("multiget?kind=calendar&collection=tasks&name=t.ics&fields=true"))["items"]![0]!["item"]!["fields"]!["event"]!;

        var contact = item["fields"]!["contact"]!;
        Assert.Null(item["body"]);
        Assert.Equal("Ann, Dr. mobile Ulm", $"{contact["name"]} {contact["phones"]![0]!["type"]} {contact["addresses"]![0]!["town"]}");
        Assert.Equal("""{"year":null,"month":2,"day":29}""", contact["birthday"]!.ToJsonString());
        Assert.Equal("true true 12:00:00 2026-07-01T10:00:00+00:00", $"{task["isTask"]} {task["isDone"]} {task["end"]!["time"]} {task["end"]!["utc"]}");
    }

    [Theory, InlineData(1), InlineData(4), InlineData(1_000)]
    public async Task Pages_of_occurrences_are_in_order_and_have_each_one_once(int limit)
    {
        var phone = await host.NewPhoneAsync();
        foreach (var uid in (string[])["b", "a"])
            await phone.PutEventAsync($"{phone.Calendar}{uid}.ics", Samples.Event(uid, more: "RRULE:FREQ=WEEKLY\r\nEXDATE:20260112T090000Z\r\n"));
        await phone.PutEventAsync(phone.Calendar + "day.ics", Samples.Event("day", "20260120"));
        await phone.PutEventAsync(phone.Calendar + "late.ics", Samples.Event("late", "20260201T000000Z"));

        var (seen, from) = (new List<string>(), (string?)string.Empty);
        while (from is not null)
        {
            var page = await phone.ReadJsonAsync($"{January}&timeZone=Asia/Tokyo&limit={limit}{(from.Length == 0 ? null : $"&from={from}")}");
            Assert.InRange(page.All("occurrences").Count, 1, limit);
            seen.AddRange(page.All("occurrences").Select(one => $"{one["name"]} {$"{one["start"]}"[8..13]}"));
            from = (string?)page["from"];
        }

        Assert.Equal(["a.ics 05T09", "b.ics 05T09", "a.ics 19T09", "b.ics 19T09", "day.ics 19T15", "a.ics 26T09", "b.ics 26T09"], seen);
    }

    [Fact]
    public async Task A_series_that_repeats_too_often_is_named_and_a_long_note_ends_the_page()
    {
        var phone = await host.NewPhoneAsync();
        await phone.PutEventAsync(phone.Calendar + "storm.ics", Samples.Event("storm", "20260128T000000Z", "RRULE:FREQ=SECONDLY\r\n"));
        var daily = $"RRULE:FREQ=DAILY\r\nDESCRIPTION:{new string('x', 1_500_000)}\r\n";
        await phone.PutEventAsync(phone.Calendar + "long.ics", Samples.Event("long", more: daily));

        var page = await phone.ReadJsonAsync(January);

        Assert.Equal(["storm.ics"], page.All("incomplete").Select(name => $"{name}"));
        Assert.Equal(2, page.All("occurrences").Count);
        Assert.NotNull(page["from"]);
    }

    [Fact]
    public async Task A_search_pages_through_its_matches()
    {
        var phone = await host.NewPhoneAsync();
        (await phone.BatchAsync(JsonSteps.PutCard("a", "Müller"), JsonSteps.PutCard("b", "Meier\r\nTEL:0171 2345678"), JsonSteps.PutCard("c", "Mueller"))).Ok();

        var first = await phone.ReadJsonAsync($"search?{Book}&words=m%C3%BCller&limit=1");
        var second = await phone.ReadJsonAsync($"search?{Book}&words=m%C3%BCller&after={first["after"]}");
        var number = await phone.ReadJsonAsync($"search?{Book}&words=%2B49%20171%202345678");

        JsonNode[] pages = [first, second, number];
        Assert.Equal(["Müller", "Mueller", "Meier"], pages.Select(page => $"{page.All("items").Single()["fields"]!["contact"]!["name"]}"));
        Assert.Null(second["after"]);
    }

    [Fact]
    public async Task No_query_shows_a_private_event_of_a_read_only_share()
    {
        var family = await Family.NewAsync(host, "read");
        await family.PutAsync("secret", "CLASS:PRIVATE\r\n");
        var share = $"collection=shared-{family.Id}";
        string[] reads =
        [
            $"changes?kind=calendar&{share}&bodies=true&fields=true", $"multiget?kind=calendar&{share}&name=a.ics&name=secret.ics&fields=true",
            $"search?kind=calendar&{share}&words=meeting", January.Replace("collection=calendar", share, StringComparison.Ordinal),
        ];

        foreach (var read in reads)
        {
            var text = (await family.Other.ReadJsonAsync(read)).ToJsonString();
            Assert.Contains("Meeting a", text, StringComparison.Ordinal);
            Assert.DoesNotContain("Meeting secret", text, StringComparison.Ordinal);
        }

        await family.EndAsync();
        foreach (var read in reads)
            Assert.Equal(404, (await family.Other.GetAsync(family.Other.Api(read))).Code);
    }

    [Theory]
    [InlineData("multiget?kind=calendar&collection=none&name=a.ics", 404), InlineData("search?kind=calendar&collection=none&words=a", 404)]
    [InlineData("occurrences?collection=none&start=2026-01-01T00:00:00Z&end=2026-02-01T00:00:00Z", 404)]
    [InlineData($"multiget?{Book}", 400), InlineData($"multiget?{Book}&name=a/b", 400), InlineData($"search?{Book}&words=...", 400)]
    [InlineData("search?kind=photos&words=a", 400), InlineData($"search?{Book}&words=a&words=b", 400)]
    [InlineData($"{January}&timeZone=Mars", 400), InlineData($"{January}&from=x", 400), InlineData($"{January}&limit=0", 400)]
    [InlineData("occurrences?collection=calendar&start=2026-01-01T00:00:00&end=2026-02-01T00:00:00Z", 400)]
    [InlineData("occurrences?collection=calendar&start=2026-03-01T00:00:00Z&end=2026-02-01T00:00:00Z", 400)]
    [InlineData("occurrences?collection=calendar&start=2026-01-01T00:00:00.000%2B01:00&end=2026-02-01T00:00:00.000Z", 200)]
    [InlineData("history/content?change=1-0&version=then", 400), InlineData("history/content?change=99-0&version=after", 404)]
    [InlineData("busy-time?address=a@example.org&start=2026-01-01T00:00:00Z&end=2026-02-01T00:00:00Z", 400)]
    public async Task Bad_input_gets_a_problem_and_a_missing_collection_is_never_empty(string path, int status)
    {
        var phone = await host.NewPhoneAsync();

        Assert.Equal(status, (await phone.GetAsync(phone.Api(path))).Code);
    }

    [Fact]
    public async Task An_expired_token_and_an_expired_position_get_the_same_rule()
    {
        var phone = await host.NewPhoneAsync();
        var (library, club) = (host.Client.Operator.Subscriber(phone.Subscriber), new CollectionId(CollectionKind.Calendar, "club"));
        var (create, device) = (new CreateCollection { Collection = club }, new DeviceId("phone"));
        await library.ChangeAsync(device, [create], Stop);
        var token = Uri.EscapeDataString($"{(await phone.ReadJsonAsync("changes?kind=calendar&collection=club"))["next"]}");
        var position = (await library.Queries.ReadChangesAsync(club, null, device, Stop)).Position;
        await library.ChangeAsync(device, [new DeleteCollection { Collection = club }], Stop);
        await library.ChangeAsync(device, [create], Stop);

        var gone = await phone.GetAsync(phone.Api($"changes?kind=calendar&collection=club&bodies=true&since={token}"));
        var expired = await Assert.ThrowsAsync<InvalidException>(() => library.Queries.ReadChangesAsync(club, position, device, Stop));

        Assert.Equal(("410 TokenExpired", InvalidReason.PositionExpired), (gone.Problem(), expired.Reason));
        Assert.All([gone.Text, expired.Message], text => Assert.Contains(SyncPositions.AfterExpiry, text, StringComparison.Ordinal));
    }

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private static string LongName(int length) => $"Long\r\nNOTE:{new string('x', length)}";
}
