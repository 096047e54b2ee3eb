using System.IO.Compression;
using OrleansPim.Client;
using OrleansPim.Client.Checks;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.History;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Items;
using OrleansPim.Contracts.Sharing;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.Feeds;
using OrleansPim.Tests.Gateway.Sharing;

namespace OrleansPim.Tests.Gateway.EndToEnd;

/// <summary>Goal: an app can do with an account what the portal can, with the same rights. Method: the JSON API and the library of a whole gateway.</summary>
[Collection(nameof(GatewayTests))]
public sealed class JsonAccountTests(GatewayHost host)
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_change_of_the_profile_keeps_the_other_fields_and_cannot_change_the_address()
    {
        var phone = await host.NewPhoneAsync();
        (await phone.SendJsonAsync("PATCH", "profile", new { name = "Ann", language = "de" })).Ok();

        var profile = (await phone.SendJsonAsync("PATCH", "profile", new { language = "", timeZone = "Europe/Berlin" })).Ok();

        Assert.Equal("Ann||Europe/Berlin", $"{profile["name"]}|{profile["language"]}|{profile["timeZone"]}");
        foreach (var bad in (object[])[new { email = "a@example.org" }, new { timeZone = "Mars/Olympus" }, new { name = "a\nb" }])
            Assert.Equal(400, (await phone.SendJsonAsync("PATCH", "profile", bad)).Code);
        Assert.Equal(profile.ToJsonString(), (await phone.ReadJsonAsync("profile")).ToJsonString());
    }

    [Fact]
    public async Task An_added_device_uses_the_data_and_does_not_own_the_account()
    {
        var owner = await host.NewPhoneAsync();
        var added = (await owner.PostJsonAsync("devices", new { name = "Ann's tablet" })).Ok();
        var (tablet, address) = (owner.With($"{added["password"]}"), owner.Api($"devices/{added["label"]}"));

        (await tablet.BatchAsync(JsonSteps.PutCard("a"))).Ok();
        var third = (await tablet.PostJsonAsync("devices", new { name = "Watch" })).Ok();
        Assert.Equal([true, false, false], (await tablet.ReadJsonAsync("devices")).All("devices").Select(one => (bool)one["ownsAccount"]!).OrderDescending());
        foreach (var forbidden in (string[])[owner.Api("account"), owner.Api("devices/phone"), address])
            Assert.Equal(403, (await tablet.SendAsync("DELETE", forbidden)).Code);
        (await tablet.SendAsync("DELETE", owner.Api($"devices/{third["label"]}"))).Ok();

        (await owner.SendAsync("DELETE", address)).Ok();
        Assert.Equal("Ann's tablet", $"{(await owner.SendAsync("DELETE", address)).Ok()["signedOut"]![0]!["name"]}");
        Assert.Equal(401, (await tablet.PostJsonAsync("devices", new { name = "Another" })).Code);
        (await owner.SendAsync("POST", address + "/reinstate")).Ok();
        (await tablet.BatchAsync(JsonSteps.PutCard("b"))).Ok();
        Assert.Equal(404, (await owner.SendAsync("DELETE", owner.Api("devices/none"))).Code);
        Assert.Equal(400, (await owner.PostJsonAsync("devices", new { name = " " })).Code);
    }

    [Fact]
    public async Task A_secret_URL_is_created_once_and_works_until_it_is_revoked()
    {
        var phone = await host.NewPhoneAsync();
        await phone.PutEventAsync(phone.Calendar + "a.ics", Samples.Event("a", "20990105T090000Z"));
        var request = new { requestId = Guid.NewGuid(), collection = "calendar", comment = "Kitchen", showsDetails = true };

        var link = (await phone.PostJsonAsync("feeds/links", request)).Ok();

        Assert.Equal(link.ToJsonString(), (await phone.PostJsonAsync("feeds/links", request)).Ok().ToJsonString());
        Assert.Contains("Meeting a", (await phone.With(null).GetAsync($"{link["path"]}")).Text, StringComparison.Ordinal);
        Assert.Equal("Kitchen", $"{(await phone.ReadJsonAsync("feeds")).All("links").Single()["comment"]}");
        Assert.Equal(404, (await phone.PostJsonAsync("feeds/links", request with { collection = "none" })).Code);
        Assert.Empty((await phone.SendAsync("DELETE", phone.Api($"feeds/links/{link["id"]}"))).Ok().All("links"));
        Assert.Equal(404, (await phone.With(null).GetAsync($"{link["path"]}")).Code);
    }

    [Fact]
    public async Task An_external_calendar_and_the_birthdays_are_added_read_and_removed()
    {
        await using var site = await CalendarSite.StartAsync();
        var (phone, request) = (await host.NewPhoneAsync(), new { requestId = Guid.NewGuid(), url = site.Address.AbsoluteUri });
        await phone.PutCardAsync("a.vcf", Samples.Card("a", "Bea\r\nBDAY:1990-05-17"));

        var feed = (await phone.PostJsonAsync("feeds/calendars", request)).Ok();
        (await phone.SendJsonAsync("PATCH", "feeds/calendars/feed-birthdays", new { isOn = true, settings = new { reminderDays = 1 } })).Ok();

        Assert.Equal($"{feed["collection"]}", $"{(await phone.PostJsonAsync("feeds/calendars", request)).Ok()["collection"]}");
        Assert.Equal(409, (await phone.PostJsonAsync("feeds/calendars", request with { requestId = Guid.NewGuid() })).Code);
        Assert.Equal(400, (await phone.PostJsonAsync("feeds/calendars", request with { url = "file:///calendar.ics" })).Code);
        Assert.DoesNotContain(site.Path, (await phone.ReadJsonAsync("feeds")).ToJsonString(), StringComparison.Ordinal);
        var changes = (await phone.ReadJsonAsync($"changes?kind=calendar&collection={feed["collection"]}&bodies=true&fields=true")).All("changes");
        Assert.Equal(["Exams", "Sports day"], changes.Select(one => $"{one["item"]!["fields"]!["event"]!["title"]}").Order(StringComparer.Ordinal));
        var year = await phone.ReadJsonAsync("occurrences?collection=feed-birthdays&start=2030-01-01T00:00:00Z&end=2031-01-01T00:00:00Z");
        Assert.Equal("2030-05-17", $"{year.All("occurrences").Single()["event"]!["start"]!["date"]}");
        Assert.Single((await phone.SendAsync("DELETE", phone.Api($"feeds/calendars/{feed["collection"]}"))).Ok().All("calendars"));
    }

    [Fact]
    public async Task A_past_version_of_any_size_can_be_read()
    {
        var (phone, first) = (await host.NewPhoneAsync(), Samples.Card("a", $"Long\r\nNOTE:{new string('x', 1_200_000)}"));
        await phone.PutCardAsync("a.vcf", first);
        var entry = (long)(await phone.BatchAsync(JsonSteps.PutCard("a"))).Ok()["sequence"]!;

        var before = await phone.GetAsync(phone.Api($"history/content?change={entry}-0&version=before"));
        await using var after = await host.Client.Operator.Subscriber(phone.Subscriber)
            .History.OpenVersionAsync(new ChangeId(entry, 0), ItemVersion.After, Stop);

        Assert.True(first == before.Text);
        Assert.Equal(Samples.Card("a"), await new StreamReader(after!).ReadToEndAsync(Stop));
        Assert.Equal(404, (await phone.GetAsync(phone.Api($"history/content?change={entry}-1&version=before"))).Code);
    }

    [Fact]
    public async Task A_recipient_reads_and_undoes_only_their_own_changes_in_a_share()
    {
        var family = await Family.NewAsync(host);
        var (other, owners) = (family.Other, await family.SequenceAsync());
        await family.PutAsync("long", $"DESCRIPTION:{new string('x', 20_000)}\r\n");
        (await other.SendAsync("DELETE", family.Link + "long.ics")).EnsureSuccess();

        var span = (await other.ReadJsonAsync($"history?share={family.Id}")).All("events").Single()["span"]!;
        var change = (await other.ReadJsonAsync($"history/changes?first=1&last={span["last"]}&device={span["device"]}")).All("changes").Single();
        Task<Answer> ReadAsync(string id, string version) =>
            other.GetAsync(other.Api($"history/content?change={id}&version={version}&device={span["device"]}"));

        Assert.Contains("UID:long", (await ReadAsync($"{change["id"]}", "before")).Text, StringComparison.Ordinal);
        Assert.Equal(404, (await ReadAsync($"{owners + 1}-0", "after")).Code);
        var history = await host.Client.Operator.Subscriber(other.Subscriber).Shares.OpenHistoryAsync(ShareId.Read(family.Id)!.Value, Stop);
        Assert.Equal((long)span["first"]!, Assert.Single((await history.ReadAsync(new(), Stop)).Events).Span.First);
        Assert.Equal(400, (await other.PostJsonAsync("undo", new { requestId = Guid.NewGuid(), spans = (object[])[span, new { first = 1, last = 1 }] })).Code);
        (await other.PostJsonAsync("undo", new { requestId = Guid.NewGuid(), spans = (object[])[span] })).Ok();
        Assert.Equal(200, (await family.Owner.GetAsync(family.Own + "long.ics")).Code);
        await family.EndAsync();
        Assert.Equal(404, (await other.GetAsync(other.Api($"history?share={family.Id}"))).Code);
    }

    [Fact]
    public async Task The_library_exports_what_the_gateway_imports_and_a_failed_export_is_no_archive()
    {
        var (phone, other) = (await host.NewPhoneAsync(), await host.NewPhoneAsync());
        await phone.PutCardAsync("a.vcf", Samples.Card("a"));
        await phone.SendAsync("PUT", phone.Photos + "a.jpg", new string('x', 20_000));
        using var whole = new MemoryStream();
        using var broken = new MemoryStream();
        var library = host.Client.Operator.Subscriber(phone.Subscriber);

        await library.ExportAsync(whole, Stop);
        await Assert.ThrowsAsync<UnavailableException>(() => library.ObservedBy(new FailsAtPhotos()).ExportAsync(broken, Stop));

        using var file = new ByteArrayContent(whole.ToArray());
        Assert.Equal(2, (int)(await other.SendAsync("POST", other.Api("import"), file, ("Content-Type", "application/zip"))).Ok()["stored"]!);
        Assert.Equal(0, broken.Length);
        Assert.Throws<InvalidDataException>(() => new ZipArchive(broken));
    }

    private sealed class FailsAtPhotos : CallObserver
    {
        public override void Listed(ListRequest request, ItemPage? page)
        {
            if (request.Collection == CollectionId.Photos)
                throw new UnavailableException("No region responded.");
        }
    }
}
