using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using OrleansPim.Formats.Charsets;
using OrleansPim.Formats.Fields;

namespace OrleansPim.Formats.ForeignFiles;

/// <summary>Repairs a third-party vCard for import: adds a missing UID or name, and converts version 2.1 to 3.0. Correct lines keep their bytes.</summary>
internal static partial class ForeignCard
{
    // The properties that supply the display name of a card without FN and N, in order of preference.
    private static readonly string[] Names = ["NICKNAME", "ORG", "EMAIL", "TEL"];

    /// <param name="card">The card.</param>
    /// <param name="encoding">The encoding of its file; <see langword="null"/> for UTF-8.</param>
    /// <param name="remark">Receives a message if malformed lines were corrected.</param>
    /// <exception cref="ContentFormatException">The bytes are not a vCard.</exception>
    /// <exception cref="DecoderFallbackException">The card is not in that encoding.</exception>
    public static byte[] Mend(byte[] card, Encoding? encoding = null, Action<string>? remark = null)
    {
        encoding ??= StrictText.Utf8;
        var known = LegacyLines.Say(card, "VERSION:2.1"u8) ? Modernize(card, encoding) : SavedText.ToUtf8(card, encoding);
        if (TryRead(known) is not { } root)
        {
            // If no broken line can be joined, the original is parsed again, so that the exception describes it as it was written.
            var (joined, first) = BrokenLines.Join(known);
            root = ComponentReader.Read(known = first is null ? known : joined);
            remark?.Invoke($"{ForeignName.Of(known)} is malformed, and was read as it may be meant, near \"{first}\".");
        }

        if (root.Lines.Count == 0)
            throw new ContentFormatException("The card is empty.");
        var missing = new List<string>();

        // The UID is derived from the card's bytes, so that a repeated import does not store the card twice.
        if (root.Lines.TrueForAll(line => line.Name != "UID" || IsBlankUid(line)))
            missing.Add($"UID:{ForeignUid.Of(card)}");
        if (root.Count("VERSION") == 0)
            missing.Add("VERSION:3.0");
        if (root.Count("FN") == 0)
            missing.Add($"FN:{NameOf(root)}");
        var isNewer = root.Find("VERSION")?.Value.Trim() == "4.0";
        if (!isNewer)
            missing.AddRange(ForeignDay.FindAndroid(root));
        if (missing.Count == 0 && !root.Lines.Any(line => IsQuoted(line) || ForeignDay.Mend(line, isNewer) is not null))
            return known;
        var output = new ArrayBufferWriter<byte>(known.Length + 256);
        ContentLineWriter.WriteSource(output, root.Begin);
        foreach (var line in root.Lines.Where(line => !IsBlankUid(line)))
        {
            if (IsQuoted(line))
                ContentLineWriter.WriteFolded(output, Unquote(line, encoding));
            else if (ForeignDay.Mend(line, isNewer) is { } day)
                ContentLineWriter.WriteFolded(output, day);
            else
                ContentLineWriter.WriteSource(output, line);
        }
        foreach (var line in missing)
            ContentLineWriter.WriteFolded(output, line);
        ContentLineWriter.WriteSource(output, root.End!);
        return output.WrittenSpan.ToArray();
    }

    private static bool IsBlankUid(ContentLine line) => line.Name == "UID" && string.IsNullOrWhiteSpace(line.Value);

    /// <summary>Some backup programs write quoted-printable in version 3.0, which lacks that encoding, so clients would show the escapes.</summary>
    private static bool IsQuoted(ContentLine line) => "QUOTED-PRINTABLE".Equals(line.Parameter("ENCODING"), StringComparison.OrdinalIgnoreCase);

    private static string Unquote(ContentLine line, Encoding encoding)
    {
        // After unfolding, "==" is a soft line break followed by the start of an escape.
        // Only escapes are still in the file's encoding: characters outside ASCII have been converted to UTF-8.
        var unfolded = Fold().Replace(Encoding.Latin1.GetString(line.Source.Span), string.Empty).Replace("==", "=", StringComparison.Ordinal);
        using var lines = new LegacyLines(Encoding.Latin1.GetBytes(unfolded)) { FileEncoding = Ascii.IsValid(line.Source.Span) ? encoding : StrictText.Utf8 };
        return LegacyLine.Read(lines)!;
    }

    private static Component? TryRead(byte[] card)
    {
        try
        {
            return ComponentReader.Read(card);
        }
        catch (ContentFormatException)
        {
            return null;
        }
    }

    private static byte[] Modernize(byte[] card, Encoding encoding)
    {
        using var lines = new LegacyLines(card) { FileEncoding = encoding };
        var output = new ArrayBufferWriter<byte>(card.Length);
        while (LegacyLine.Read(lines) is { } line)
            ContentLineWriter.WriteFolded(output, line);
        return output.WrittenSpan.ToArray();
    }

    private static string NameOf(Component card)
    {
        // Only the first two parts are matched, because a hostile name may have millions.
        var family = Structured().Match(card.Find("N")?.Value ?? string.Empty);
        var name = $"{family.NextMatch().Value} {family.Value}".Trim();
        return name.Length > 0 ? name : Names.Select(card.Find).FirstOrDefault(line => line?.Value.Trim(' ', ';').Length > 0)?.Value ?? string.Empty;
    }

    [GeneratedRegex(@"\r?\n[ \t]")]
    private static partial Regex Fold();

    /// <summary>The parts between semicolons that are not escaped.</summary>
    [GeneratedRegex(@"(?<=^|;)(?:[^;\\]|\\.)*")]
    private static partial Regex Structured();
}

/// <summary>Writes the birthday and the anniversaries of a card so that all programs read the same day.</summary>
/// <remarks>
/// Version 3.0 has no date without a year. Android writes nearly the form of version 4.0, which other phones show as text or not at all. Apple's
/// programs write the placeholder year 1604, which the conversion to vCard 4.0 understands as well.
/// </remarks>
internal static partial class ForeignDay
{
    private const string NoYear = "1604";

    /// <summary>Rewrites a date property for vCard 4.0 if <c>isNewer</c> is set, and otherwise for 3.0.</summary>
    /// <returns><see langword="null"/> if the line is correct already, or is not a date.</returns>
    public static string? Mend(ContentLine line, bool isNewer)
    {
        if (line.Name is not ("BDAY" or "X-ABDATE" or "ANNIVERSARY") || line.Parameter("X-APPLE-OMIT-YEAR") is not null
            || Form().Match(line.Value.Trim()) is not { Success: true } form || (form.Groups["year"].Value != "--" && !form.Groups["time"].Success))
            return null;
        var written = Write(form, isNewer);
        return written.EndsWith($":{line.Value.Trim()}", StringComparison.Ordinal) ? null : $"{(line.Group.Length > 0 ? $"{line.Group}." : string.Empty)}{line.Name}{written}";
    }

    /// <summary>Converts the dates in Android's private property to lines that other clients read. A birthday is skipped if the card has one.</summary>
    public static IEnumerable<string> FindAndroid(Component card)
    {
        var count = 0;
        HashSet<string>? groups = null;
        foreach (var (day, written) in ContactDay.OnlyAndroidOf(card).Select(day => (day, Write(day.Day))))
        {
            if (day.Kind == ContactDayKind.Birthday)
            {
                if (card.Count("BDAY") == 0)
                    yield return $"BDAY{written}";
                continue;
            }

            groups ??= card.Lines.Select(line => line.Group).ToHashSet(StringComparer.Ordinal);
            do
                count++;
            while (groups.Contains($"EVENT{count}"));
            yield return $"event{count}.X-ABDATE{written}";
            yield return $"event{count}.X-ABLabel:{day.WriteLabel()}";
        }
    }

    /// <summary>The parameters and the value of a day in version 3.0.</summary>
    public static string Write(Birthday day) =>
        $"{(day.Year is null ? $";X-APPLE-OMIT-YEAR={NoYear}" : null)};VALUE=date:{day.Date.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture)}";

    private static string Write(Match form, bool isNewer)
    {
        var (year, month, day) = (form.Groups["year"].Value, form.Groups["month"].Value, form.Groups["day"].Value);
        if (isNewer)
            return $":{year}{month}{day}";
        return year == "--" ? $";X-APPLE-OMIT-YEAR={NoYear};VALUE=date:{NoYear}-{month}-{day}" : $";VALUE=date:{year}-{month}-{day}";
    }

    /// <summary>A date, perhaps without a year or with the time 00:00. That time is dropped, or another zone could show the day before.</summary>
    [GeneratedRegex("^(?<year>--|[0-9]{4})-?(?<month>0[1-9]|1[0-2])-?(?<day>0[1-9]|[12][0-9]|3[01])(?<time>T00:?00:?00(?:[.,]0+)?Z?)?$", RegexOptions.IgnoreCase)]
    private static partial Regex Form();
}
