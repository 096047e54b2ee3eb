using System.Text;
using System.Text.RegularExpressions;
using OrleansPim.Formats.Editing;
using OrleansPim.Gateway.Dav.Rfc3253Reports;
using OrleansPim.Gateway.Dav.Rfc6352CardDav;

namespace OrleansPim.Tests.Gateway.Rfc6352CardDav;

/// <summary>
/// Goal: what an iPhone (vCard 3.0) or DAVx5 (4.0) wrote means the same on the other, and again after the way back. Method: write seeded random people and
/// groups in the notations of each, convert them, and read them as strictly as the other does. The writers and readers use no code of the product.
/// </summary>
public sealed partial class VCardContractTests
{
    private const string Anniversary = "_$!<Anniversary>!$_", Birthday = "birthday";

    private static readonly string[] Names = ["Family", "Choir; altos", "Müller, Söhne & Co", @"A\B", "家族"];
    private static readonly string[] Labels = [Anniversary, Anniversary, "_$!<Other>!$_", "Name day", "Jahrestag ü", ""];

    [Theory, InlineData(true), InlineData(false)]
    public void Card_means_the_same_in_the_other_version_and_after_the_way_back(bool isFromIPhone)
    {
        var violation = FindViolation(isFromIPhone, card => card);

        Assert.True(violation is null, violation);
    }

    [Theory]
    [InlineData("group gets a structured name", false, @"(?m)^N:((?:\\.|[^;\r])*)\r", "N:;$1;;;\r")]
    [InlineData("group keeps the KIND of 4.0", false, "X-ADDRESSBOOKSERVER-KIND", "KIND")]
    [InlineData("members keep Apple's property", true, "(?m)^MEMBER", "X-ADDRESSBOOKSERVER-MEMBER")]
    [InlineData("labelled date without a year gets 1604", true, "(X-ABDATE[^:]*):--", "$1:1604")]
    [InlineData("birthday without a year gets 1604", false, "BDAY;X-APPLE-OMIT-YEAR=1604", "BDAY")]
    [InlineData("anniversary loses its label", false, @"(?m)^.*Anniversary>.*\n", "")]
    public void Mutant_is_caught(string name, bool isFromIPhone, string pattern, string replacement) =>
        Assert.True(FindViolation(isFromIPhone, card => Regex.Replace(card, pattern, replacement)) is not null, $"The mutant \"{name}\" survived.");

    [Fact]
    public void Group_that_the_portal_creates_or_renames_has_its_name_on_both_phones()
    {
        foreach (var (name, renamed) in Names.Zip(Names.Reverse()))
        {
            var created = GroupEdit.Create("g", name, ["a", "b"]);
            foreach (var (body, title) in new[] { (created, name), (GroupEdit.Rename(created, renamed), renamed) })
            {
                var (text, meant) = (Encoding.UTF8.GetString(body), $"{new Meaning(title, true, ["a", "b"], [])}");
                Assert.Equal((meant, meant), ($"{Read(text, isIPhone: true)}", $"{Read(Convert(text, toIPhone: false), isIPhone: false)}"));
            }
        }
    }

    [Theory]
    [InlineData("N:Choir;;;;", true), InlineData("N:;Choir;;;", true), InlineData("N:Choir;;;;", false), InlineData("N:;Choir;;;", false)]
    public void Group_that_is_stored_with_a_structured_name_is_served_with_a_plain_one(string stored, bool toIPhone)
    {
        var card = $"BEGIN:VCARD\r\nVERSION:3.0\r\nUID:g\r\nFN:Choir\r\n{stored}\r\nX-ADDRESSBOOKSERVER-KIND:group\r\nEND:VCARD\r\n";

        Assert.Contains("\r\nN:Choir\r\n", Convert(card, toIPhone), StringComparison.Ordinal);
    }

    /// <summary>Describes the first card that changes its meaning. A mutant alters the result of the first conversion.</summary>
    private static string? FindViolation(bool isFromIPhone, Func<string, string> mutate)
    {
        foreach (var seed in Enumerable.Range(0, 1_000))
        {
            var random = new Random(seed);
            var meant = random.Next(3) == 0 ? NewGroup(random) : NewPerson(random);
            var written = Write(meant, isFromIPhone, random);
            var there = mutate(Convert(written, toIPhone: !isFromIPhone));
            var back = Convert(there, toIPhone: isFromIPhone);

            string[] read = [$"{Read(there, !isFromIPhone)}", $"{Read(back, isFromIPhone)}"];
            if (read.Any(one => one != $"{meant}"))
                return $"Seed {seed}: {meant}\n{string.Join('\n', read)}\n{written}{there}{back}";
        }

        return null;
    }

    private static Meaning NewGroup(Random random) =>
        new(Pick(random, Names), true, [.. Enumerable.Range(0, random.Next(5)).Select(index => $"{index}-{random.Next():x8}")], []);

    private static Meaning NewPerson(Random random)
    {
        var labels = Enumerable.Range(0, random.Next(5)).Select(_ => Pick(random, Labels)).Concat(Pick<string[]>(random, [], [Birthday]));
        return new(Pick(random, Names), false, [], [.. labels.Select(NewDay)]);

        Day NewDay(string label)
        {
            var date = random.Next(8) == 0 ? new DateOnly(2000, 2, 29) : new DateOnly(1904, 1, 1).AddDays(random.Next(45_000));
            return new(label, random.Next(2) == 0 ? null : date.Year, FormattableString.Invariant($"{date:MM}"), FormattableString.Invariant($"{date:dd}"));
        }
    }

    private static string Write(Meaning meant, bool isIPhone, Random random)
    {
        var name = Regex.Replace(meant.Name, @"[\\,;]", @"\$0");
        var prefix = isIPhone ? "X-ADDRESSBOOKSERVER-" : string.Empty;
        List<string> lines = [$"FN:{name}", .. meant.Members.Select(uid => $"{prefix}MEMBER:{Pick(random, "urn:uuid:", "urn:uuid:", "")}{uid}")];
        lines.AddRange(meant.IsGroup ? [$"{prefix}KIND:{Pick(random, "group", "GROUP")}"] : [$"N:{name};;;;"]);
        if (meant.IsGroup && (isIPhone || random.Next(2) == 0))
            lines.Add(Pick(random, $"N:{name}", $"N:{name};;;;", $"N:;{name};;;"));
        var hasAnniversary = isIPhone;
        foreach (var (index, day) in meant.Days.Index())
        {
            var (group, value) = ($"{Pick(random, "item", "label")}{index + 1}", Write(day, isIPhone, random));
            if (day.Label == Birthday)
                lines.Add($"BDAY{value}");
            else if (day.Label == Anniversary && !hasAnniversary)
                lines.Add($"ANNIVERSARY{value}");
            else
                lines.AddRange(day.Label.Length == 0 ? [$"X-ABDATE{value}"] : [$"{group}.X-ABDATE{value}", $"{group}.X-ABLabel:{day.Label}"]);
            hasAnniversary |= day.Label == Anniversary;
        }

        var shuffled = string.Concat(lines.OrderBy(_ => random.Next()).Select(line => $"{line}\r\n"));
        return $"BEGIN:VCARD\r\nVERSION:{(isIPhone ? "3.0" : "4.0")}\r\nUID:u\r\n{shuffled}END:VCARD\r\n";
    }

    /// <summary>The parameters and the value of a date, in one of the notations that are in use.</summary>
    private static string Write(Day day, bool isIPhone, Random random)
    {
        var (dashed, basic) = ($"-{day.Month}-{day.OfMonth}", day.Month + day.OfMonth);
        return (isIPhone, day.Year) switch
        {
            (true, null) => Pick(random, "", ";type=pref", ";value=date")
                + Pick(random, $";X-APPLE-OMIT-YEAR=1604:1604{dashed}", $";X-APPLE-OMIT-YEAR=2000:2000{basic}", $":1604{dashed}", $":-{dashed}"),
            (true, var year) => Pick(random, "", ";type=pref", ";value=date")
                + Pick(random, $":{year}{dashed}", $":{year}{basic}", $":{year}{dashed}T00:00:00Z"),
            (false, null) => Pick(random, $":--{basic}", $";VALUE=date:--{basic}", $";X-APPLE-OMIT-YEAR=1604:1604{basic}"),
            (false, var year) => Pick(random, $":{year}{basic}", $";VALUE=date-and-or-time:{year}{basic}", $":{year}{basic}T120000Z"),
        };
    }

    private static Meaning Read(string card, bool isIPhone)
    {
        var lines = Line().Matches(card.Replace("\r\n ", string.Empty, StringComparison.Ordinal))
            .Select(line => (Group: line.Groups[1].Value, Name: line.Groups[2].Value, Parameters: line.Groups[3].Value, Value: line.Groups[4].Value)).ToList();
        var prefix = isIPhone ? "X-ADDRESSBOOKSERVER-" : string.Empty;
        Assert.Equal([isIPhone ? "3.0" : "4.0"], ValuesOf("VERSION"));
        var isGroup = ValuesOf($"{prefix}KIND").SingleOrDefault()?.ToUpperInvariant() == "GROUP";

        // An iPhone shows the whole N of a group as its name. Version 4.0 allows one ANNIVERSARY, and an iPhone reads none.
        var name = Regex.Replace(ValuesOf(isGroup && isIPhone ? "N" : "FN").Single(), @"\\(.)", "$1");
        Assert.InRange(ValuesOf("ANNIVERSARY").Count, 0, isIPhone ? 0 : 1);
        var days = lines.Where(line => line.Name is "BDAY" or "ANNIVERSARY" or "X-ABDATE").Select(line => ReadDay(
            line.Name == "BDAY" ? Birthday : line.Name == "ANNIVERSARY" ? Anniversary
                : lines.Where(label => label.Name == "X-ABLabel" && label.Group == line.Group).Select(label => label.Value).SingleOrDefault(string.Empty),
            line.Parameters,
            line.Value));
        return new(name, isGroup, [.. ValuesOf($"{prefix}MEMBER").Select(uri => uri.Split("urn:uuid:") is ["", var uid] ? uid : "no URI")], [.. days]);

        List<string> ValuesOf(string property) => [.. lines.Where(line => line.Name == property).Select(line => line.Value)];

        Day ReadDay(string label, string parameters, string value)
        {
            var parts = Regex.Match(value, isIPhone ? @"^(\d{4})-(\d\d)-(\d\d)$" : @"^(\d{4}|--)(\d\d)(\d\d)(T\d{6}Z)?$").Groups;
            var isOmitted = parts[1].Value == "--" || (isIPhone && parameters.Contains($"X-APPLE-OMIT-YEAR={parts[1]}", StringComparison.Ordinal));
            return new(label, !isOmitted && int.TryParse(parts[1].Value, out var year) ? year : null, parts[2].Value, parts[3].Value);
        }
    }

    private static string Convert(string card, bool toIPhone)
    {
        IBodySelection version = toIPhone ? OlderVCard.Instance : NewerVCard.Instance;
        return Encoding.UTF8.GetString(version.Apply(Encoding.UTF8.GetBytes(card))!.Value.Span);
    }

    private static T Pick<T>(Random random, params T[] choices) => choices[random.Next(choices.Length)];

    [GeneratedRegex(@"^(?:(\w+)\.)?([\w-]+)([^:\r]*):(.*)\r$", RegexOptions.Multiline)]
    private static partial Regex Line();

    private sealed record Day(string Label, int? Year, string Month, string OfMonth);

    private sealed record Meaning(string Name, bool IsGroup, List<string> Members, List<Day> Days)
    {
        public override string ToString() =>
            $"{Name} {IsGroup} {string.Join(' ', Members.Concat(Days.Select(day => $"{day}")).Order(StringComparer.Ordinal))}";
    }
}
