using System.IO.Compression;
using System.Text;
using System.Text.Json.Nodes;
using OrleansPim.Client.Photos;
using OrleansPim.Contracts.Collections;
using OrleansPim.Contracts.Identity;
using OrleansPim.Formats.Fields;
using OrleansPim.Gateway.ImportExport;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.Photos;
using SkiaSharp;

namespace OrleansPim.Tests.Gateway.EndToEnd;

/// <summary>Goal: a move from Google keeps its structure, and nothing is dropped silently. Method: archives in Takeout's layout, by the JSON API.</summary>
[Collection(nameof(GatewayTests))]
public sealed class TakeoutTests(GatewayHost host)
{
    private const string Tasks = """
        {"kind": "tasks#taskLists", "items": [
          {"kind": "tasks#tasks", "title": "My Tasks", "recurrences": [{"id": "r", "title": "No task"}], "items": [
            {"id": "a", "title": "Trip; Rome", "notes": "One\nTwo", "due": "2030-05-04T05:30:00.000+05:30", "status": "needsAction"},
            {"id": "b", "title": "Passport", "parent": "a", "status": "completed", "completed": "2026-02-03T10:11:12.074110Z"},
            {"id": "c", "title": "Gone", "deleted": true},
            {"id": "d", "title": "Odd", "due": "04/05/2030"}]},
          {"items": [{"id": "e", "title": "Milk", "scheduled_time": [{"current": true, "start": "2030-05-04T07:30:00Z"}]}], "title": "Shop"},
          {"title": "Empty"}]}
        """;

    private static readonly byte[] Lake = Pictures.Landscape(0xFF9CC8E0, 0xFF2F6F73), Evening = Pictures.Landscape(0xFFF2B279, 0xFF5B3A52);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("Takeout", "Calendar", "Tasks/Tasks.json", "Contacts", "Google Photos", "Photos from 2026", "Trash")]
    [InlineData("Takeout", "Kalender", "Aufgaben/Aufgaben.json", "Kontakte", "Google\u00a0Fotos", "Fotos von 2026", "Papierkorb")]
    [InlineData("takeout-001/Takeout 2", "Calendario", "Tareas/1.Tasks", "Contactos", "Google Fotos", "Fotos del 2026", "Papelera")]
    public async Task Takeout_keeps_its_structure_and_a_second_import_adds_nothing(
        string root, string calendars, string tasks, string contacts, string photos, string year, string trash)
    {
        var phone = await host.NewPhoneAsync();
        var cards = Card("Ida O'Brien", "CATEGORIES:myContacts,Choir,starred", "PHOTO:https://example.org/ida") + Card("Ben", "CATEGORIES:myContacts");
        (string Path, object Content)[] files =
        [
            ($"{photos}/{year}/1.jpg", "lake"), ($"{photos}/{year}/2.jpg", "tree"), ($"{photos}/Lake/1.jpg", "lake"), ($"{photos}/{trash}/3.jpg", "blur"),
            ($"{photos}/{year}/1.jpg.supplemental-metadata.json", """{"photoTakenTime":{"timestamp":"1559995200"}}"""), ("Profile/Me.jpg", "me"),
            ($"{calendars}/a.ics", Calendar("Family\\, close", "f", "both")), ($"{calendars}/b.ics", Calendar("Work", "w", "both")),
            ($"{calendars}/Choir.ics", Calendar(null, "c")), ($"{calendars}/New.ics", Calendar("New")), (tasks, Tasks), ("archive_browser.html", "<p>"),
            ($"{contacts}/All/Ida O_Brien.jpg", Lake), ($"{contacts}/All/All.vcf", cards), ($"{contacts}/All/Nobody.jpg", Evening),
            ($"{contacts}/Choir/Choir.vcf", cards), ($"{contacts}/Choir/Ida O_Brien.jpg", Lake),
        ];
        var archive = Zip(files.Select(file => ($"{root}/{file.Path}", file.Content)));

        var (first, second) = (await phone.ImportAsync(archive), await phone.ImportAsync(archive));

        Assert.Equal(((12, 2, 1), (0, 14, 1)), (first.Tally(), second.Tally()));
        Assert.Equal(["Choir: 1", "Family, close: 2", "Lake: 1", "My Tasks: 2", "Shop: 1", "Work: 2", "contacts: 2", $"{year}: 1"],
            await ListAsync(phone, year));
        var people = (await phone.BodiesAsync()).Select(card => ContactFields.Read(Encoding.UTF8.GetBytes(card))).OrderBy(person => person.Name).ToList();
        Assert.Equal([("Ben", "", null), ("Ida O'Brien", "Choir", Convert.ToBase64String(Lake))], people.Select(Describe));
        var album = await host.Client.Operator.Subscriber(phone.Subscriber)
            .GetItemAsync(new CollectionId(CollectionKind.Photos, "Lake"), new ItemName("1.jpg"), Stop);
        Assert.StartsWith("2019-06-08", PhotoRecord.Of(album!.Info).Date, StringComparison.Ordinal);
        (string Path, string Reason)[] skipped =
        [
            ("archive_browser.html", "supported format"), ("Profile/Me.jpg", "another Google product"), ($"{contacts}/All/Nobody.jpg", "No contact"),
            ($"{calendars}/New.ics", "no contacts, events"), ($"{tasks}: Gone", "deleted"), ($"{photos}/{trash}/3.jpg", "trash"),
            ($"{photos}/{year}/1.jpg", "another folder"), ($"{photos}/{year}/1.jpg.supplemental-metadata.json", "describes"),
        ];
        Assert.Equal(skipped.Select(file => $"{root}/{file.Path}"), Paths(first, "skippedFiles"));
        Assert.All(skipped.Zip(first["skippedFiles"]!.AsArray()),
            pair => Assert.Contains(pair.First.Reason, $"{pair.Second!["reason"]}", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Tasks_keep_their_parents_dates_and_completion_and_an_ambiguous_date_is_refused_by_name()
    {
        var phone = await host.NewPhoneAsync();

        var answer = await phone.ImportAsync(Tasks);

        var tasks = new List<string>();
        foreach (var list in (await host.Client.Operator.Subscriber(phone.Subscriber).GetCollectionsAsync(Stop)).Where(list => list.Components is ["VTODO"]))
            tasks.AddRange(await phone.BodiesAsync("calendar", list.Id.Name));
        var (trip, passport, milk) = (LinesOf("Trip"), LinesOf("Passport"), LinesOf("Milk"));
        Assert.Subset(trip, new HashSet<string> { "SUMMARY:Trip\\; Rome", "DESCRIPTION:One\\nTwo", "DUE;VALUE=DATE:20300504", "STATUS:NEEDS-ACTION" });
        var parent = trip.Single(line => line.StartsWith("UID:", StringComparison.Ordinal))["UID:".Length..];
        Assert.Subset(passport, new HashSet<string> { $"RELATED-TO;RELTYPE=PARENT:{parent}", "STATUS:COMPLETED", "COMPLETED:20260203T101112Z" });
        Assert.Contains("DUE:20300504T073000Z", milk);
        Assert.Equal(["the file, number 3, \"Odd\""], Paths(answer, "refusals"));

        HashSet<string> LinesOf(string title) => [.. tasks.Single(task => task.Contains($"SUMMARY:{title}", StringComparison.Ordinal)).Split("\r\n")];
    }

    [Fact]
    public async Task Repeating_task_continues_after_its_last_occurrence_or_is_named()
    {
        const string File = """
            {"kind": "tasks#taskLists", "items": [{"title": "Home", "items": [
              {"id": "1", "title": "Bins", "task_recurrence_id": "b", "due": "2030-05-06T00:00:00Z", "status": "completed"},
              {"id": "2", "title": "Rent", "task_recurrence_id": "r", "due": "2030-05-06T00:00:00Z"}],
              "recurrences": [{"id": "b", "schedule": {"first_instance_date": "2030-05-06T00:00:00Z", "interval": {"weekly": {}}}}]}]}
            """;
        var phone = await host.NewPhoneAsync();

        var (first, second) = (await phone.ImportAsync(File), await phone.ImportAsync(File));

        Assert.Equal(((3, 0, 0), (0, 3, 0)), (first.Tally(), second.Tally()));
        var list = (await host.Client.Operator.Subscriber(phone.Subscriber).GetCollectionsAsync(Stop)).Single(one => NameOf(one) == "Home");
        Assert.Single(await phone.BodiesAsync("calendar", list.Id.Name), task => task.Contains("RRULE:FREQ=WEEKLY", StringComparison.Ordinal));
        Assert.StartsWith("The task \"Rent\" no longer repeats", $"{Assert.Single(first["notes"]!.AsArray())}", StringComparison.Ordinal);
    }

    [Theory, InlineData(10), InlineData(300_000)]
    public async Task Photo_without_a_date_is_reported_and_gets_it_from_a_later_part(int length)
    {
        const string Folder = "Takeout/Google Photos/Lake/", Metadata = """{"photoTakenTime":{"timestamp":"1559995200"}}""";
        var (phone, photo) = (await host.NewPhoneAsync(), new string('x', length));
        var other = Metadata.Replace("155", "166", StringComparison.Ordinal);
        var dates = Zip([($"{Folder}a.jpg.supplemental-metadata.json", Metadata), ($"{Folder}b.jpg.json", other)]);

        var first = await phone.ImportAsync(Zip(
            [($"{Folder}a.jpg", photo), ($"{Folder}b.jpg", "b"), ($"{Folder}b.jpg.json", Metadata), ($"{Folder}IMG-20220122-WA0005.jpg", "c")]));
        var (second, again) = (await phone.ImportAsync(dates), await phone.ImportAsync(dates));

        Assert.StartsWith("Photos without a date: 1, such as Lake/a.jpg.", $"{first["notes"]![0]}", StringComparison.Ordinal);
        Assert.Equal((1, 0), ((int)second["merged"]!, (int)again["merged"]!));
        Assert.DoesNotContain("without a date", $"{second["notes"]}", StringComparison.Ordinal);
        foreach (var name in (string[])["a.jpg", "b.jpg"])
        {
            var item = await host.Client.Operator.Subscriber(phone.Subscriber)
                .GetItemAsync(new CollectionId(CollectionKind.Photos, "Lake"), new ItemName(name), Stop);
            Assert.StartsWith("2019-06-08", PhotoRecord.Of(item!.Info).Date, StringComparison.Ordinal);
        }

        Assert.Equal(photo, (await phone.GetAsync(phone.Photos + "Lake/a.jpg")).Text);
    }

    [Fact]
    public async Task Truncated_task_file_imports_its_complete_tasks_and_says_so()
    {
        var phone = await host.NewPhoneAsync();

        var answer = await phone.ImportAsync("\uFEFF" + Tasks[..Tasks.IndexOf("Gone", StringComparison.Ordinal)]);

        Assert.Equal((2, 0, 1), answer.Tally());
    }

    [Fact]
    public async Task Events_in_another_calendar_are_reported_and_copied_only_into_a_chosen_one()
    {
        var phone = await host.NewPhoneAsync();
        await phone.ImportAsync(Calendar("Family", "old"));

        var named = await phone.ImportAsync(Zip([("Takeout/Calendar/Family.ics", Calendar("Family", "old", "new"))]));
        var chosen = await phone.ImportAsync(Calendar("Family", "new"));

        Assert.Equal("Events or tasks that are already in the calendar \"calendar\": 1. They were not copied.", $"{named["notes"]![0]}");
        Assert.Equal("Events or tasks that are already in the calendar \"Family\": 1. They are now in both.", $"{chosen["notes"]![0]}");
        Assert.Equal(["Family: 1", "calendar: 2"], await ListAsync(phone));
    }

    [Fact]
    public async Task Calendar_is_found_by_its_name_or_after_renaming_and_files_of_single_events_create_none()
    {
        var phone = await host.NewPhoneAsync();
        var subscriber = host.Client.Operator.Subscriber(phone.Subscriber);
        await RenameAsync("calendar", "at café");
        await phone.ImportAsync(Zip([("a.ics", Calendar("Work", "w1"))]));
        await RenameAsync((await subscriber.GetCollectionsAsync(Stop)).Single(one => one.Properties.Values.Contains("Work")).Id.Name, "Office");

        await phone.ImportAsync(Zip(
        [
            ("a.ics", Calendar("Work", "w2")), ("b.ics", Calendar("At\u00a0Cafe\u0301", "h")), ("one.ics", Calendar(null, "1")),
            ("Club.ics", Calendar(null, "c1", "c2")), ("Takeout/Calendar/Work(1).ics", Calendar("Work", "x")),
        ]));

        Assert.Equal(["Club: 2", "Office: 2", "Work (2): 1", "at café: 2"], await ListAsync(phone));

        Task RenameAsync(string id, string name) => phone.SendAsync(
            "PROPPATCH", $"/dav/calendars/{phone.Segment}/{id}/",
            $"<propertyupdate xmlns='DAV:'><set><prop><displayname>{name}</displayname></prop></set></propertyupdate>");
    }

    [Fact]
    public async Task Namesakes_get_their_pictures_only_if_the_order_is_certain()
    {
        var phone = await host.NewPhoneAsync();
        var cards = Card("Al", "NOTE:1") + Card("Al", "NOTE:2") + Card("Bo", "NOTE:3") + Card("Bo", "NOTE:4") + Card("Cy", "NOTE:5")
            + Card("Cy", "NOTE:6", "PHOTO:https://example.org/cy") + Card("Di", "NOTE:7");
        (string Name, object Content)[] files =
            [("All.vcf", cards), ("Al(1).jpg", Evening), ("Al.jpg", Lake), ("Bo.jpg", Lake), ("Cy.jpg", Lake), ("Di.jpg", "x")];

        var answer = await phone.ImportAsync(Zip(files.Select(file => ($"Takeout/Contacts/All/{file.Name}", file.Content))));

        var people = (await phone.BodiesAsync()).Select(card => ContactFields.Read(Encoding.UTF8.GetBytes(card))).OrderBy(person => person.Note);
        var (lake, evening) = (Convert.ToBase64String(Lake), Convert.ToBase64String(Evening));
        Assert.Equal([lake, evening, null, null, null, lake, null], people.Select(person => person.Portrait?.Value));
        Assert.Equal(["Takeout/Contacts/All/Bo.jpg", "Takeout/Contacts/All/Di.jpg"], Paths(answer, "skippedFiles"));
    }

    [Fact]
    public async Task Picture_of_a_contact_that_has_its_own_is_named_as_skipped()
    {
        var phone = await host.NewPhoneAsync();
        var cards = Card("Ida", $"PHOTO;ENCODING=b;TYPE=JPEG:{Convert.ToBase64String(Lake)}") + Card("Ben");

        var answer = await phone.ImportAsync(Zip([("Club/Club.vcf", cards), ("Club/Ida.jpg", Evening), ("Club/Ben.jpg", Evening)]));

        Assert.Equal(["contacts: 2"], await ListAsync(phone));
        Assert.Equal(["Club/Ida.jpg"], Paths(answer, "skippedFiles"));
    }

    [Fact]
    public void Search_for_the_metadata_of_a_photo_is_linear_in_the_length_of_its_name()
    {
        var (sidecars, path) = (new TakeoutSidecars([]), $"Takeout/Other/{new string('a', 60_000)}.jpg");
        var before = GC.GetAllocatedBytesForCurrentThread();

        Assert.False(sidecars.IsDescribed(path));

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 1_000L * path.Length);
    }

    [Fact]
    public async Task Later_part_of_a_split_archive_adds_scaled_pictures_to_contacts_and_repeats_no_photo()
    {
        var phone = await host.NewPhoneAsync();
        byte[] large = [.. Pictures.Quarters(1_024, 1_024, SKEncodedImageFormat.Jpeg), .. new byte[300_000]];
        await phone.ImportAsync(Zip([("Takeout/Contacts/All/All.vcf", Card("Ida")), ("Takeout/Google Photos/Lake/1.jpg", "lake")]));

        var answer = await phone.ImportAsync(Zip([("Takeout/Contacts/All/Ida.jpg", large), ("Takeout/Google Photos/Photos from 2026/1.jpg", "lake")]));

        var portrait = ContactFields.Read(Encoding.UTF8.GetBytes(Assert.Single(await phone.BodiesAsync()))).Portrait!;
        Assert.Equal(((0, 1, 0), 1, (512, 512)), (answer.Tally(), (int)answer["merged"]!, Pictures.SizeOf(Convert.FromBase64String(portrait.Value))));
        Assert.Equal(["Lake: 1", "contacts: 1"], await ListAsync(phone));
    }

    [Fact]
    public async Task Truncated_archive_is_refused_with_the_remedy()
    {
        var phone = await host.NewPhoneAsync();
        var archive = Zip([("a.jpg", "a"), ("b.jpg", "b")], isStreamed: false);

        var answer = await phone.SendAsync("POST", phone.Api("import"), new ByteArrayContent(archive[..^30]), ("Content-Type", "application/zip"));

        Assert.Contains("The archive is damaged or incomplete. Download it again.", answer.Text, StringComparison.Ordinal);
        Assert.Equal((400, 404), (answer.Code, (await phone.GetAsync(phone.Photos + "a.jpg")).Code));
    }

    /// <summary>Goal: no damaged file is stored. Method: a wrong checksum in the directory, beside a length that is right, too long or too short.</summary>
    [Theory]
    [InlineData(CompressionLevel.NoCompression, 0), InlineData(CompressionLevel.NoCompression, 1), InlineData(CompressionLevel.NoCompression, -1)]
    [InlineData(CompressionLevel.Optimal, 0), InlineData(CompressionLevel.Optimal, 1), InlineData(CompressionLevel.Optimal, -1)]
    public async Task File_that_differs_from_its_checksum_is_refused(CompressionLevel level, int excess)
    {
        const int Checksum = 16, Length = 24;
        var phone = await host.NewPhoneAsync();
        foreach (var (path, text) in new[] { ("a.jpg", "a picture"), ("a.vcf", Card("Ida")) })
        {
            var archive = Zip([(path, text)], isStreamed: false, level);
            var record = archive.AsSpan().LastIndexOf("PK\u0001\u0002"u8);
            archive[record + Checksum] ^= 1;
            archive[record + Length] = (byte)(text.Length + excess);

            Assert.Equal((path, (0, 0, 1)), (path, (await phone.ImportAsync(archive)).Tally()));
        }
    }

    [Fact]
    public async Task Archive_that_is_cut_and_altered_anywhere_is_never_a_server_error()
    {
        var (phone, random) = (await host.NewPhoneAsync(), new Random(2));
        foreach (var isStreamed in (bool[])[false, true])
        {
            var archive = Zip([("Takeout/Tasks/Tasks.json", Tasks), ("A/A.vcf", Card("Ida")), ("A/Ida.jpg", "x"), ("a.jpg", "a")], isStreamed);
            for (var round = 0; round < 100; round++)
            {
                var damaged = archive[..(round % 4 == 0 ? random.Next(3, archive.Length) : archive.Length)];
                damaged[random.Next(2, damaged.Length)] = (byte)random.Next(256);
                var answer = await phone.SendAsync(
                    "POST", $"/api/v1/subscribers/{phone.Segment}/import?preview=true", new ByteArrayContent(damaged), ("Content-Type", "application/zip"));
                Assert.True(answer.Code is 200 or 400, $"{isStreamed} {round}: {answer.Code} {answer.Text}");
            }
        }
    }

    private static (string, string, string?) Describe(ContactFields person) => (person.Name, string.Join(',', person.Categories), person.Portrait?.Value);

    private static IEnumerable<string> Paths(JsonNode answer, string list) => answer[list]!.AsArray().Select(file => $"{file!["path"]}");

    private static string Card(string name, params string[] lines) =>
        string.Join("\r\n", ["BEGIN:VCARD", "VERSION:3.0", $"FN:{name}", .. lines, "END:VCARD", ""]);

    private static string Calendar(string? name, params string[] uids) => Samples.Calendar((name is null ? "" : $"X-WR-CALNAME:{name}\r\n")
        + string.Concat(uids.Select(uid => $"BEGIN:VEVENT\r\nUID:{uid}\r\nDTSTAMP:20260101T000000Z\r\nDTSTART:20260105T090000Z\r\nEND:VEVENT\r\n")));

    private static byte[] Zip(IEnumerable<(string Path, object Content)> files, bool isStreamed = false, CompressionLevel level = CompressionLevel.Optimal)
    {
        using var bytes = new Output(!isStreamed);
        using (var archive = new ZipArchive(bytes, ZipArchiveMode.Create, leaveOpen: true))
        {
            foreach (var (path, content) in files)
            {
                using var output = archive.CreateEntry(path, level).Open();
                output.Write(content as byte[] ?? Encoding.UTF8.GetBytes((string)content));
            }
        }

        return bytes.ToArray();
    }

    /// <summary>The collections that have items, ordered by name, except for one that comes last.</summary>
    private async Task<IEnumerable<string>> ListAsync(Phone phone, string? last = null) =>
        (await host.Client.Operator.Subscriber(phone.Subscriber).GetCollectionsAsync(Stop)).Where(collection => collection.ItemCount > 0)
            .OrderBy(collection => collection.Id.Name == last).ThenBy(NameOf, StringComparer.Ordinal).Select(one => $"{NameOf(one)}: {one.ItemCount}");

    private static string NameOf(CollectionInfo collection) => collection.Properties.GetValueOrDefault("{DAV:}displayname", collection.Id.Name);

    /// <summary>Without seeking, an archive gets data descriptors, as Google's has.</summary>
    private sealed class Output(bool canSeek) : MemoryStream
    {
        public override bool CanSeek => canSeek;
    }
}
