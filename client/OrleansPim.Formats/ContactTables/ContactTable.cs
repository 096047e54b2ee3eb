using System.Globalization;
using CsvHelper;
using OrleansPim.Formats.Unicode;

namespace OrleansPim.Formats.ContactTables;

/// <summary>Reads contacts from a CSV table: one row for each, under a header row that names the columns.</summary>
internal sealed class ContactTable
{
    /// <summary>The most rows above the header row.</summary>
    private const int MaximumTitleRows = 10;

    /// <summary>The number of characters at the start of the text that are searched for the header row.</summary>
    private const int MaximumStart = 64 * 1024;

    /// <summary>The most columns of a row, as in Excel. Each takes memory, even if it is empty.</summary>
    private const int MaximumColumns = 16_384;

    /// <summary>The most characters in the known columns of a row, whose texts are split into words.</summary>
    private const int MaximumRowLength = 1024 * 1024;

    /// <summary>The index of the birth year's column in Thunderbird's exports, in every language.</summary>
    private const int ThunderbirdYear = 29;

    // Word stems in the headings of birthday columns, in the common languages.
    private static readonly string[] BirthWords =
        ["BIRTH", "GEBURT", "NAISSANCE", "NACIMIENTO", "NASCITA", "NASCIMENTO", "URODZENI", "NAROZENI", "NARODENI", "GEBOORTE", "FODSEL", "FODELSE", "SYNTYMA", "SZULETES"];

    private readonly string _text;
    private readonly string _rest;
    private readonly char _delimiter;
    private readonly int _titleRows;
    private readonly TableHeader _header;
    private readonly bool _hasLongRow;

    private ContactTable(string text, char delimiter, int titleRows, TableHeader header)
    {
        var end = FindEnd(text, delimiter, header, out _hasLongRow);

        // An unclosed quote may swallow the rest of the file. Only the start of that row is kept, which is enough to identify its contact.
        (_text, _rest, _delimiter, _titleRows, _header) = (text[..end], text[end..Math.Min(text.Length, end + MaximumStart)], delimiter, titleRows, header);
    }

    /// <summary>The headings of unrecognized columns that contain data.</summary>
    public IReadOnlyList<string> FindUnknown()
    {
        var columns = _header.Names.Index().Where(column => column.Item.Trim().Length > 0 && _header.Columns[column.Index] is null).ToList();
        var said = new HashSet<int>();
        if (columns.Count > 0)
        {
            foreach (var row in Contacts())
                said.UnionWith(columns.Select(column => column.Index).Where(index => index < row.Length && !string.IsNullOrWhiteSpace(row[index])));
        }

        return [.. columns.Where(column => said.Contains(column.Index)).Select(column => column.Item.Trim())];
    }

    /// <summary>The first phone number of which a spreadsheet has kept the first digits only, such as 4.2E+11.</summary>
    /// <returns><see langword="null"/> if there is none.</returns>
    public string? FindShortened() => Contacts().SelectMany(row => row.Where((text, index) =>
        index < _header.Columns.Count && _header.Columns[index]?.Field == TableField.Phone && CellText.IsShortened(text))).FirstOrDefault();

    /// <summary>The caption of a row of totals that <see cref="Read"/> has skipped so far; <see langword="null"/> if there is none.</summary>
    public string? SkippedTotal { get; private set; }

    /// <summary>The last contact, if its row has fewer columns than all others and no line ending: the file may be truncated.</summary>
    /// <returns><see langword="null"/> if it is like the others.</returns>
    public byte[]? FindShort()
    {
        var (fewest, last) = (_header.Columns.Count, Array.Empty<string>());
        foreach (var row in Contacts())
        {
            fewest = last.Length == 0 ? fewest : Math.Min(fewest, last.Length);
            last = row;
        }

        return last.Length == 0 || last.Length >= fewest || _text.EndsWith('\n') ? null : new TableCard(_header, new DayOrder()).Write(last);
    }

    /// <summary>The memory that a file takes while it is read, in bytes: itself, its text and the parser's copies, and the words of one row.</summary>
    public static long CostOf(int length)
    {
        const long Copies = 8, PerRowCharacter = 32;
        return (Copies * length) + (PerRowCharacter * Math.Min(length, MaximumRowLength));
    }

    /// <summary>Detects a text's delimiter and header row.</summary>
    /// <returns><see langword="null"/> if no row near its beginning names a contact's columns.</returns>
    public static ContactTable? Find(string text)
    {
        (char Delimiter, int TitleRows, TableHeader Header)? best = null;
        var start = text[..Math.Min(text.Length, MaximumStart)];
        foreach (var delimiter in ",;\t|")
        {
            var titleRows = 0;
            foreach (var row in Rows(start, delimiter).Take(MaximumTitleRows + 1))
            {
                if (TableHeader.Read(row) is { } header && header.Known > (best?.Header.Known ?? 0))
                    best = (delimiter, titleRows, header);
                titleRows++;
            }
        }

        if (best is not var (found, rows, names) || !IsTable(start, found, rows, names))
            return null;
        var table = new ContactTable(text, found, rows, names);
        if (table.FindBirthday() is { } year)
            names.TakeBirthday(year);
        return table;
    }

    /// <summary>Whether rows follow that have columns as well: a text may begin with a line that sounds like a header.</summary>
    private static bool IsTable(string start, char delimiter, int titleRows, TableHeader header)
    {
        const int Looked = 20;
        const int Telling = 3;
        if (header.Columns.Count == 1)
            return header.Known == 1;
        var rows = Rows(start, delimiter).Skip(titleRows + 1).Where(row => row.Any(IsSaid)).Take(Looked).ToList();
        return rows.Count < Telling || rows.Count(row => row.Length > 1) * 2 >= rows.Count;
    }

    /// <summary>The index of the first of three columns with a birthday's year, month and day, as Thunderbird writes them.</summary>
    /// <returns><see langword="null"/> if there is none.</returns>
    private int? FindBirthday()
    {
        const int Parts = 3;
        var names = _header.Names.Select(name => string.Concat(PlainWords.Split(name))).ToList();
        for (var year = 0; year + Parts <= names.Count; year++)
        {
            var isNamed = names[year..(year + Parts)].Exists(name => BirthWords.Any(word => name.Contains(word, StringComparison.Ordinal)));
            if ((isNamed || year == ThunderbirdYear) && Contacts().Any(row => row.Length >= year + Parts && IsDate(row, year)) && Contacts().All(row => row.Length < year + Parts || IsDate(row, year, mayBeEmpty: true)))
                return year;
        }

        return null;
    }

    private static bool IsDate(string[] row, int year, bool mayBeEmpty = false)
    {
        var (first, second, third) = (row[year].Trim(), row[year + 1].Trim(), row[year + 2].Trim());
        if (mayBeEmpty && (second.Length == 0 || third.Length == 0))
            return first.Length == 0 || IsNumber(first, 1800, 2200);
        return (first.Length == 0 || IsNumber(first, 1800, 2200)) && IsNumber(second, 1, 12) && IsNumber(third, 1, 31);
    }

    private static bool IsNumber(string text, int from, int to) => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number >= from && number <= to;

    /// <summary>Returns one vCard for each row with contact data.</summary>
    public IEnumerable<byte[]> Read()
    {
        var days = new DayOrder();
        foreach (var (index, column) in _header.Columns.Index().Where(column => column.Item?.Field is TableField.Birthday or TableField.Day))
        {
            foreach (var row in Contacts().Where(row => row.Length > index))
                days.Learn(row[index]);
        }

        var card = new TableCard(_header, days);
        return Contacts().Where(row => !SkipsTotal(row)).Select(card.Write).OfType<byte[]>();
    }

    // A person or a company may be called Total or Suma. So the other cells must be numbers too: short counts, or any in unrecognized columns.
    private bool SkipsTotal(string[] row)
    {
        const int MaximumCountLength = 4;
        var cells = row.Select((text, index) => (Text: text.Trim(), IsKnown: index < _header.Columns.Count && _header.Columns[index] is not null))
            .Where(cell => cell.Text.Length > 0).ToList();
        var isTotal = cells.Count > 1 && CellText.IsTotal(cells[0].Text) && cells.Skip(1).All(cell => cell.IsKnown
            ? cell.Text.Length <= MaximumCountLength && cell.Text.All(char.IsAsciiDigit)
            : cell.Text.Any(char.IsAsciiDigit));
        SkippedTotal ??= isTotal ? cells[0].Text : null;
        return isTotal;
    }

    /// <summary>The partial contact of a file that ends inside a quoted field.</summary>
    /// <returns><see langword="null"/> if it does not end within quotes.</returns>
    /// <exception cref="ContentFormatException">Reading stopped at a row that is too long.</exception>
    public byte[]? FindCutOff() => _hasLongRow
        ? throw new ContentFormatException($"A row is limited to {MaximumColumns} columns and {MaximumRowLength} characters.")
        : _rest.Length == 0 ? null : Rows(_rest, _delimiter).Select(new TableCard(_header, new DayOrder()).Write).First() ?? [];

    private IEnumerable<string[]> Contacts() => Rows(_text, _delimiter).Skip(_titleRows + 1).Where(row => row.Any(IsSaid));

    /// <summary>Whether a cell has content. Separators such as a line of dashes have none.</summary>
    private static bool IsSaid(string field) => field.Any(letter => !char.IsAscii(letter) || char.IsAsciiLetterOrDigit(letter));

    /// <summary>The offset of the first row that is too long or has an unclosed quote; the text's length if there is none.</summary>
    private static int FindEnd(ReadOnlySpan<char> text, char delimiter, TableHeader header, out bool isTooLong)
    {
        (var row, var column, var known, isTooLong) = (0, 0, 0, false);
        for (var position = 0; position < text.Length; position++)
        {
            var start = position;

            // A quote opens a quoted field only at the field's start. Inside one, two quotes stand for a literal quote.
            for (var isOpen = text[position] == '"'; isOpen; isOpen = position < text.Length && text[position] == '"')
            {
                if (text[(position + 1)..].IndexOf('"') is not (>= 0 and var length))
                    return row;
                position += length + 2;
            }

            position = text[position..].IndexOfAny(delimiter, '\r', '\n') is >= 0 and var rest ? position + rest : text.Length;
            known += header.Columns.ElementAtOrDefault(column) is { Field: not TableField.Ignored } ? position - start : 0;
            isTooLong = ++column > MaximumColumns || known > MaximumRowLength;
            if (isTooLong)
                return row;
            if (position < text.Length && text[position] != delimiter)
                (row, column, known) = (position + 1, 0, 0);
        }

        return text.Length;
    }

    private static IEnumerable<string[]> Rows(string text, char delimiter)
    {
        using var reader = CsvReader.FromText(text, new CsvReaderOptions { Separator = delimiter, HasHeader = false });
        while (reader.Read())
            yield return reader.Current.ToArray();
    }
}
