namespace OrleansPim.Tests.Gateway.EndToEnd;

/// <summary>Goal: what people bring along means here what it meant there. Method: files as phones, services and mail programs make them, into accounts that are not empty.</summary>
[Collection(nameof(GatewayTests))]
public sealed class BroughtAlongTests(GatewayHost host)
{
    [Fact]
    public async Task Group_and_relative_follow_a_person_who_is_there_under_another_uid()
    {
        var phone = await host.NewPhoneAsync();
        await phone.PutCardAsync("mara.vcf", "BEGIN:VCARD\r\nVERSION:3.0\r\nUID:phone-1\r\nFN:Mara Lind\r\nN:Lind;Mara;;;\r\nTEL:+49 170 0093001\r\nEND:VCARD\r\n");

        var answer = await phone.ImportAsync(
            "BEGIN:VCARD\r\nVERSION:3.0\r\nFN:Choir\r\nN:Choir;;;;\r\nUID:file-9\r\nX-ADDRESSBOOKSERVER-KIND:group\r\nX-ADDRESSBOOKSERVER-MEMBER:urn:uuid:file-1\r\nX-ADDRESSBOOKSERVER-MEMBER:urn:uuid:file-2\r\nEND:VCARD\r\n"
            + "BEGIN:VCARD\r\nVERSION:3.0\r\nUID:file-1\r\nFN:Mara Lind\r\nN:Lind;Mara;;;\r\nTEL:0170 0093001\r\nEND:VCARD\r\n"
            + "BEGIN:VCARD\r\nVERSION:4.0\r\nUID:file-2\r\nFN:Oskar Feld\r\nRELATED;TYPE=friend:urn:uuid:file-1\r\nEND:VCARD\r\n");

        Assert.Equal((2, 1, 0), answer.Tally());
        var cards = await phone.BodiesAsync();
        var group = cards.Single(card => card.Contains("Choir", StringComparison.Ordinal));
        Assert.Contains("\r\nX-ADDRESSBOOKSERVER-MEMBER:urn:uuid:phone-1\r\nX-ADDRESSBOOKSERVER-MEMBER:urn:uuid:file-2\r\n", group, StringComparison.Ordinal);
        Assert.Contains("\r\nRELATED;TYPE=friend:urn:uuid:phone-1\r\n", cards.Single(card => card.Contains("Oskar", StringComparison.Ordinal)), StringComparison.Ordinal);
    }

    /// <summary>Radicale keeps a second copy of everything in such a folder.</summary>
    [Fact]
    public async Task Hidden_folders_of_an_archive_are_left_alone()
    {
        var phone = await host.NewPhoneAsync();

        var answer = await phone.ImportAsync(Imports.Archive(
            ("collection-root/ann/contacts/a.vcf", Samples.Card("a")), ("collection-root/ann/contacts/.Radicale.cache/item/a.vcf", "binary"),
            ("contacts/.git/objects/b.vcf", "x"), ("contacts/contacts/b.vcf", Samples.Card("b")), ("DCIM/.thumbnails/1.jpg", "x"), ("contacts/.mine/c.vcf", Samples.Card("c"))));

        Assert.Equal((3, 0, 0), answer.Tally());
    }

    [Fact]
    public async Task Cancelled_meeting_is_cancelled_here_as_well()
    {
        var phone = await host.NewPhoneAsync();
        await phone.ImportAsync(Message("REQUEST", 0, "CONFIRMED"));

        var cancelled = await phone.ImportAsync(Message("CANCEL", 1, "CANCELLED"));
        var late = await phone.ImportAsync(Message("REQUEST", 0, "CONFIRMED"));

        Assert.Equal((1, 1), ((int)cancelled["merged"]!, (int)late["kept"]!));
        Assert.Contains("\r\nSTATUS:CANCELLED\r\n", Assert.Single(await phone.BodiesAsync("calendar", "calendar")), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Newer_version_in_an_export_is_told_of_with_the_way_to_take_it()
    {
        var phone = await host.NewPhoneAsync();
        await phone.ImportAsync(Message("PUBLISH", 0, "CONFIRMED"));

        var kept = await phone.ImportAsync(Message("PUBLISH", 1, "TENTATIVE"));

        Assert.Equal((0, 1, 0), kept.Tally());
        Assert.Contains("existing=replace", (string)kept["notes"]![0]!, StringComparison.Ordinal);
        await phone.ImportAsync(Message("PUBLISH", 1, "TENTATIVE"), "?existing=replace");
        Assert.Contains("TENTATIVE", Assert.Single(await phone.BodiesAsync("calendar", "calendar")), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("dn: cn=Greta Holm,mail=greta@example.org\nobjectclass: person\ncn: Greta Holm\nmail: greta@example.org\n")]
    [InlineData("Dear Ann,\nplease send name, phone and address of everybody who comes, and whether they bring their children,\nso that we can plan.\nYours, Ben\n")]
    [InlineData("{ \"name\": \"Ann\", \"phone\": \"1\" }\n")]
    public async Task Text_that_is_no_table_is_refused_with_what_is_taken(string text)
    {
        var phone = await host.NewPhoneAsync();

        var answer = await phone.SendAsync("POST", $"/api/v1/subscribers/{phone.Segment}/import", text, ("Content-Type", "text/plain"));

        Assert.Equal(400, answer.Code);
        Assert.Contains(".vcf", answer.Text, StringComparison.Ordinal);
        Assert.Empty(await phone.BodiesAsync());
    }

    private static string Message(string method, int sequence, string status) => Samples.Calendar(
        $"METHOD:{method}\r\nBEGIN:VEVENT\r\nUID:budget\r\nSEQUENCE:{sequence}\r\nDTSTAMP:2026111{sequence}T080000Z\r\nDTSTART:20261209T130000Z\r\nDTEND:20261209T140000Z\r\nSUMMARY:Budget\r\nSTATUS:{status}\r\nEND:VEVENT\r\n");
}
