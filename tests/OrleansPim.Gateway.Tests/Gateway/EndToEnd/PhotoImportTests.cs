using System.IO.Compression;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Client.Photos;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Gateway;
using OrleansPim.Tests.Gateway.Photos;
using SkiaSharp;
using static OrleansPim.Tests.Gateway.EndToEnd.ImportedAccount;

namespace OrleansPim.Tests.Gateway.EndToEnd;

/// <summary>Goal: a move from Google or Apple keeps each photo's record. Method: archives in their layouts, whole and in parts in every order.</summary>
public sealed class PhotoImportTests(GatewayHost host) : IClassFixture<GatewayHost>
{
    private const string Google = "Takeout/Google Fotos/", Year = Google + "Fotos von 2021/", Json = ".supplemental-metadata.json";
    private const string March = """ "photoTakenTime":{"timestamp":"1614600000"} """, Scanned = """ "photoTakenTime":{"timestamp":"298382400"} """;
    private const string Details = "imgName,fileChecksum,favorite,hidden,deleted,originalCreationDate,viewCount,importDate\n";

    private static readonly byte[] Twin = Noise(1, 20_000);

    private static readonly (string, object)[][] TakeoutParts =
    [
        [
            (Year + "IMG_1.jpg", Twin), (Google + "Mia_s 2021/IMG_1.jpg", Twin), (Year + "scan.jpg", Jpeg("2020:02:09 18:00:00")),
            (Year + "exif.jpg", Jpeg("2021:03:01 23:00:00")), (Year + "bill.jpg", "bill"), (Year + "cat(1).jpg", "cat"), (Year + "00012.MTS", "tape"),
            (Year + "PXL.MP", "motion"), (Year + "PXL.MP.jpg", "still"), (Year + "bare", MediaFiles.Heic()), (Google + "Papierkorb/blur.jpg", "blur"),
        ],
        [
            (Year + "IMG_1.jpg" + Json, $$"""{{{March}},"description":"Eight <candles>\nand cake","favorited":true}"""),
            (Year + "scan.jpg.suppl.json", $"{{{Scanned}}}"), (Year + "exif.jpg.json", $"{{{March}}}"), (Year + "PXL.MP.jpg.json", $"{{{March}}}"),
            (Year + "bill.jpg.json", """{"archived":true}"""), (Year + "cat.jpg.supplemental-metadata(1).json", $"{{{March}}}"),
            (Google + "Best_/IMG_1.jpg", Twin),
        ],
        [
            (Google + "Mia_s 2021/Metadaten.json", """{"title":"Mia's 2021"}"""), (Google + "Best_/Metadaten.json", """{"albumData":{"title":"Best?"}}"""),
            (Year + "cat-bearbeitet(1).jpg", "edited cat"), (Google + "Gesperrter Ordner/pass.CR2", "raw"), (Year + "show.mkv", "show"),
        ],
    ];

    private static readonly string[] OfTakeout =
    [
        "00012.MTS", "IMG_1.jpg 2021-03-01T12:00 Sidecar Eight <candles>\nand cake favorite [Best?] [Mia's 2021]", "PXL.MP 2021-03-01T12:00 Sidecar",
        "PXL.MP.jpg 2021-03-01T12:00 Sidecar", "bare 2026-07-01T12:30 Exif", "bill.jpg hidden", "cat(1).jpg 2021-03-01T12:00 Sidecar hidden",
        "cat-bearbeitet(1).jpg 2021-03-01T12:00 Sidecar", "exif.jpg 2021-03-01T23:00 Exif", "pass.CR2 hidden", "scan.jpg 1979-06-16T12:00 Sidecar", "show.mkv",
    ];

    [Theory]
    [InlineData("012"), InlineData("0 1 2"), InlineData("0 2 1"), InlineData("1 0 2"), InlineData("1 2 0"), InlineData("2 0 1"), InlineData("2 1 0")]
    public async Task Takeout_gives_the_same_records_however_it_is_split(string order)
    {
        var account = await NewAsync(host);

        foreach (var parts in order.Split(' '))
            Assert.Equal(0, (await account.Phone.ImportAsync(Imports.Pack(parts.SelectMany(part => TakeoutParts[part - '0'])))).Tally().Refused);

        Assert.Equal(OfTakeout, await account.DescribeAsync());
    }

    [Theory]
    [InlineData("01", "iCloud Photos Part {0} of 2/"), InlineData("0 1", "iCloud-bilder Del {0} av 2/"), InlineData("1 0", "Fotos de iCloud Parte {0} de 2/")]
    [InlineData("1 0", "")]
    public async Task ICloud_gives_the_same_records_however_it_is_split(string order, string root)
    {
        (string Path, object Content)[][] files =
        [
            [
                ("Photos/IMG_1.JPG", "one"), ("Photos/IMG_2.HEIC", "two"), ("Photos/IMG_2.MOV", "live"), ("Photos/gone.JPG", "gone"),
                ("Photos/Photo Details.csv", $"\uFEFF{Details}IMG_1.JPG,x,yes,no,no,\"Monday May 08,2023 12:30 AM GMT\",1,\ngone.JPG,x,no,no,yes,,1,\n"),
                ("Photos/Photo Details-1.csv", $"{Details}IMG_2.HEIC,x,no,yes,no,\"Saturday June 18,2022 14:00 PM GMT\",1,\n"),
                ("Albums/Summer.csv", "Images\nIMG_2.HEIC\n"), ("Albums/Summer-1.csv", "Images\nIMG, 3.JPG\n"), ("Albums/Hidden.csv", "imgName\nIMG_4.JPG\n"),
                ("Albums/Favorites.csv", "imgName\nIMG_1.JPG\n"), ("Memories/May.csv", "imageName\nIMG_1.JPG\n"),
            ],
            [
                ("Photos/IMG_2.HEIC", "two"), ("Photos/IMG, 3.JPG", "three"), ("Photos/IMG_4.JPG", "four"), ("Recently Deleted/blur.JPG", "blur"),
                ("Photos/Photo Details.csv", $"{Details}\"IMG, 3.JPG\",x,no,no,no,\"Friday October 6,2023 9:05\u202FPM GMT\",1,\n\"cut"),
            ],
        ];
        var account = await NewAsync(host);

        foreach (var parts in order.Split(' '))
        {
            await account.Phone.ImportAsync(Imports.Pack(parts.SelectMany(
                part => files[part - '0'].Select(file => (root.Replace("{0}", $"{part}", StringComparison.Ordinal) + file.Path, file.Content)))));
        }

        Assert.Equal(
            [
                "IMG, 3.JPG 2023-10-06T21:05 Sidecar [Summer]", "IMG_1.JPG 2023-05-08T00:30 Sidecar favorite",
                "IMG_2.HEIC 2022-06-18T14:00 Sidecar hidden [Summer]", "IMG_2.MOV 2022-06-18T14:00 Sidecar hidden", "IMG_4.JPG hidden",
            ],
            await account.DescribeAsync());
        Assert.Empty(await account.ListAsync(CollectionKind.AddressBook));
    }

    [Fact]
    public async Task Photo_that_a_phone_has_uploaded_gets_the_facts_and_is_not_stored_again()
    {
        var account = await NewAsync(host);
        await account.Phone.SendAsync("PUT", account.Phone.Photos + "mine.jpg", new ByteArrayContent(Twin));

        await account.Phone.ImportAsync(Imports.Pack((Google + "Lake/IMG_1.jpg", Twin)));
        await account.Phone.ImportAsync(Imports.Pack((Google + "Lake/IMG_1.jpg.json", $"{{{March}}}")));

        Assert.Equal(["mine.jpg 2021-03-01T12:00 Sidecar [Lake]"], await account.DescribeAsync());
    }

    [Fact]
    public async Task Export_has_the_dates_as_file_times_and_restores_records_and_albums_in_a_new_account()
    {
        var (account, other) = (await NewAsync(host), await NewAsync(host));
        await account.Phone.ImportAsync(Imports.Pack(TakeoutParts.SelectMany(part => part)));
        var export = (await account.Phone.GetAsync(account.Export)).Body;

        var result = await other.Phone.ImportAsync(export);

        Assert.Equal((OfTakeout.Length, 0, 0), result.Tally());
        Assert.Equal(OfTakeout, await other.DescribeAsync());
        Assert.Equal(await DatesAsync(account), await DatesAsync(other));
        using var archive = new ZipArchive(new MemoryStream(export));
        Assert.Equal(new DateTime(2021, 3, 1, 23, 0, 0), archive.Entries.Single(entry => entry.Name == "exif.jpg").LastWriteTime.DateTime);
        Assert.Equal(new DateTime(2021, 3, 1, 12, 0, 0), archive.Entries.Single(entry => entry.Name == "IMG_1.jpg").LastWriteTime.DateTime);
        byte[] before1980 = [.. "scan.jpgUT"u8, 5, 0, 1, .. BitConverter.GetBytes(298382400)];
        Assert.True(export.AsSpan().IndexOf(before1980) > 0);

        static async Task<IEnumerable<string>> DatesAsync(ImportedAccount one) =>
            (await one.ListAsync(CollectionKind.Photos)).Select(photo => PhotoRecord.Of(photo).Date);
    }

    [Fact]
    public async Task Export_of_version_0_5_keeps_its_dates()
    {
        const string Manifest = """
            {"subscriber":"ann","exportedAt":"2026-01-01T00:00:00+00:00","collections":[],"entries":[{"path":"photos/a.jpg","contentType":"image/jpeg",
            "eTag":"ca978112ca1bbdcafac231b39a23dc4d","properties":null,"takenAt":"2019-06-08T12:00:00-00:00"}]}
            """;
        var account = await NewAsync(host);

        await account.Phone.ImportAsync(Imports.Archive(("photos/a.jpg", "a"), ("manifest.json", Manifest)));

        Assert.Equal(["a.jpg 2019-06-08T12:00 Exif"], await account.DescribeAsync());
    }

    [Theory]
    [InlineData("contacts", 5), InlineData("events", 5), InlineData("tasks", 5), InlineData("photos", 5), InlineData("hiddenPhotos, drive", 4)]
    public async Task Product_that_is_left_out_is_listed_and_not_stored(string without, int stored)
    {
        var (account, other) = (await NewAsync(host), await NewAsync(host));
        var archive = Imports.Pack(
            ("Takeout/Contacts/All/All.vcf", Samples.Card("a")), ("Takeout/Calendar/A.ics", Samples.Event("e")), ("Takeout/Calendar/B.ics", Samples.Task("t")),
            (Year + "a.jpg", "a"), (Google + "Archive/b.jpg", "b"), ("Takeout/Drive/c.jpg", "c"));

        var result = await account.Phone.ImportAsync(archive, $"?without={without}");
        var rest = await account.Phone.ImportAsync(archive);
        var own = await other.Phone.ImportAsync((await account.Phone.GetAsync(account.Export)).Body, $"?without={without}");

        var products = result["products"]!.AsArray();
        Assert.Equal((6, stored, 6 - stored), (products.Count, result.Tally().Stored, rest.Tally().Stored));
        Assert.Equal(without, string.Join(", ", products.Where(one => !(bool)one!["isChosen"]!).Select(one => one!["product"])));
        Assert.Equal(without == "photos" ? 4 : 5, own.Tally().Stored);
    }

    [Theory, InlineData("without=wine"), InlineData("deleted=maybe")]
    public async Task Unknown_choice_is_refused(string query)
    {
        var phone = (await NewAsync(host)).Phone;

        Assert.Equal(400, (await phone.SendAsync("POST", phone.Api($"import?{query}"), Samples.Card("a"), ("Content-Type", "text/vcard"))).Code);
    }

    [Fact]
    public async Task Preview_says_how_much_will_not_fit_and_a_full_account_still_remembers_its_import()
    {
        const int Quota = (int)GatewayHost.SubscriberQuota, Third = Quota / 3;
        var account = await NewAsync(host);
        var photos = Enumerable.Range(1, 4).Select(number => ($"{Year}{number}.jpg", (object)Enumerable.Repeat((byte)number, Third).ToArray())).ToList();
        var archive = Imports.Pack([.. photos, (Google + "Lake/1.jpg", photos[0].Item2)]);

        var (preview, first) = (await account.Phone.ImportAsync(archive, "?preview=true"), await account.Phone.ImportAsync(archive));
        var used = (await account.Client.GetInfoAsync(ReadConsistency.Bounded, Stop)).Bytes;
        await account.Phone.SendAsync("DELETE", account.Phone.Photos + "Lake/");
        var again = await account.Phone.ImportAsync(archive, "?preview=true");

        Assert.Equal((4 * Third, Third), ((int)preview["neededBytes"]!, (int)preview["missingBytes"]!));
        Assert.Equal(((3, 0, 1), true), (first.Tally(), used > Quota));
        Assert.Equal((Third, used - Quota), ((int)again["neededBytes"]!, (long)again["missingBytes"]!));
    }

    [Fact]
    public async Task Contacts_are_not_among_what_will_not_fit_into_an_account_full_of_photos()
    {
        var account = await NewAsync(host);
        await account.Phone.SendAsync("PUT", account.Phone.Photos + "long.mp4", new ByteArrayContent(new byte[GatewayHost.SubscriberQuota]));
        var archive = Imports.Archive(("a.vcf", Samples.Card("a")), ("a.jpg", "photo"));

        var (preview, result) = (await account.Phone.ImportAsync(archive, "?preview=true"), await account.Phone.ImportAsync(archive));

        Assert.Equal((5, (1, 0, 1)), ((int)preview["missingBytes"]!, result.Tally()));
    }

    [Fact]
    public async Task Edited_photo_hides_its_live_video_but_not_a_separate_video_of_its_name()
    {
        var account = await NewAsync(host);

        await account.Phone.ImportAsync(Imports.Archive(
            (Year + "a.HEIC", "a"), (Year + "a.HEIC.json", "{}"), (Year + "a.MOV", "live"), (Year + "a-edited.jpg", "new a"),
            (Year + "b.JPG", "b"), (Year + "b.JPG.json", "{}"), (Year + "b.MOV", "wedding"), (Year + "b.MOV.json", "{}"), (Year + "b-edited.JPG", "new b")));

        Assert.Equal(["a-edited.jpg", "a.HEIC hidden", "a.MOV hidden", "b-edited.JPG", "b.JPG hidden", "b.MOV"], await account.DescribeAsync());
    }

    [Fact, Trait("Category", "Slow")]
    public async Task Videos_that_are_recorded_as_uploads_fill_the_quota_exactly_and_leave_no_upload()
    {
        const int Length = 34 * 1024 * 1024;
        await using var roomy = new GatewayHost
        {
            Configure = services => services.Configure<GatewayOptions>(options => options.SubscriberQuota = 2 * Length),
        };
        await roomy.InitializeAsync();
        var account = await NewAsync(roomy);
        var archive = Imports.Pack(Enumerable.Range(1, 2).Select(number => ($"{Year}{number}.mp4", (object)Enumerable.Repeat((byte)number, Length).ToArray())));

        var (preview, result) = (await account.Phone.ImportAsync(archive, "?preview=true"), await account.Phone.ImportAsync(archive));

        Assert.Equal((0, (2, 0, 0)), ((int)preview["missingBytes"]!, result.Tally()));
        Assert.Equal(0, (await account.Client.GetInfoAsync(ReadConsistency.Bounded, Stop)).UploadBytes);
    }

    private static byte[] Jpeg(string taken) => Pictures.WithExif(Pictures.Quarters(8, 8, SKEncodedImageFormat.Jpeg), Pictures.Exif(taken: taken));
}
