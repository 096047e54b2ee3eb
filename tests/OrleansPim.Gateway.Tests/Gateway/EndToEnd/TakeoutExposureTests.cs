using System.Text.Json.Nodes;
using OrleansPim.Client.Photos;
using OrleansPim.Contracts.Identity;
using OrleansPim.TestKit.Phones;

namespace OrleansPim.Tests.Gateway.EndToEnd;

/// <summary>Goal: an import shows nothing that Google kept elsewhere or out of sight. Method: archives in Takeout's layout, previewed and imported.</summary>
[Collection(nameof(GatewayTests))]
public sealed class TakeoutExposureTests(GatewayHost host)
{
    private const string Photos = "Takeout/Google Photos/", Year = Photos + "Photos from 2021/", Sidecar = ".supplemental-metadata.json";
    private const string Plain = """{"photoTakenTime":{"timestamp":"1559995200"},"archived":false}""";
    private const string Locked = """{"inLockedFolder":true}""", Archived = """{"archived":true}""", Trashed = """{"trashed":true}""";
    private const string Logins = "name,url,username,password,note\nbank.example,https://bank.example/,nora,invented,Card PIN 0000\n";
    private const string Long = "a_name_that_is_much_longer_than_forty_six_char";

    [Theory]
    [InlineData("Contacts", "Calendar", "Drive"), InlineData("Kontakte", "Kalender", "Drive"), InlineData("連絡先", "カレンダー", "ドライブ")]
    [InlineData("Anwani", "Ratiba", "Hifadhi")]
    public async Task Contacts_events_and_pictures_come_only_from_their_products(string contacts, string calendar, string drive)
    {
        var phone = await host.NewPhoneAsync();
        (string Path, string Text)[] others =
        [
            ("Chrome/Passwords.csv", Logins), ("Groups/choir/members.csv", "displayName,email,role\nPat,pat@example.net,member\n"),
            ($"{drive}/Wine.csv", "Name,Year\nRiesling,2019\n"), ($"{drive}/Old/Old.vcf", Samples.Card("old")), ($"{drive}/a.ics", Samples.Event("drive")),
            ("Drive/Tasks.json", """{"kind":"tasks#taskLists","items":[{"title":"Old","items":[{"id":"a","title":"Old"}]}]}"""),
            ("Voice/Phones.vcf", Samples.Card("voice")), ("YouTube/subscriptions/subscriptions.csv", "Name,URL\nCats,https://example.org/\n"),
            ("Google Chat/Groups/DM 1/File-b.ics", Samples.Event("chat")), ("Maps/Photos and videos/shop.jpg", "shop"),
        ];
        (string Path, string Text)[] files =
        [
            .. others, ("Maps/Photos and videos/shop.jpg.json", Plain), ($"{contacts}/All/All.vcf", Samples.Card("real")),
            ($"{calendar}/Mine.ics", Samples.Event("real")), ($"{calendar}/meet_settings.json", "{}"),
        ];
        var archive = Imports.Archive([.. files.Select(file => ($"Takeout/{file.Path}", file.Text))]);

        var (preview, result) = (await phone.ImportAsync(archive, "?preview=true"), await phone.ImportAsync(archive));

        Assert.Equal((2, (2, 0, 0)), ((int)preview["found"]!, result.Tally()));
        Assert.Contains("UID:real", Assert.Single(await phone.BodiesAsync()), StringComparison.Ordinal);
        var expected = others.Select(file => $"Takeout/{file.Path}").ToHashSet();
        Assert.All([preview, result], answer => Assert.Equal(expected, Skipped(answer, "Google product").ToHashSet()));
    }

    [Theory]
    [InlineData("Takeout/Takeout"), InlineData("Takeout/Takeout 2"), InlineData("Takeout/takeout-20260101T080000Z-1-001/Takeout")]
    [InlineData("Backup/Google/takeout-20260101T080000Z-001/Takeout")]
    public async Task Products_are_found_in_a_Takeout_that_was_unpacked_into_other_folders(string root)
    {
        var phone = await host.NewPhoneAsync();

        var result = await phone.ImportAsync(Imports.Archive(
            ($"{root}/Contacts/All/All.vcf", Samples.Card("real")), ($"{root}/Calendar/Mine.ics", Samples.Event("real")),
            ($"{root}/Google Photos/Lake/a.jpg", "a"), ($"{root}/Drive/Takeout/Contacts/Old.vcf", Samples.Card("old"))));

        Assert.Equal((3, 0, 0), result.Tally());
        Assert.Equal(["Lake/a.jpg"], await ListAsync(phone));
        Assert.Equal([$"{root}/Drive/Takeout/Contacts/Old.vcf"], Skipped(result, "Google product"));
    }

    [Theory]
    [InlineData(Logins), InlineData("Title,URL,Username,Password,Notes,OTPAuth\nbank.example,https://bank.example/,nora,invented,Card PIN 0000,\n")]
    [InlineData("\"name\",\"url\",\"username\",\"password\",\"note\"\nbank.example,https://bank.example/,nora,invented,Card PIN 0000\n")]
    public async Task Saved_passwords_are_no_contacts_in_a_repacked_archive_either(string logins)
    {
        var phone = await host.NewPhoneAsync();

        var result = await phone.ImportAsync(Imports.Archive(("Chrome/Passwords.csv", logins), ("Club.csv", "Name,Phone\nPat,070-1234567\n")));

        Assert.Equal((1, 0, 0), result.Tally());
    }

    [Theory]
    [InlineData("locked", Year + "a.jpg", Year + "a.jpg" + Sidecar, Locked)]
    [InlineData("archived", Year + "a.jpg", Year + "a.jpg.suppl.json", Archived)]
    [InlineData("trash", Photos + "Takataka/a.jpg", Photos + "Takataka/a.json", Trashed)]
    [InlineData("trash", Photos + "Takataka/a.jpg", Photos + "Takataka/other.jpg.json", Trashed)]
    [InlineData("archived", Year + "shown(1).jpg", Year + "shown.jpg.supplemental-metadata(1).json", Archived)]
    [InlineData("archived", Year + Long + "s.jpg", Year + Long + ".json", Archived)]
    [InlineData("archived", Year + Long + "s.jpg", Year + Long + "(1).json", $$"""{"title":"{{Long}}s_2.jpg","archived":true}""")]
    [InlineData("archived", Year + "a-edited.jpg", Year + "a.jpg.json", Archived)]
    [InlineData("archived", Year + "a-imehaririwa(2).jpg", Year + "a.jpg(2).json", Archived)]
    [InlineData("archived", Year + "a.MP4", Year + "a.HEIC.json", Archived)]
    [InlineData("archived", Year + "a.jpg", Year + "a.jpg.json", """{"photoTakenTime":{"timestamp":"soon"},"archived":true,"url":"cut o""")]
    [InlineData("archived", Year + "a.jpg", "Takeout 2/Google Photos/Photos from 2021/a.jpg" + Sidecar, Archived)]
    [InlineData("trash", Photos + "Takataka/a.jpg", "takeout-002/Takeout/Google Photos/Takataka/other.jpg.json", Trashed)]
    [InlineData("archived", "Repacked/a.jpg", "Repacked/a.jpg.json", Archived)]
    [InlineData("locked", Photos + "Locked Folder/a.jpg", "x.txt", "")]
    [InlineData("locked", "Google Fotos/Carpeta privada/a.jpg", "x.txt", "")]
    [InlineData("locked", "Takeout/Google\u00a0Fotos/Gesperrter Ordner/a.jpg", "x.txt", "")]
    [InlineData("archived", "Takeout/Google 相册/归档文件/a.jpg", "x.txt", "")]
    [InlineData("archived", Photos + "Archive/a.jpg", Photos + "Archive/a.jpg.json", Plain)]
    [InlineData("trash", Photos + "Кошик/a.jpg", "x.txt", "")]
    public async Task Hidden_photo_is_not_shown_wherever_its_sidecar_is(string reason, string photo, string sidecar, string json)
    {
        (string, string)[] files = [(photo, "hidden"), (Year + "shown.jpg", "shown"), (Year + "shown.jpg" + Sidecar, Plain), (sidecar, json)];
        foreach (var archive in (byte[][])[Imports.Archive(files), Imports.Archive([.. Enumerable.Reverse(files)])])
        {
            var phone = await host.NewPhoneAsync();

            var (preview, result) = (await phone.ImportAsync(archive, "?preview=true"), await phone.ImportAsync(archive));

            Assert.Equal(["Photos from 2021/shown.jpg"], await ListAsync(phone));
            Assert.Equal(reason == "trash" ? 0 : 1, (await ListAsync(phone, isHidden: true)).Count);
            Assert.All([preview, result], answer => Assert.Equal(reason == "trash" ? [photo] : [], Skipped(answer, reason)));
        }
    }

    [Fact]
    public async Task Copies_of_a_hidden_photo_in_albums_and_its_edited_versions_are_hidden_too()
    {
        var phone = await host.NewPhoneAsync();
        (string, string)[] hidden =
        [
            (Photos + "Trip/other-name.jpg", "a"), (Photos + "Lake/a-edited.jpg", "edited"), (Photos + "Lake/a.MOV", "live"), (Photos + "Lake/a.jpg", "a"),
            (Photos + "Best/x.jpg", "edited"), (Photos + "Archive/a.jpg", "a"),
        ];

        await phone.ImportAsync(Imports.Archive(
        [
            .. hidden, (Photos + "Lake/a.jpg.json", Plain), (Photos + "Lake/a-2.jpg", "second"), (Photos + "Lake/a-view.jpg", "view"),
            (Photos + "Lake/a-view.jpg.json", Plain), (Photos + "Bin/b.jpg", "b"), (Photos + "Lake/b.jpg", "b"), (Photos + "Lake/b.jpg.json", Plain),
            ("Takeout/Drive/Archive/c.jpg", "c"),
        ]));

        Assert.Equal(["Archive/c.jpg", "Lake/a-2.jpg", "Lake/a-view.jpg", "Lake/b.jpg"], await ListAsync(phone));
        Assert.Equal(hidden.DistinctBy(file => file.Item2).Count(), (await ListAsync(phone, isHidden: true)).Count);
    }

    [Fact]
    public async Task Photo_that_a_later_part_calls_hidden_is_hidden()
    {
        var phone = await host.NewPhoneAsync();
        await phone.ImportAsync(Imports.Archive((Year + "a.jpg", "a"), (Year + "b.jpg", "b")));

        await phone.ImportAsync(Imports.Archive((Year + "a.jpg" + Sidecar, Archived), (Year + "b.jpg" + Sidecar, Plain)));

        Assert.Equal(["Photos from 2021/a.jpg"], await ListAsync(phone, isHidden: true));
    }

    [Fact]
    public async Task Sidecar_beside_a_photo_outranks_its_namesake_in_another_Takeout()
    {
        var (phone, other) = (await host.NewPhoneAsync(), "Takeout 2/Google Photos/Photos from 2021/");

        var result = await phone.ImportAsync(
            Imports.Archive((Year + "a.jpg", "a"), (Year + "a.jpg.json", Plain), (other + "a.jpg", "other"), (other + "a.jpg" + Sidecar, Archived)));

        Assert.Equal(["Photos from 2021/a.jpg"], await ListAsync(phone));
        Assert.Equal(["Photos from 2021/a (2).jpg"], await ListAsync(phone, isHidden: true));
        Assert.DoesNotContain("already in the account", $"{result["notes"]}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task Photo_is_not_called_hidden_only_because_its_folder_has_the_name_of_a_hidden_one()
    {
        var phone = await host.NewPhoneAsync();
        await phone.ImportAsync(Imports.Archive(("Archive/a.jpg", "a"), ("Archive/grandmother.jpg", "scan")));

        await phone.ImportAsync(Imports.Archive((Photos + "Archive/a.jpg", "a"), ("Takeout/Drive/Archive/c.jpg", "c")));

        Assert.Equal(["Archive/a.jpg"], await ListAsync(phone, isHidden: true));
    }

    private static IEnumerable<string> Skipped(JsonNode answer, string reason) => answer["skippedFiles"]!.AsArray()
        .Where(file => $"{file!["reason"]}".Contains(reason, StringComparison.OrdinalIgnoreCase)).Select(file => $"{file!["path"]}");

    private async Task<List<string>> ListAsync(Phone phone, bool isHidden = false)
    {
        var photos = await new ImportedAccount(phone, host.Client.Operator.Subscriber(phone.Subscriber)).ListAsync(CollectionKind.Photos);
        var selected = photos.Where(photo => PhotoRecord.Of(photo).IsHidden == isHidden);
        return [.. selected.Select(photo => $"{photo.Collection.Name}/{photo.Name.Value}").Order(StringComparer.Ordinal)];
    }
}
