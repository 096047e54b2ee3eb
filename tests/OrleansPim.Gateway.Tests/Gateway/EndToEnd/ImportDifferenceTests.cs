using System.Text.Json.Nodes;

namespace OrleansPim.Tests.Gateway.EndToEnd;

/// <summary>Goal: an import drops no value without reporting it, and wastes no time on nothing. Method: the JSON API of a whole gateway.</summary>
[Collection(nameof(GatewayTests))]
public sealed class ImportDifferenceTests(GatewayHost host)
{
    [Theory, InlineData("a"), InlineData("b")]
    public async Task Differing_values_of_a_known_contact_are_reported_and_stored_only_if_they_are_taken(string uid)
    {
        var phone = await host.NewPhoneAsync();
        var (own, file) = (Card("a", "ORG:Acme", "TITLE:Cook", "URL:https://example.org"), Card(uid, "ORG:Globex", "TITLE:Chef"));
        await phone.PutCardAsync("a.vcf", own);

        var (preview, kept) = (await phone.ImportAsync(file, "?preview=true"), await phone.ImportAsync(file));
        Assert.Equal([own], await phone.BodiesAsync());
        var taken = await phone.ImportAsync(file, $"?take={preview["differences"]![0]!["id"]}");

        Assert.Equal(["ORG Acme Globex", "TITLE Cook Chef"], ValuesOf(preview));
        Assert.Equal(ValuesOf(preview), ValuesOf(kept));
        Assert.Equal(((0, 1, 0), 1, 1), (kept.Tally(), (int)preview["found"]!, (int)taken["merged"]!));
        Assert.Equal([Card("a", "URL:https://example.org", "ORG:Globex", "TITLE:Chef")], await phone.BodiesAsync());
        Assert.Empty(ValuesOf(await phone.ImportAsync(file)));
    }

    [Theory, InlineData("ORG:Initech", "Initech"), InlineData("ORG;X-ID=7:Acme", "Acme (X-ID=7)")]
    public async Task Choice_from_a_preview_does_not_replace_a_value_that_the_preview_has_not_shown(string changed, string shown)
    {
        var phone = await host.NewPhoneAsync();
        await phone.PutCardAsync("a.vcf", Card("a", "ORG:Acme"));
        var preview = await phone.ImportAsync(Card("b", "ORG:Globex"), "?preview=true");
        await phone.PutCardAsync("a.vcf", Card("a", changed));

        var result = await phone.ImportAsync(Card("b", "ORG:Globex"), $"?take={preview["differences"]![0]!["id"]}");

        Assert.Equal([$"ORG {shown} Globex"], ValuesOf(result));
        Assert.Equal([Card("a", changed)], await phone.BodiesAsync());
    }

    [Fact]
    public async Task Preview_of_two_cards_of_one_person_is_its_result()
    {
        var phone = await host.NewPhoneAsync();
        await phone.PutCardAsync("a.vcf", Card("a"));
        var file = Card("b", "ORG:Acme") + Card("c", "ORG:Globex");

        Assert.Equal(["ORG Acme Globex"], ValuesOf(await phone.ImportAsync(file, "?preview=true")));
        Assert.Equal(["ORG Acme Globex"], ValuesOf(await phone.ImportAsync(file)));
    }

    [Fact]
    public async Task Notes_nicknames_and_categories_of_a_merge_have_one_line_each()
    {
        var phone = await host.NewPhoneAsync();
        await phone.PutCardAsync("a.vcf", Card("a", "NOTE:One", "NICKNAME:Jo", "CATEGORIES:Choir", "NOTE:Two"));

        await phone.ImportAsync(Card("b", @"NOTE:Two\nThree\nOne", "NICKNAME:Jack,jo", @"CATEGORIES:R\,D", "CATEGORIES:choir"));

        Assert.Equal([Card("a", @"NOTE:One\nTwo\nThree\nOne", "NICKNAME:Jo,Jack", @"CATEGORIES:Choir,R\,D")], await phone.BodiesAsync());
    }

    [Theory]
    [InlineData("EMAIL:j@example.org", "EMAIL;TYPE=WORK:J@example.org", "EMAIL;TYPE=WORK:j@example.org")]
    [InlineData("EMAIL;TYPE=HOME:j@example.org", "EMAIL;TYPE=WORK:j@example.org", "EMAIL;TYPE=HOME:j@example.org|EMAIL;TYPE=WORK:j@example.org")]
    [InlineData("TEL:040 7654321", "item1.TEL:+49 40 7654321|item1.X-ABLabel:Boat", "merged1.TEL:+49 40 7654321|merged1.X-ABLabel:Boat")]
    [InlineData("URL;PID=1.1:https://a.org|NOTE:x", "URL;PID=2.1;TYPE=WORK:https://a.org", "URL;PID=1.1;TYPE=WORK:https://a.org|NOTE:x")]
    [InlineData("TEL;ALTID=1:112|TEL:110", "item1.TEL:112|item1.X-ABLabel:Fire", "merged1.TEL;ALTID=1:112|merged1.X-ABLabel:Fire|TEL:110")]
    public async Task Merge_keeps_every_label_of_a_value_that_both_cards_have(string own, string other, string expected)
    {
        var phone = await host.NewPhoneAsync();
        await phone.PutCardAsync("a.vcf", Card("a", own.Split('|')));

        await phone.ImportAsync(Card("b", other.Split('|')));

        Assert.Equal([Card("a", expected.Split('|'))], await phone.BodiesAsync());
        Assert.Empty(ValuesOf(await phone.ImportAsync(Card("b", other.Split('|')))));
    }

    [Fact]
    public async Task Merge_into_an_older_version_keeps_the_parameters_of_the_newer()
    {
        const string Profile = "SOCIALPROFILE;USERNAME=john:https://example.org/1";
        var phone = await host.NewPhoneAsync();
        await phone.PutCardAsync("a.vcf", Card("a"));

        await phone.ImportAsync(Card("b", Profile).Replace("VERSION:3.0", "VERSION:4.0", StringComparison.Ordinal));

        Assert.Equal([Card("a", Profile)], await phone.BodiesAsync());
    }

    [Fact]
    public async Task Card_that_does_not_fit_into_its_contact_is_refused_and_replaces_nothing()
    {
        var phone = await host.NewPhoneAsync();
        var own = Card("a", $"NOTE:{new string('x', GatewayHost.MaximumItemLength / 2)}");
        await phone.PutCardAsync("a.vcf", own);

        var result = await phone.ImportAsync(Card("a", $"NOTE:{new string('y', GatewayHost.MaximumItemLength / 2)}"), "?take=all");

        Assert.Equal((0, 0, 1), result.Tally());
        Assert.Contains("too large together", (string)result["refusals"]![0]!["reason"]!, StringComparison.Ordinal);
        Assert.Equal(own, (await phone.GetAsync(phone.Contacts + "a.vcf")).Text);
    }

    [Fact]
    public async Task Card_whose_differing_values_do_not_fit_into_the_contact_of_its_person_is_stored_beside_it()
    {
        var phone = await host.NewPhoneAsync();
        var half = new string('x', GatewayHost.MaximumItemLength / 2);
        await phone.PutCardAsync("a.vcf", Card("a", "TITLE:Cook", $"NOTE:{half}"));

        var result = await phone.ImportAsync(Card("b", $"TITLE:{half}", "URL:https://example.org"));

        Assert.Equal(((1, 0, 0), 0), (result.Tally(), (int)result["merged"]!));
    }

    [Fact]
    public async Task Extensions_that_an_event_would_lose_are_named_once_another_value_differs()
    {
        var phone = await host.NewPhoneAsync();
        await phone.ImportAsync(Samples.Event("e", more: "X-GOOGLE-CONFERENCE:meet\r\nX-MOZ-GENERATION:1\r\nLOCATION:Here\r\n"));

        var same = await phone.ImportAsync(Samples.Event("e", more: "LOCATION:Here\r\nX-NEW:1\r\n"));
        var moved = await phone.ImportAsync(Samples.Event("e", more: "LOCATION:There\r\nX-NEW:1\r\n"));

        Assert.Empty(ValuesOf(same));
        Assert.Equal(["LOCATION Here There", "X-GOOGLE-CONFERENCE meet "], ValuesOf(moved));
    }

    [Fact]
    public async Task Own_export_reports_the_values_that_have_changed_since()
    {
        var phone = await host.NewPhoneAsync();
        await phone.PutCardAsync("a.vcf", Card("a", "ORG:Acme"));
        var export = (await phone.GetAsync($"/api/v1/subscribers/{phone.Segment}/export")).Body;
        await phone.PutCardAsync("a.vcf", Card("a", "ORG:Globex"));

        Assert.Equal(["ORG Globex Acme"], ValuesOf(await phone.ImportAsync(export)));
        Assert.Equal([Card("a", "ORG:Globex")], await phone.BodiesAsync());
    }

    [Fact]
    public async Task Namesakes_stay_apart_and_each_is_found_again()
    {
        var phone = await host.NewPhoneAsync();
        await phone.PutCardAsync("a.vcf", Card("a", "N:Smith;John;Adam;;"));
        string[] others = ["N:Smith;John;Adam;;Jr.", "N:Smith;John;Brian;;"];

        var first = await phone.ImportAsync(string.Concat(others.Select((name, index) => Card($"first{index}", name))));
        var second = await phone.ImportAsync(string.Concat(others.Select((name, index) => Card($"second{index}", name))));

        Assert.Equal(((2, 0, 0), (0, 2, 0)), (first.Tally(), second.Tally()));
    }

    [Theory]
    [InlineData("SEQUENCE:1", "SEQUENCE:2", true)]
    [InlineData("SEQUENCE:2", "SEQUENCE:1", false)]
    [InlineData("LAST-MODIFIED:20260102T000000Z", "LAST-MODIFIED:20260101T000000Z", false)]
    [InlineData("LAST-MODIFIED:20260102T000000Z", "X-NO:date", true)]
    public async Task Changed_event_is_offered_unless_it_is_older(string own, string other, bool isOffered)
    {
        var phone = await host.NewPhoneAsync();
        await phone.ImportAsync(Samples.Event("e", more: $"LOCATION:Here\r\n{own}\r\n"));

        var result = await phone.ImportAsync(Samples.Event("e", more: $"LOCATION:There\r\n{other}\r\n"), "?take=all");

        Assert.Equal(isOffered ? ["LOCATION Here There"] : [], ValuesOf(result));
        Assert.Contains(isOffered ? ":There" : ":Here", Assert.Single(await phone.BodiesAsync("calendar", "calendar")), StringComparison.Ordinal);
    }

    [Theory, InlineData("a.vcf"), InlineData("a.ics"), InlineData("a.csv"), InlineData("Tasks.json"), InlineData("contacts/contacts/a.vcf")]
    public async Task File_of_nothing_is_refused_unread_and_the_rest_of_its_archive_is_imported(string path)
    {
        var phone = await host.NewPhoneAsync();

        var result = await phone.ImportAsync(Imports.Archive((path, new string('\n', 8_000_000)), ("z.vcf", Card("z"))));

        Assert.Equal((1, 0, 1), result.Tally());
        Assert.Contains("times the size of its archive", (string)result["refusals"]![0]!["reason"]!, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Reading_ends_after_too_many_lines_outside_of_contacts()
    {
        var phone = await host.NewPhoneAsync();

        var result = await phone.ImportAsync(Card("a") + new string('\n', 200_000));

        Assert.Equal((1, 0, 1), result.Tally());
    }

    [Fact]
    public async Task Proxies_are_told_not_to_transform_an_item_and_so_its_ETag()
    {
        var phone = await host.NewPhoneAsync();
        await phone.PutCardAsync("a.vcf", Card("a"));

        Assert.Contains("no-transform", (await phone.GetAsync(phone.Contacts + "a.vcf")).Headers["Cache-Control"], StringComparison.Ordinal);
    }

    private static string Card(string uid, params string[] lines) =>
        $"BEGIN:VCARD\r\nVERSION:3.0\r\nUID:{uid}\r\nFN:John Smith\r\nTEL:030 1234567\r\n{string.Concat(lines.Select(line => $"{line}\r\n"))}END:VCARD\r\n";

    private static List<string> ValuesOf(JsonNode result) =>
    [
        .. result["differences"]!.AsArray().SelectMany(difference => difference!["values"]!.AsArray())
            .Select(value => $"{value!["property"]} {value["existing"]} {value["imported"]}"),
    ];
}
