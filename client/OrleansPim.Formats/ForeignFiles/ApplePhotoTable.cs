using System.Globalization;
using System.Text.RegularExpressions;
using CsvHelper;
using OrleansPim.Formats.Media;

namespace OrleansPim.Formats.ForeignFiles;

/// <summary>Reads a table of Apple's export of iCloud Photos: <c>Photo Details.csv</c>, or an album's list of names. Pure; any bytes are allowed.</summary>
internal static partial class ApplePhotoTable
{
    /// <summary>The memory that reading takes for each byte of the table.</summary>
    public const int CostPerByte = 8;

    private const int MaximumNameLength = 255, MaximumColumns = 64;

    /// <summary>The rows below the header. The first column has the photo's name, whatever the header calls it.</summary>
    public static IEnumerable<ApplePhotoRow> Read(byte[] table)
    {
        using var reader = new StreamReader(new MemoryStream(table));
        using var parser = CsvReader.Create(reader, new CsvReaderOptions { Separator = ',', HasHeader = false });
        var header = parser.Read() ? Enumerable.Range(0, Math.Min(parser.FieldCount, MaximumColumns)).Select(Cell).ToList() : [];
        var (date, favorite, hidden, deleted) = (IndexOf("originalCreationDate"), IndexOf("favorite"), IndexOf("hidden"), IndexOf("deleted"));
        while (parser.Read())
        {
            // A list of names has no quotes around a name with a comma.
            var name = header.Count == 1 && parser.FieldCount is > 1 and <= MaximumColumns ? string.Join(',', parser.Current.ToArray()).Trim() : Cell(0);
            if (name.Length is > 0 and <= MaximumNameLength)
                yield return new ApplePhotoRow(name, ReadDate(Cell(date)), IsSet(favorite), IsSet(hidden), IsSet(deleted));
        }

        int IndexOf(string column) => header.FindIndex(name => name.Equals(column, StringComparison.OrdinalIgnoreCase));

        string Cell(int index) => index >= 0 && index < parser.FieldCount ? parser.GetString(index).Trim() : string.Empty;

        bool IsSet(int index) => Cell(index).ToUpperInvariant() is "YES" or "TRUE";
    }

    /// <summary>Reads a date such as <c>Monday May 08,2023 11:30 AM GMT</c>. Some have hours up to 23 before their PM.</summary>
    private static string? ReadDate(string text)
    {
        if (text.Length > MaximumNameLength || Date().Match(text) is not { Success: true, Groups: var parts })
            return null;
        var hour = int.Parse(parts["hour"].ValueSpan, CultureInfo.InvariantCulture);
        hour = parts["half"].Success && hour <= 12 ? (hour % 12) + (parts["half"].Value == "P" ? 12 : 0) : hour;
        return DateTimeOffset.TryParseExact(
            $"{parts["month"]} {parts["day"]} {parts["year"]} {hour}:{parts["minute"]}", "MMMM d yyyy H:mm", CultureInfo.InvariantCulture,
            DateTimeStyles.AssumeUniversal, out var time)
            ? TakenTime.OfUnixSeconds(time.ToUnixTimeSeconds())
            : null;
    }

    [GeneratedRegex(@"(?<month>[A-Z][a-z]+) (?<day>[0-9]{1,2}), ?(?<year>[0-9]{4}) (?<hour>[0-9]{1,2}):(?<minute>[0-9]{2})(?:\s(?<half>[AP])M)? (?:GMT|UTC)$")]
    private static partial Regex Date();
}

/// <summary>One photo of an <see cref="ApplePhotoTable"/>.</summary>
/// <param name="Name">The name of its file.</param>
/// <param name="TakenAt">As in <c>ItemInfo.TakenAt</c>, to the minute.</param>
/// <param name="IsFavorite">Whether it is a favorite.</param>
/// <param name="IsHidden">Whether it is hidden.</param>
/// <param name="IsDeleted">Whether it is deleted.</param>
internal sealed record ApplePhotoRow(string Name, string? TakenAt, bool IsFavorite, bool IsHidden, bool IsDeleted);
