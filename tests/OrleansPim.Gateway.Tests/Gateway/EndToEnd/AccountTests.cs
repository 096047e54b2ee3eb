using System.Text;
using System.Text.Json.Nodes;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.TestKit.Phones;

namespace OrleansPim.Tests.Gateway.EndToEnd;

/// <summary>Goal: people go back in time themselves, and cannot harm themselves by it. Method: what a program with the phone's password can ask for.</summary>
[Collection(nameof(GatewayTests))]
public sealed class AccountTests(GatewayHost host)
{
    [Fact]
    public async Task What_was_changed_and_deleted_comes_back_and_the_way_back_can_be_undone()
    {
        var phone = await host.NewPhoneAsync();
        await phone.PutCardAsync("a.vcf", Samples.Card("a", "Old"));
        await phone.PutCardAsync("b.vcf", Samples.Card("b"));
        var sequence = (long)(await AccountAsync(phone))["sequence"]!;
        await phone.PutCardAsync("a.vcf", Samples.Card("a", "New"));
        await phone.SendAsync("DELETE", phone.Contacts + "b.vcf");
        await phone.PutCardAsync("c.vcf", Samples.Card("c"));

        var restored = await RestoreAsync(phone, $$"""{ "to": "{{sequence}}" }""");

        Assert.Equal((2, 1), ((int)restored["restored"]!, (int)restored["removed"]!));
        Assert.Equal(Samples.Card("a", "Old"), (await phone.GetAsync(phone.Contacts + "a.vcf")).Text);
        Assert.Equal((200, 404), ((await phone.GetAsync(phone.Contacts + "b.vcf")).Code, (await phone.GetAsync(phone.Contacts + "c.vcf")).Code));

        await RestoreAsync(phone, $$"""{ "to": "{{restored["before"]}}" }""");

        Assert.Equal(Samples.Card("a", "New"), (await phone.GetAsync(phone.Contacts + "a.vcf")).Text);
        Assert.Equal((404, 200), ((await phone.GetAsync(phone.Contacts + "b.vcf")).Code, (await phone.GetAsync(phone.Contacts + "c.vcf")).Code));
    }

    [Fact]
    public async Task Mass_deletion_is_told_of_and_what_it_took_comes_back_without_touching_the_rest()
    {
        var phone = await host.NewPhoneAsync();
        for (var number = 0; number < MassDeletion.MinimumItems + 5; number++)
            await phone.PutCardAsync($"{number}.vcf", Samples.Card($"{number}"));
        for (var number = 0; number <= MassDeletion.MinimumItems; number++)
            await phone.SendAsync("DELETE", $"{phone.Contacts}{number}.vcf");
        await phone.PutCardAsync("new.vcf", Samples.Card("new"));

        var deletion = (await AccountAsync(phone))["massDeletions"]!.AsArray().Single()!;
        var restored = await RestoreAsync(
            phone, $$"""{ "to": "{{deletion["before"]}}", "kind": "{{deletion["kind"]}}", "collection": "{{deletion["collection"]}}", "onlyMissing": true }""");

        Assert.Equal(MassDeletion.MinimumItems + 1, (int)deletion["items"]!);
        Assert.Equal((MassDeletion.MinimumItems + 1, 0), ((int)restored["restored"]!, (int)restored["removed"]!));
        Assert.Equal(200, (await phone.GetAsync(phone.Contacts + "new.vcf")).Code);
    }

    /// <summary>Found with the account's page: its undo deleted what a phone had stored since the restore, and the phone deleted its copy.</summary>
    [Fact]
    public async Task Undo_of_a_restore_leaves_alone_what_phones_did_since()
    {
        var phone = await host.NewPhoneAsync();
        foreach (var name in (string[])["back", "edited", "gone"])
            await phone.PutCardAsync($"{name}.vcf", Samples.Card(name));
        var sequence = (long)(await AccountAsync(phone))["sequence"]!;
        foreach (var name in (string[])["back", "edited", "gone"])
            await phone.SendAsync("DELETE", $"{phone.Contacts}{name}.vcf");
        var restored = await RestoreAsync(phone, $$"""{ "to": "{{sequence}}", "onlyMissing": true }""");
        await phone.PutCardAsync("new.vcf", Samples.Card("new"));
        await phone.PutCardAsync("edited.vcf", Samples.Card("edited", "Edited"));
        await phone.SendAsync("DELETE", phone.Contacts + "gone.vcf");

        var undone = await RestoreAsync(phone, $$"""{ "to": "{{restored["before"]}}", "onlyRestores": true }""");

        Assert.Equal((0, 1), ((int)undone["restored"]!, (int)undone["removed"]!));
        Assert.Equal(404, (await phone.GetAsync(phone.Contacts + "back.vcf")).Code);
        Assert.Equal((200, 200), ((await phone.GetAsync(phone.Contacts + "new.vcf")).Code, (await phone.GetAsync(phone.Contacts + "edited.vcf")).Code));
    }

    /// <summary>Found by use: whoever heard no answer asked again, and lost what a phone had stored meanwhile, or the way back.</summary>
    [Theory]
    [InlineData(null)]
    [InlineData("one order")]
    public async Task Restore_that_is_sent_again_has_one_effect_and_is_undone_as_one(string? key)
    {
        var phone = await host.NewPhoneAsync();
        await phone.PutCardAsync("a.vcf", Samples.Card("a"));
        var body = $$"""{ "to": "{{(await AccountAsync(phone))["sequence"]}}" }""";
        await phone.SendAsync("DELETE", phone.Contacts + "a.vcf");
        var headers = key is null ? [] : new[] { ("Idempotency-Key", key) };
        var first = JsonNode.Parse((await PostAsync(phone, body, headers)).Text)!;
        await phone.PutCardAsync("new.vcf", Samples.Card("new"));

        var again = JsonNode.Parse((await PostAsync(phone, body, headers)).Text)!;
        var other = JsonNode.Parse((await PostAsync(phone, body, ("Idempotency-Key", "another order"))).Text)!;

        Assert.Equal((false, true, false), ((bool)first["repeated"]!, (bool)again["repeated"]!, (bool)other["repeated"]!));
        Assert.Equal(((long)first["before"]!, 1, 0), ((long)again["before"]!, (int)again["restored"]!, (int)again["removed"]!));
        Assert.Equal((0, 1), ((int)other["restored"]!, (int)other["removed"]!));
    }

    [Fact]
    public async Task Account_tells_devices_and_how_much_is_stored()
    {
        var phone = await host.NewPhoneAsync();
        await phone.PutCardAsync("a.vcf", Samples.Card("a"));

        var account = await AccountAsync(phone);

        Assert.Equal(Uri.UnescapeDataString(phone.Segment), (string)account["id"]!);
        Assert.Equal(Samples.Card("a").Length, (long)account["bytes"]!);
        Assert.NotEmpty((string)account["devices"]!.AsArray().Single()!["name"]!);
        Assert.DoesNotContain("password", account.ToJsonString(), StringComparison.OrdinalIgnoreCase);
    }

    [Theory]
    [InlineData("""{ "to": "1999-01-01" }""", 400)]
    [InlineData("""{ "to": "yesterday" }""", 400)]
    [InlineData("""{ "to": "11/12/2026" }""", 400)]
    [InlineData("""{ "to": "999999" }""", 400)]
    [InlineData("""{ "to": "0" }""", 400)]
    [InlineData("""{ "to": "1", "collection": "contacts" }""", 400)]
    [InlineData("""{ "to": "1", "kind": "contacts", "collection": "contacts" }""", 400)]
    [InlineData("""{ "to": "1", "onlymissing": true, "oops": 1 }""", 400)]
    [InlineData("{ }", 400)]
    [InlineData("""{ "to": "1" """, 400)]
    public async Task Restore_that_makes_no_sense_is_refused_and_changes_nothing(string body, int code)
    {
        var phone = await host.NewPhoneAsync();
        await phone.PutCardAsync("a.vcf", Samples.Card("a"));

        Assert.Equal(code, (await PostAsync(phone, body)).Code);
        Assert.Equal(200, (await phone.GetAsync(phone.Contacts + "a.vcf")).Code);
    }

    [Fact]
    public async Task What_a_device_has_locked_is_not_restored()
    {
        var phone = await host.NewPhoneAsync();
        await phone.SendAsync("PUT", phone.Photos + "a.txt", "a");
        await phone.SendAsync(
            "LOCK", phone.Photos + "a.txt", "<lockinfo xmlns='DAV:'><lockscope><exclusive/></lockscope><locktype><write/></locktype></lockinfo>");

        Assert.Equal(423, (await PostAsync(phone, """{ "to": "1" }""")).Code);
        Assert.Equal(423, (await PostAsync(phone, """{ "to": "1", "kind": "photos" }""")).Code);
        Assert.Equal(200, (await PostAsync(phone, """{ "to": "1", "kind": "addressBook", "collection": "contacts" }""")).Code);
    }

    /// <summary>Goal: a page that somebody opens elsewhere cannot wipe what they have here. Method: what browsers send with the password that they remember.</summary>
    [Theory]
    [InlineData("cross-site", 403)]
    [InlineData("same-site", 403)]
    [InlineData("same-origin", 200)]
    [InlineData("none", 200)]
    public async Task Pages_of_other_sites_change_nothing(string site, int code)
    {
        var phone = await host.NewPhoneAsync();
        using var content = new StringContent("""{ "to": "1" }""", Encoding.UTF8, "application/json");

        Assert.Equal(code, (await phone.SendAsync("POST", $"/api/v1/subscribers/{phone.Segment}/restore", content, ("Sec-Fetch-Site", site))).Code);
    }

    private static async Task<JsonNode> AccountAsync(Phone phone) =>
        JsonNode.Parse((await phone.GetAsync($"/api/v1/subscribers/{phone.Segment}/account")).Text)!;

    private static async Task<JsonNode> RestoreAsync(Phone phone, string body)
    {
        var answer = await PostAsync(phone, body);
        Assert.True(answer.Code == 200, answer.Text);
        return JsonNode.Parse(answer.Text)!;
    }

    private static Task<Answer> PostAsync(Phone phone, string body, params (string Name, string Value)[] headers) =>
        phone.SendAsync("POST", $"/api/v1/subscribers/{phone.Segment}/restore", new StringContent(body, Encoding.UTF8, "application/json"), headers);
}
