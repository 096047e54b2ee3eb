using System.Text;
using OrleansPim.Formats;
using OrleansPim.Formats.ContactTables;
using OrleansPim.Formats.Editing;
using OrleansPim.Formats.Feeds;
using OrleansPim.Formats.Fields;
using OrleansPim.Formats.ForeignFiles;
using OrleansPim.Formats.Rfc5545ICalendar;
using OrleansPim.Formats.Scheduling;
using OrleansPim.Gateway.Dav.Rfc4791CalDav;
using OrleansPim.Gateway.Dav.Rfc6352CardDav;
using OrleansPim.Gateway.ImportExport;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Xml;
using OrleansPim.Tests.Gateway.EndToEnd;
using static OrleansPim.Tests.Gateway.Fuzz.Amplifier;

namespace OrleansPim.Tests.Gateway.Fuzz;

/// <summary>
/// Goal: no shape of input makes a reader allocate more than a fixed number of bytes for each of its bytes and lines.
/// Method: inputs of many short parts, seeded or named; the thread's allocations are counted, garbage included.
/// </summary>
public sealed class AllocationFuzzTests
{
    private const int ShortInputsPerLong = 40;

    /// <summary>The buffers of a parser, and the exception that refuses an input.</summary>
    private const int ParserBytes = 32 * 1024;

    private const string Card = "BEGIN:VCARD\nVERSION:3.0\nUID:1\nFN:Z\nN:Z;A;;;\nORG:O\nitem1.TEL;TYPE=\"work,voice\":1\nitem1.X-ABLabel:L\n"
        + "EMAIL;TYPE=home:a@b\nADR;TYPE=HOME:;;b;;;;\nLABEL;TYPE=HOME:c\nCATEGORIES:a,b\nRELATED;TYPE=\"x\":y\nBDAY:2000-01-02\n"
        + "NOTE;ENCODING=QUOTED-PRINTABLE:n\nEND:VCARD\n";

    private const string Event = "BEGIN:VCALENDAR\nVERSION:2.0\nBEGIN:VTIMEZONE\nTZID:Own\nBEGIN:STANDARD\nDTSTART:19701025T030000\nTZOFFSETFROM:+0200\n"
        + "TZOFFSETTO:+0100\nRDATE:19711025T030000\nEND:STANDARD\nEND:VTIMEZONE\nBEGIN:VEVENT\nUID:1\nDTSTART;TZID=Own:20260105T090000\nSUMMARY:S\n"
        + "RRULE:FREQ=YEARLY;COUNT=1;BYHOUR=9;BYDAY=MO\nEXDATE;TZID=Own:20260106T090000\nRDATE:20260107T090000Z/PT1H\nORGANIZER;CN=A:mailto:a@example.org\n"
        + "ATTENDEE;CN=\"B\";PARTSTAT=ACCEPTED:mailto:b@example.org\nX-PIM-EXCEPTIONS:1/R\nBEGIN:VALARM\nTRIGGER:-PT5M\nEND:VALARM\n"
        + "END:VEVENT\nEND:VCALENDAR\n";

    private const string OldCard = "BEGIN:VCARD\nVERSION:2.1\nN;CHARSET=UTF-8:Z;A\nTEL;HOME:1\nNOTE;ENCODING=QUOTED-PRINTABLE:n\nEND:VCARD\n";

    private const string OldEvent = "BEGIN:VCALENDAR\nVERSION:1.0\nTZ:+01\nDAYLIGHT:TRUE;+02\nBEGIN:VEVENT\nDTSTART:20260915T000000\nRRULE:W1 MO #5\n"
        + "EXDATE:20260922T000000\nAALARM:20260915T064500Z\nEND:VEVENT\nEND:VCALENDAR\n";

    private static readonly CalendarUser Own = new("a@example.org", "A", null);

    private static readonly byte[] Other = Encoding.UTF8.GetBytes(Samples.Card("other"));

    private static readonly string[] Tokens =
        [";", ",", "/", "=", " ", "\\", ";A", ";A=", ";A=b,c,d", ";TYPE=a", ",a", ";a", "/a", " a", ", ", ",1", ",MO", "a^^", "\\,", "\n a", "a", ",20260108"];

    private static readonly Amplifier Cards = new([Card, Card.Replace("3.0", "4.0", StringComparison.Ordinal)], Tokens);

    private static readonly Amplifier Events = new([Event], Tokens);

    // Most readers decode only what they show. Those that compare or rewrite a body decode every part, and drop it at once.
    private static readonly Dictionary<string, (int PerByte, Action<byte[]> Read)> Readers = new()
    {
        ["card"] = (4, body => VCard.Read(body)),
        ["card fields"] = (16, body => ContactKey.Of(ContactFields.Read(body), ("mark", string.Empty))),
        ["card birthdays"] = (16, body => BirthdayEvents.Of(body, "a", null)),
        ["card groups"] = (192, body => GroupEdit.SetCategories(body, ["new"], ["b"])),
        ["card hash"] = (96, body => IdenticalContacts.HashOf(ComponentReader.Read(body))),
        ["card comparison"] = (192, body => IdenticalContacts.Are(body, Other)),
        ["card version 3"] = (192, body => OlderVCard.Instance.Apply(body)),
        ["card version 4"] = (192, body => NewerVCard.Instance.Apply(body)),
        ["card merge"] = (192, body => ContactMerge.Add(Other, VCard.Read(Other), body, int.MaxValue)),
        ["event"] = (8, body => CalendarObject.Read(body)),
        ["event fields"] = (16, body => EventFields.Read(body)),
        ["event dates"] = (16, body => _ = new EventSeries(body, DatabaseClock.Utc).ExtraNames),
        ["event guests"] = (16, body => _ = (ScheduledEvent.Read(body, Own) is var read ? (read.Excluded, ReceivedExceptions.Of(read)) : default)),
        ["event for readers"] = (16, body => ReadersView.Of(body, withReminders: false)),
        ["event query"] = (128, body => new CalendarFilter(Filter, DatabaseClock.Utc, new StepBudget(StepBudget.ForObject)).Matches(body)),
        ["import of a card"] = (192, body => ForeignCard.Mend(body)),
        ["import of a calendar"] = (192, body => _ = CalendarFile.Split(LegacyCalendar.Modernize(body)).Count()),
        ["table"] = (384, body => _ = ContactTable.Find(Encoding.UTF8.GetString(body))?.Read().Take(3).Count()),
    };

    private static readonly Dictionary<string, (string Reader, int PerByte, string Input)> Shapes = new()
    {
        ["64 parameters on each line"] = ("event", 8, Event.Replace("SUMMARY:S\n", Fill($"X-A{Repeat(";A=b,c,d", 64)}:1\n"))),
        ["1,000 values in each parameter"] = ("card", 4, Card.Replace("ORG:O\n", Fill($"X-A;A={Repeat("a,", 999)}:1\n"))),
        ["empty exceptions"] = ("event guests", 16, Event.Replace("EXDATE;TZID=Own:", $"EXDATE:{Fill(" ,")}")),
        ["rules with long lists"] = ("event", 8, Event.Replace("SUMMARY:S\n", Fill($"RRULE:FREQ=DAILY;BYHOUR=1{Repeat(",1", 2_000)}\n"))),
        ["received exceptions"] = ("event guests", 16, Event.Replace("1/R", $"1{Fill("/a")}")),
        ["name of many parts"] = ("card fields", 16, Card.Replace("N:Z;A", $"N:{Fill("a;")}")),
        ["many categories"] = ("card fields", 16, Card.Replace("a,b", Fill("a,"))),
        ["many types in quotes"] = ("card fields", 16, Card.Replace("work,voice", Fill("a,"))),
        ["long parameter name with many values"] = ("card comparison", 128, Card.Replace("ORG:", $"ORG;{Fill("A")}={Repeat("a,", 999)}:")),
        ["old card with many types"] = ("import of a card", 32, OldCard.Replace(";HOME", Fill(";a"))),
        ["old rule with many words"] = ("import of a calendar", 64, OldEvent.Replace(" MO", Fill(" MO"))),
        ["label for many numbers"] = ("table", 96, $"Name,Phone 1 - Label,Phone 1 - Value\nAnn,{Fill("label ")},{Repeat("1:::", 500)}\n"),
        ["label for many columns"] = ("table", 96,
            $"Name,Phone,Custom Field 1 - Label{Repeat(",Custom Field 1 - Value", 200)}\nAnn,1,{Fill("label ")}{Repeat(",a", 200)}\n"),
        ["row with many columns"] = ("table", 16, $"Name,Phone\nAnn,1\n{Repeat("a,", 8 * Length)}\n"),
    };

    public static TheoryData<string> ShapeNames => [.. Shapes.Keys];

    public static TheoryData<string> ReaderNames => [.. Readers.Keys];

    private static DavElement Filter { get; } = XmlRequestReader.Read(Encoding.UTF8.GetBytes(
        "<filter xmlns='urn:ietf:params:xml:ns:caldav'><comp-filter name='VCALENDAR'><comp-filter name='VEVENT'><time-range start='20260101T000000Z'/>"
        + "<prop-filter name='ATTENDEE'><param-filter name='CN'><text-match>none</text-match></param-filter></prop-filter>"
        + "</comp-filter></comp-filter></filter>"));

    [Theory, MemberData(nameof(ShapeNames))]
    public void Known_shape_stays_within_the_bound(string shape) =>
        Assert.Null(FindExcess(Shapes[shape].Reader, Shapes[shape].PerByte, Encoding.UTF8.GetBytes(Shapes[shape].Input)));

    [Theory, MemberData(nameof(ReaderNames))]
    [Trait("Category", "Slow")]
    public void Seeded_shapes_stay_within_the_bound(string reader)
    {
        var amplifier = reader switch
        {
            "import of a card" => new Amplifier([Card, OldCard], Tokens),
            "import of a calendar" => new Amplifier([Event, OldEvent], Tokens),
            "table" => new Amplifier(["Name,Phone 1 - Label,Phone 1 - Value,Categories,Address\nAnn Lee,Home,1,a;b,Street 1\n"], [.. Tokens, ":::a", "\"\""]),
            _ => reader.StartsWith("card", StringComparison.Ordinal) ? Cards : Events,
        };

        AssertAll(amplifier, input => FindExcess(reader, Readers[reader].PerByte, input));
    }

    [Fact]
    public void Parsed_item_takes_no_more_than_is_reserved_for_it() => AssertAll(new Amplifier([Card, Event], Tokens), input =>
        FindExcess(input, ParserBytes + ParseCost.Of(input), () => ReadValues(ComponentReader.Read(input))));

    [Fact]
    public void Parsed_xml_takes_no_more_than_is_reserved_for_it()
    {
        string[] tokens = ["<a/>", "<a>b</a>", "<a b=''/>", "a<?b?>", "a<!---->", "<![CDATA[]]>", "&lt;", "a", " ", "=", "<a xmlns='u'/>"];
        var attributes = Encoding.UTF8.GetBytes($"<a{string.Concat(Enumerable.Range(0, Length / 8).Select(number => $" a{number:x}=''"))}/>");

        AssertAll(new Amplifier(["<propfind xmlns='DAV:'>\n<prop>\n<getetag a='b'/>\n</prop>\n</propfind>\n"], tokens), FindXmlExcess);
        Assert.Null(FindXmlExcess(attributes));

        static string? FindXmlExcess(byte[] input) => FindExcess(input, ParserBytes + XmlRequestReader.CostOf(input), () => XmlRequestReader.Read(input));
    }

    private static void ReadValues(Component component)
    {
        component.Lines.ForEach(line => GC.KeepAlive(line.Value));
        component.Components.ForEach(ReadValues);
    }

    private static void AssertAll(Amplifier amplifier, Func<byte[], string?> findExcess)
    {
        var seeds = Enumerable.Range(1, FuzzRun.Inputs / ShortInputsPerLong);
        if (seeds.Select(seed => findExcess(amplifier.Make((ulong)seed)) is { } one ? $"Seed {seed}: {one}" : null).OfType<string>().ToList() is [_, ..] found)
            Assert.Fail($"{found.Count} inputs exceed the bound.\n{string.Join('\n', found.Take(12))}");
    }

    private static string? FindExcess(string reader, int perByte, byte[] input)
    {
        const int PerLine = 2_560, PerInput = 256 * 1024;
        var bound = PerInput + ((long)perByte * input.Length) + (PerLine * Math.Min(input.AsSpan().Count((byte)'\n'), ContentLineReader.MaximumLines));
        return FindExcess(input, bound, () => Readers[reader].Read(input));
    }

    private static string? FindExcess(byte[] input, long bound, Action read)
    {
        var allocated = Measure(read, bound);
        return allocated <= bound ? null : $"{allocated / input.Length} bytes for each of {input.Length}: {Excerpt(input)}";
    }

    private static string Excerpt(byte[] input)
    {
        var longest = Encoding.UTF8.GetString(input).Split('\n').MaxBy(line => line.Length)!;
        return longest.Length > 200 ? longest[..60] : Encoding.UTF8.GetString(input, input.Length / 2, 100).ReplaceLineEndings("|");
    }

    /// <summary>The first call of a reader also builds its tables, so an excess counts only if it repeats.</summary>
    private static long Measure(Action read, long bound)
    {
        return Once() is var first && first <= bound ? first : Once();

        long Once()
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            try
            {
                read();
            }
            catch (Exception refusal) when (refusal is ContentFormatException or ItemTooLargeException or HttpRefusal or DecoderFallbackException)
            {
                // A refusal must be as cheap as a success.
            }

            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }
}
