using System.Text.Json.Nodes;
using OrleansPim.TestKit.Phones;

namespace OrleansPim.Tests.Gateway.EndToEnd;

/// <summary>History and undo in the JSON API.</summary>
[Collection(nameof(GatewayTests))]
public sealed class JsonHistoryTests(GatewayHost host)
{
    [Fact]
    public async Task Pages_of_the_history_list_each_event_once_newest_first()
    {
        var phone = await host.NewPhoneAsync();
        var tablet = await host.NewDeviceAsync(phone, "tablet");
        await phone.BatchAsync(JsonSteps.PutCard("a"));
        await tablet.BatchAsync(JsonSteps.PutCard("b", "Bob Builder"));
        await phone.BatchAsync(Delete("a"));

        var events = new List<string>();
        for (var query = string.Empty; query is not null;)
        {
            var page = (await phone.GetAsync(phone.Api($"history?limit=1{query}"))).Ok();
            Assert.InRange(page["events"]!.AsArray().Count, 0, 1);
            events.AddRange(Describe(page));
            query = page["before"] is { } before ? $"&before={before}" : null;
        }

        Assert.Equal(["phone removed a.vcf", "tablet added b.vcf", "phone added a.vcf"], events);
        Assert.Equal(["phone removed a.vcf"], Describe((await phone.GetAsync(phone.Api("history?onlyRemovals=true"))).Ok()));
        Assert.Equal(["tablet added b.vcf"], Describe((await phone.GetAsync(phone.Api("history?text=builder"))).Ok()));

        static IEnumerable<string> Describe(JsonNode page) =>
            from past in page["events"]!.AsArray()
            from change in past!["samples"]!.AsArray()
            where (string?)change!["itemKind"] == "contact"
            select $"{past["span"]!["device"]} {change["change"]} {(change["after"] ?? change["before"])!["name"]}";
    }

    [Fact]
    public async Task Pages_of_a_span_list_each_change_once()
    {
        var phone = await host.NewPhoneAsync();
        var entries = new List<long>();
        foreach (var numbers in Enumerable.Range(0, 210).Chunk(70))
            entries.Add((long)(await phone.BatchAsync([.. numbers.Select(number => JsonSteps.PutCard($"c{number}"))])).Ok()["sequence"]!);
        var address = phone.Api($"history/changes?first={entries[0]}&last={entries[^1]}");

        var first = (await phone.GetAsync(address)).Ok();
        var second = (await phone.GetAsync($"{address}&from={first["from"]}")).Ok();

        Assert.Null(second["from"]);
        var changes = first["changes"]!.AsArray().Concat(second["changes"]!.AsArray());
        Assert.Equal(
            Enumerable.Range(0, 210).Select(number => Samples.Card($"c{number}")).Order(StringComparer.Ordinal),
            changes.Select(change => (string)change!["after"]!["body"]!).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task An_undo_keeps_later_edits_takes_effect_once_and_can_be_undone()
    {
        var phone = await host.NewPhoneAsync();
        await phone.BatchAsync(JsonSteps.PutCard("a"), JsonSteps.PutCard("b"));
        var entry = (long)(await phone.BatchAsync(Delete("a"), JsonSteps.PutCard("b", "Wrong"))).Ok()["sequence"]!;
        await phone.BatchAsync(JsonSteps.PutCard("b", "Later"));
        var undo = new { requestId = Guid.NewGuid(), spans = new[] { new { first = entry, last = entry } }, preview = false, overwrite = false };

        var preview = (await phone.PostJsonAsync("undo", undo with { preview = true })).Ok();
        Assert.Equal(404, (await phone.GetAsync(phone.Contacts + "a.vcf")).Code);
        var done = await phone.PostJsonAsync("undo", undo);

        Assert.Equal((1, preview["counts"]!.ToJsonString()), ((int)done.Ok()["kept"]!, done.Ok()["counts"]!.ToJsonString()));
        Assert.Equal((Samples.Card("a"), Samples.Card("b", "Later")), (await ReadAsync("a"), await ReadAsync("b")));
        (await phone.PostJsonAsync("undo", new { requestId = Guid.NewGuid(), spans = new[] { done.Ok()["span"] } })).Ok();
        Assert.Equal(done.Text, (await phone.PostJsonAsync("undo", undo)).Text);
        Assert.Equal(404, (await phone.GetAsync(phone.Contacts + "a.vcf")).Code);
        (await phone.PostJsonAsync("undo", undo with { overwrite = true })).Ok();
        Assert.Equal(Samples.Card("b"), await ReadAsync("b"));

        async Task<string> ReadAsync(string uid) => (await phone.GetAsync($"{phone.Contacts}{uid}.vcf")).Text;
    }

    [Fact]
    public async Task Malformed_and_unknown_positions_are_errors_and_never_an_empty_result()
    {
        var phone = await host.NewPhoneAsync();
        await phone.BatchAsync(JsonSteps.PutCard("a"));
        string[] reads =
        [
            "history?before=x", "history?limit=101", "history?onlyRemovals=1", $"history?text={new string('x', 101)}", "history/changes?first=2",
            "history/changes?first=2&last=1", "history/changes?first=2&last=2&from=2", "history/changes?first=2&last=2&device=No!",
        ];
        string[] undos = ["[]", "[null]", """[{"first":0,"last":2}]""", """[{"first":2,"last":2}],"only":[]""", """[{"first":2,"last":2}],"only":[null]"""];

        foreach (var read in reads)
            Assert.Equal($"{read}: 400 InvalidRequest", $"{read}: {(await phone.GetAsync(phone.Api(read))).Problem()}");
        foreach (var spans in undos)
            Assert.Equal($"{spans}: 400 InvalidRequest", $"{spans}: {(await UndoAsync(spans)).Problem()}");
        Assert.Equal("404 NotFound", (await phone.GetAsync(phone.Api("history/changes?first=99&last=99"))).Problem());
        Assert.Equal("404 NotFound", (await UndoAsync("""[{"first":2,"last":99}]""")).Problem());
        Assert.Equal(200, (await phone.GetAsync(phone.Contacts + "a.vcf")).Code);

        Task<Answer> UndoAsync(string spans) => phone.PostJsonAsync("undo", JsonNode.Parse($$"""{"requestId":"{{Guid.NewGuid()}}","spans":{{spans}}}""")!);
    }

    private static object Delete(string uid) => new { op = "delete", kind = "addressBook", collection = "contacts", name = $"{uid}.vcf" };
}
