using System.Text.Json.Nodes;
using System.Xml.Linq;
using OrleansPim.Tests.Gateway.Sharing;

namespace OrleansPim.Tests.Gateway.EndToEnd;

/// <summary>Batches that change collections and move items, and the typed refusals of all batches.</summary>
[Collection(nameof(GatewayTests))]
public sealed class JsonCollectionTests(GatewayHost host)
{
    private const string Lock = "<lockinfo xmlns='DAV:'><lockscope><exclusive/></lockscope><locktype><write/></locktype></lockinfo>";

    [Fact]
    public async Task A_calendar_is_created_renamed_and_deleted_as_phones_see_it_and_each_retry_has_one_effect()
    {
        var phone = await host.NewPhoneAsync();
        var address = $"/dav/calendars/{phone.Segment}/club/";
        var calendar = new { op = "createCollection", kind = "calendar", collection = "sport", displayName = "Sport", color = "#FF0000" };

        await phone.CommitTwiceAsync(calendar, new { op = "put", kind = "calendar", collection = "sport", name = "a.ics", body = Samples.Event("a") });
        await phone.CommitTwiceAsync(new { op = "updateCollection", kind = "calendar", collection = "sport", displayName = "<Tom & Jo>" });
        await phone.CommitTwiceAsync(new { op = "moveCollection", kind = "calendar", collection = "sport", toCollection = "club" });

        var shown = await phone.PropfindAsync(address, 1, "<displayname/><calendar-color xmlns='http://apple.com/ns/ical/'/>");
        Assert.Equal([address, address + "a.ics"], shown.Hrefs);
        Assert.Equal("<Tom & Jo>", shown.Property(address, XName.Get("displayname", "DAV:"))!.Value);
        Assert.Equal("#FF0000", shown.Property(address, XName.Get("calendar-color", "http://apple.com/ns/ical/"))!.Value);
        await phone.CommitTwiceAsync(new { op = "updateCollection", kind = "calendar", collection = "club", color = "" });
        var listed = (await phone.GetAsync(phone.Api("collections"))).Ok().AsArray().Single(one => (string?)one!["name"] == "club")!;
        Assert.Equal(("<Tom & Jo>", null), ((string?)listed["displayName"], (string?)listed["color"]));

        var careful = await phone.BatchAsync(new { op = "deleteCollection", kind = "calendar", collection = "club", mustBeEmpty = true });
        Assert.Equal("409 CollectionNotEmpty 0", careful.Problem());
        await phone.CommitTwiceAsync(new { op = "deleteCollection", kind = "calendar", collection = "club" });
        Assert.Equal(404, (await phone.PropfindAsync(address, 0, "<displayname/>")).Code);
    }

    [Fact]
    public async Task A_move_replaces_an_item_only_on_request()
    {
        var phone = await host.NewPhoneAsync();
        await phone.SendAsync("PUT", phone.Photos + "a.jpg", "a");
        await phone.SendAsync("PUT", phone.Photos + "b.jpg", "b");
        var move = new { op = "move", kind = "photos", collection = "", name = "a.jpg", toName = "b.jpg", overwrite = false };

        Assert.Equal("412 PreconditionFailed 0", (await phone.BatchAsync(move)).Problem());
        await phone.CommitTwiceAsync(move with { overwrite = true });

        Assert.Equal((404, "a"), ((await phone.GetAsync(phone.Photos + "a.jpg")).Code, (await phone.GetAsync(phone.Photos + "b.jpg")).Text));
    }

    [Fact]
    public async Task An_ETag_is_accepted_with_and_without_its_quotes()
    {
        var phone = await host.NewPhoneAsync();
        var content = phone.Api("content?kind=addressBook&collection=contacts&name=a.vcf");
        await phone.PutCardAsync("a.vcf", Samples.Card("a"));
        var header = (await phone.GetAsync(content)).ETag!;
        var put = new { op = "put", kind = "addressBook", collection = "contacts", name = "a.vcf", body = Samples.Card("a", "B"), ifMatch = header };

        var bare = (string)(await phone.BatchAsync(put)).Ok()["outcomes"]![0]!["eTag"]!;

        Assert.Equal("412 PreconditionFailed 0", (await phone.BatchAsync(put)).Problem());
        Assert.Equal(304, (await phone.GetAsync(content, ("If-None-Match", bare))).Code);
        Assert.Equal(206, (await phone.GetAsync(content, ("If-Range", bare), ("Range", "bytes=0-1"))).Code);
        (await phone.BatchAsync(put with { ifMatch = bare })).Ok();
    }

    [Fact]
    public async Task Every_refused_change_has_an_index_and_a_documented_reason_and_its_batch_stores_nothing()
    {
        const string Book = "'kind':'addressBook','collection':'contacts'";
        (string Expected, string Change)[] cases =
        [
            ("400 InvalidRequest", "null"),
            ("400 InvalidRequest", $"{{'op':'delete',{Book},'name':'a.vcf','if_match':'x'}}"),
            ("400 InvalidRequest", $"{{{Book}}}"),
            ("400 InvalidRequest", $"{{'op':'delete',{Book}}}"),
            ("400 InvalidRequest", $"{{'op':'delete',{Book},'name':'a.vcf','ifMatch':'no tag'}}"),
            ("400 InvalidRequest", $"{{'op':'delete',{Book},'name':'a.vcf','ifMatch':''}}"),
            ("400 InvalidRequest", $"{{'op':'deleteCollection',{Book},'name':'a.vcf'}}"),
            ("400 InvalidRequest", $"{{'op':'move',{Book},'name':'a.vcf'}}"),
            ("400 InvalidRequest", $"{{'op':'moveCollection',{Book}}}"),
            ("400 InvalidRequest", $"{{'op':'updateCollection',{Book}}}"),
            ("400 InvalidRequest", $"{{'op':'updateCollection',{Book},'color':'red'}}"),
            ("400 InvalidRequest", $"{{'op':'updateCollection',{Book},'displayName':'a\\u0000'}}"),
            ("400 InvalidRequest", "{'op':'createCollection','kind':'calendar','collection':'x','components':['VCARD']}"),
            ("403 NotAllowed", "{'op':'put','kind':'photos','collection':'','name':'\\uFFFF','body':'x'}"),
            ("403 NotAllowed", "{'op':'createCollection','kind':'photos','collection':'\\uFFFF'}"),
            ("403 DefaultCollection", $"{{'op':'deleteCollection',{Book}}}"),
            ("403 UidConflict", $"{{'op':'put',{Book},'name':'b.vcf','body':{JsonValue.Create(Samples.Card("a")).ToJsonString()}}}"),
            ("404 ItemMissing", $"{{'op':'move',{Book},'name':'none.vcf','toName':'b.vcf'}}"),
            ("409 CollectionExists", $"{{'op':'createCollection',{Book}}}"),
            ("409 CollectionMissing", "{'op':'createCollection','kind':'photos','collection':'no/parent'}"),
            ("413 TooLarge", $"{{'op':'put',{Book},'name':'b.vcf','body':'{new string('x', GatewayHost.MaximumItemLength + 1)}'}}"),
            ("422 InvalidContent", $"{{'op':'put',{Book},'name':'b.vcf','body':'no card'}}"),
            ("507 QuotaExceeded", $"{{'op':'put','kind':'photos','collection':'','name':'b.jpg','body':'{new string('x', 13_000_000)}'}}"),
        ];
        var phone = await host.NewPhoneAsync();
        var schemas = (await phone.GetAsync("/api/v1/openapi.json")).Ok()["components"]!["schemas"]!;
        var reasons = schemas["ProblemDetails"]!["properties"]!["reason"]!["enum"]!.AsArray().Select(reason => (string)reason!).ToList();

        foreach (var (expected, change) in cases)
        {
            var answer = await phone.BatchAsync(JsonSteps.PutCard("a"), JsonNode.Parse(change.Replace('\'', '"'))!);
            Assert.True(answer.Problem() == $"{expected} 1", $"{change[..Math.Min(change.Length, 120)]}: {answer.Text}");
            Assert.Contains(expected[4..], reasons);
        }

        Assert.Equal(404, (await phone.GetAsync(phone.Contacts + "a.vcf")).Code);
        var id = Guid.NewGuid();
        (await phone.BatchAsync(id, JsonSteps.PutCard("a"))).Ok();
        Assert.Equal("400 RequestIdReused", (await phone.BatchAsync(id, JsonSteps.PutCard("b"))).Problem());
    }

    [Fact]
    public async Task A_locked_item_is_not_moved_replaced_or_removed_with_its_folder()
    {
        var phone = await host.NewPhoneAsync();
        await phone.SendAsync("MKCOL", phone.Photos + "trip/");
        await phone.SendAsync("PUT", phone.Photos + "b.jpg", "b");
        var created = (await phone.BatchAsync(new { op = "put", kind = "photos", collection = "trip", name = "a.jpg", body = "a" })).Ok()["sequence"]!;
        Assert.Equal(200, (await phone.SendAsync("LOCK", phone.Photos + "trip/a.jpg", Lock)).Code);
        object[] changes =
        [
            new { op = "move", kind = "photos", collection = "trip", name = "a.jpg", toCollection = "" },
            new { op = "move", kind = "photos", collection = "", name = "b.jpg", toCollection = "trip", toName = "a.jpg", overwrite = true },
            new { op = "moveCollection", kind = "photos", collection = "trip", toCollection = "tour" },
            new { op = "deleteCollection", kind = "photos", collection = "trip" },
        ];

        foreach (var change in changes)
            Assert.Equal("423 Locked 1", (await phone.BatchAsync(JsonSteps.PutCard("a"), change)).Problem());
        var upload = await phone.SendAsync("PUT", phone.Api($"content?kind=photos&collection=trip&name=a.jpg&requestId={Guid.NewGuid()}"), "c");
        var undo = await phone.PostJsonAsync("undo", new { requestId = Guid.NewGuid(), spans = new[] { new { first = created, last = created } } });

        Assert.Equal(("423 Locked", "423 Locked"), (upload.Problem(), undo.Problem()));
        Assert.Equal("a", (await phone.GetAsync(phone.Photos + "trip/a.jpg")).Text);
    }

    [Fact]
    public async Task An_item_moves_into_a_writable_share_once_but_never_out_of_it()
    {
        var family = await Family.NewAsync(host);
        var (phone, share) = (family.Other, $"shared-{family.Id}");
        await phone.PutEventAsync(phone.Calendar + "b.ics", Samples.Event("b"));
        var into = new { op = "move", kind = "calendar", collection = "calendar", name = "b.ics", toCollection = share };

        Assert.Equal("400 InvalidRequest 1", (await phone.BatchAsync(JsonSteps.PutCard("a"), into)).Problem());
        await phone.CommitTwiceAsync(into);
        var upload = await phone.SendAsync("PUT", phone.Api($"content?kind=calendar&collection={share}&name=c.ics&requestId={Guid.NewGuid()}"), LongEvent());

        upload.Ok();
        Assert.Equal("404 ItemMissing 0", (await phone.BatchAsync(into)).Problem());
        Assert.Equal("403 NotAllowed 0", (await phone.BatchAsync(into with { collection = share, toCollection = "calendar" })).Problem());
        Assert.Equal(("a.ics b.ics c.ics", ""), (await Family.NamesAsync(family.Owner, family.Own), await Family.NamesAsync(phone, phone.Calendar)));
    }

    [Fact]
    public async Task A_reader_can_name_and_leave_a_share_but_changes_nothing_for_its_owner()
    {
        var family = await Family.NewAsync(host, "read");
        var (phone, share) = (family.Other, $"shared-{family.Id}");
        await phone.PutEventAsync(phone.Calendar + "b.ics", Samples.Event("b"));
        var before = await family.SequenceAsync();

        var move = await phone.BatchAsync(new { op = "move", kind = "calendar", collection = "calendar", name = "b.ics", toCollection = share });
        var rename = await phone.BatchAsync(new { op = "moveCollection", kind = "calendar", collection = share, toCollection = "mine" });
        var upload = await phone.SendAsync("PUT", phone.Api($"content?kind=calendar&collection={share}&name=c.ics&requestId={Guid.NewGuid()}"), LongEvent());
        await phone.CommitTwiceAsync(new { op = "updateCollection", kind = "calendar", collection = share, displayName = "Theirs" });

        Assert.Equal(("403 NotAllowed 0", "403 NotAllowed 0", "403 NotAllowed"), (move.Problem(), rename.Problem(), upload.Problem()));
        Assert.Contains("Theirs", (await phone.PropfindAsync(family.Link, 0, "<displayname/>")).Text, StringComparison.Ordinal);
        Assert.Equal((before, "b.ics"), (await family.SequenceAsync(), await Family.NamesAsync(phone, phone.Calendar)));
        var (id, leave) = (Guid.NewGuid(), new { op = "deleteCollection", kind = "calendar", collection = share });
        (await phone.BatchAsync(id, leave)).Ok();
        Assert.Equal("409 CollectionMissing 0", (await phone.BatchAsync(id, leave)).Problem());
        Assert.Equal((false, "a.ics"), (await family.IsListedAsync(), await Family.NamesAsync(family.Owner, family.Own)));
    }

    private static string LongEvent() => Samples.Event("c", more: $"DESCRIPTION:{new string('x', 20_000)}\r\n");
}
