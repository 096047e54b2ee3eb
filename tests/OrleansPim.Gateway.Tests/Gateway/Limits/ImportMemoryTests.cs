using System.Text;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Contracts.Identity;
using OrleansPim.Formats.Charsets;
using OrleansPim.Formats.ForeignFiles;
using OrleansPim.Gateway.Requests.Limits;
using OrleansPim.Tests.Gateway.EndToEnd;
using static OrleansPim.Tests.Gateway.Fuzz.Amplifier;

namespace OrleansPim.Tests.Gateway.Limits;

/// <summary>
/// Goal: an import reserves whatever it holds in memory, and a lack of memory never makes it skip a file.
/// Method: each kind of file, while others use the whole limit and afterwards.
/// </summary>
public sealed class ImportMemoryTests(GatewayHost host) : IClassFixture<GatewayHost>
{
    private static readonly LimitHolder Others = LimitHolder.Of(SubscriberId.Parse("others"));

    private static readonly string Text = new('x', 600_000);

    private SharedLimit Memory => host.Services.GetRequiredService<GatewayLimits>().ImportMemory;

    [Theory, InlineData("calendar"), InlineData("table"), InlineData("tasks"), InlineData("long contact"), InlineData("contact of many lines")]
    [InlineData("calendar in an archive"), InlineData("later contact in an archive"), InlineData("own item"), InlineData("waiting contacts")]
    [InlineData("manifest"), InlineData("directory")]
    public async Task Large_import_is_refused_whole_while_others_use_the_memory_and_succeeds_afterwards(string kind)
    {
        var (ann, file) = (await host.NewPhoneAsync(), FileOf(kind));
        using (Memory.Reserve(Others, Memory.Total))
        {
            using var content = new ByteArrayContent(file);
            content.Headers.ContentType = new("application/octet-stream");

            var refused = await ann.SendAsync("POST", $"/api/v1/subscribers/{ann.Segment}/import", content);

            Assert.Equal((503, "import_memory"), (refused.Code, refused.Headers.GetValueOrDefault("Pim-Limit")));
        }

        var (stored, kept, _) = (await ann.ImportAsync(file)).Tally();
        Assert.Equal((kind switch { "later contact in an archive" => 2, "waiting contacts" => 30, _ => 1 }, 0), (stored + kept, Memory.Used));
    }

    [Fact]
    public async Task Small_files_and_a_long_file_of_ordinary_contacts_are_imported_while_others_use_the_memory()
    {
        var ann = await host.NewPhoneAsync();
        using var others = Memory.Reserve(Others, Memory.Total);
        var contacts = string.Concat(Enumerable.Range(0, 60).Select(number => Card($"{number}", $"NOTE:{Text[..30_000]}\r\n")));

        var answer = await ann.ImportAsync(Imports.Archive(("a.vcf", contacts), ("b.ics", Samples.Event("b")), ("c.csv", "Name,Phone\nAnn Lee,1234567\n")));

        Assert.Equal((62, 0, 0), answer.Tally());
    }

    [Fact]
    public async Task Only_import_succeeds_although_it_needs_more_than_the_total_and_its_upload_holds_memory_too()
    {
        await using var small = new GatewayHost
        {
            Configure = services => services.AddSingleton(provider => ActivatorUtilities.CreateInstance<GatewayLimits>(provider, 1L)),
        };
        await small.InitializeAsync();
        var ann = await small.NewPhoneAsync();
        var events = Enumerable.Range(0, 236).Select(
            number => $"BEGIN:VEVENT\r\nUID:{number}\r\nDTSTART:20260105T090000Z\r\nDESCRIPTION:{Text[..51_000]}\r\n{Repeat("X:1\r\n", 100)}END:VEVENT\r\n");
        var file = Encoding.UTF8.GetBytes($"BEGIN:VCALENDAR\r\nVERSION:2.0\r\n{string.Concat(events)}END:VCALENDAR\r\n");

        var answer = await ann.ImportAsync(file);

        Assert.True(CalendarFile.CostOf(file, StrictText.Utf8) > small.Services.GetRequiredService<GatewayLimits>().ImportMemory.Total);
        Assert.Equal((236, 0, 0), answer.Tally());
    }

    private static string Card(string uid, string more = "") => $"BEGIN:VCARD\r\nVERSION:3.0\r\nUID:{uid}\r\nFN:Person {uid}\r\n{more}END:VCARD\r\n";

    private static byte[] FileOf(string kind)
    {
        var (calendar, contact) = (Samples.Event("a", more: $"X-A:{Text}\r\n"), Card("long", $"NOTE:{Text}\r\n"));
        (string, string)[] names = [("a.vcf", Card("a")), .. Enumerable.Range(0, 2_000).Select(number => ($"{number}{Text[..100]}.txt", "a"))];
        return kind switch
        {
            "calendar" => Encoding.UTF8.GetBytes(calendar),
            "table" => Encoding.UTF8.GetBytes($"Name,Phone,Xyzzy\nAnn Lee,1234567,{Text}\n"),
            "tasks" => Encoding.UTF8.GetBytes($$"""{"kind":"tasks#taskLists","items":[{"items":[{"id":"a","title":"A"}]}],"x":"{{Text}}"}"""),
            "long contact" => Encoding.UTF8.GetBytes(contact),
            "contact of many lines" => Encoding.UTF8.GetBytes(Card("a", Repeat("X:1\r\n", 10_000))),
            "calendar in an archive" => Imports.Archive(("a.ics", calendar)),
            "later contact in an archive" => Imports.Archive(("a.vcf", Card("a") + contact)),
            "own item" => Imports.Archive(("contacts/contacts/long.vcf", contact)),
            "waiting contacts" => Encoding.UTF8.GetBytes(string.Concat(Enumerable.Range(0, 30).Select(
                number => Card($"{number}", $"X-ADDRESSBOOKSERVER-KIND:group\r\nX-ADDRESSBOOKSERVER-MEMBER:urn:uuid:x\r\nNOTE:{Text[..50_000]}\r\n")))),
            "manifest" => Imports.Archive(
                ("manifest.json", $$"""{"subscriber":"{{Text}}","exportedAt":"2026-01-01T00:00:00Z","collections":[],"entries":[]}"""), ("a.vcf", Card("a"))),
            _ => Imports.Archive(names),
        };
    }
}
