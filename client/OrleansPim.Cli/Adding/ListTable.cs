using CsvHelper;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Formats.ContactTables;

namespace OrleansPim.Cli.Adding;

/// <summary>A list of subscribers as a provider exports it: an id on each line, or a table under a row that names its columns.</summary>
internal sealed class ListTable
{
    /// <summary>The maximum number of rows above the header row.</summary>
    private const int MaximumTitleRows = 10;

    private const int MaximumStart = 64 * 1024;
    private const int MaximumShown = 60;
    private const string Delimiters = ",;\t|";

    private readonly string _text;
    private readonly char _delimiter;
    private readonly int _headerLine;
    private readonly ListColumns _columns;

    private ListTable(string text, char delimiter, int headerLine, ListColumns columns) => (_text, _delimiter, _headerLine, _columns) = (text, delimiter, headerLine, columns);

    /// <summary>The names of the columns that are not read.</summary>
    public IEnumerable<string> LeftOut => _columns.Names.Where((name, index) => name.Length > 0 && !_columns.Known.Contains(index));

    /// <summary>Detects the delimiter, the header row and the columns of a list.</summary>
    /// <param name="text">The whole list.</param>
    /// <param name="idName">The name of the id column; <see langword="null"/> to look for the usual names.</param>
    /// <exception cref="CliException">The id column is missing or ambiguous.</exception>
    public static ListTable Find(string text, string? idName)
    {
        text = CellText.WithoutMarks(text);
        var start = text[..Math.Min(text.Length, MaximumStart)];
        var best = Delimiters.SelectMany(delimiter => FindHeaders(start, delimiter, idName)).OrderByDescending(header => header.Columns.Known.Count).FirstOrDefault();
        if (best.Columns is { Ids.Length: 1 })
            return new ListTable(text, best.Delimiter, best.Line, best.Columns);
        if (best.Columns is { } columns)
        {
            var names = columns.Ids.Length > 0 ? columns.Ids.Select(index => columns.Names[index]) : columns.Names;
            throw new CliException(ExitCode.Usage, $"Specify the id column with --id-column. Columns: {string.Join(", ", names)}. Nothing was changed.");
        }

        if (idName is not null)
            throw new CliException(ExitCode.Usage, $"No column \"{idName}\" was found in the first {MaximumTitleRows} rows. Nothing was changed.");
        return new ListTable(text, Delimiters.MaxBy(delimiter => start.AsSpan().Count(delimiter)), headerLine: 0, new ListColumns(["id"], idName: null));
    }

    /// <summary>Reads all rows except blank ones, comments and headers.</summary>
    /// <exception cref="CliException">A quote is never closed, so the following rows cannot be separated.</exception>
    public IEnumerable<ListLine> Read()
    {
        foreach (var row in Rows(_text, _delimiter).Where(row => row.Line > _headerLine))
        {
            if (row is { IsMisquoted: true, HasLines: true })
                throw new CliException(ExitCode.Usage, $"Line {row.Line:N0} has an opening quote that is never closed. Nothing was changed.");

            // Exports that were joined have the header more than once.
            if (!row.IsComment && !(_headerLine > 0 && row.Cells.Select(cell => cell.Trim()).SequenceEqual(_columns.Names)))
                yield return Judge(row);
        }
    }

    // Ids must not be mistaken for a header: a plain list may contain the id "user", or an address at mail.example.
    private static IEnumerable<(char Delimiter, int Line, ListColumns Columns)> FindHeaders(string start, char delimiter, string? idName)
    {
        var isAfterId = false;
        foreach (var row in Rows(start, delimiter).Take(MaximumTitleRows + 1))
        {
            var columns = new ListColumns(row.Cells, idName);
            var isHeader = row.Cells.Count(cell => cell.Trim().Length > 0) > 1 ? columns.Ids.Length > 0 || (columns.Known.Count > 0 && !row.IsComment) : columns.Ids.Length > 0 && !isAfterId;
            if (isHeader && !row.Cells.Any(cell => cell.Contains('@', StringComparison.Ordinal)))
                yield return (delimiter, row.Line, columns);
            isAfterId |= SubscriberId.TryParse(row.Cells[0].Trim([' ', .. Delimiters]), out _);
        }
    }

    private ListLine Judge(Row row)
    {
        var (typed, profile) = (ListColumns.Code(row.Cells, _columns.Ids), _columns.Read(row.Cells));
        var id = CellText.WithoutFraction(typed);
        return new ListLine(row.Line, new NewSubscriber(id.ToLowerInvariant(), profile), FindMistake(row, id, profile))
        {
            TypedId = typed,
            HadFraction = id != typed,
            Total = FindTotal(row, id, profile),
        };
    }

    // "sum" can be a login, and "Total" a company. So the row must not describe a person, and a plain list of ids has no totals among its logins.
    private string? FindTotal(Row row, string id, SubscriberProfile profile)
    {
        if (profile.Email?.Contains('@', StringComparison.Ordinal) == true)
            return null;
        var caption = id.Length > 0 ? id : Array.Find(row.Cells, cell => cell.Trim().Length > 0)?.Trim() ?? string.Empty;
        var isLogin = SubscriberId.TryParse(id.ToLowerInvariant(), out _) && (_columns.Names.Length == 1 || !id.All(char.IsAsciiLetter));
        return !isLogin && (profile.Name is not { } name || name == caption || name.Any(char.IsAsciiDigit)) && CellText.IsTotal(caption) ? caption : null;
    }

    private string? FindMistake(Row row, string id, SubscriberProfile profile)
    {
        if (row.Cells.Skip(_columns.Names.Length).Any(cell => cell.Trim().Length > 0))
            return _headerLine == 0 ? "The line has more than an id, but no header row names the columns." : "The line has more cells than there are columns.";
        if (!row.HasEnd && (row.IsMisquoted || row.Cells.Length < _columns.Names.Length))
            return "The line ends before the last column. The file may be truncated.";
        if (new[] { id, profile.Phone }.FirstOrDefault(cell => cell is not null && CellText.IsShortened(cell)) is { } number)
            return $"{Show(number)} is missing digits that a spreadsheet dropped. Save the column as text.";
        var cell = id;
        try
        {
            SubscriberId.Parse(id.ToLowerInvariant());
            if (profile.FindInvalid() is not { } field)
                return null;
            cell = new[] { profile.Name, profile.Email, profile.Phone, profile.Language, profile.TimeZone }[(int)field]!;
            profile.Check();
            return null;
        }
        catch (InvalidException exception)
        {
            return $"{Show(cell)}: {exception.Message}";
        }
    }

    private static string Show(string cell) => $"\"{string.Concat(cell.Take(MaximumShown).Select(letter => char.IsControl(letter) ? '?' : letter))}\"";

    private static IEnumerable<Row> Rows(string text, char delimiter)
    {
        var isMisquoted = false;
        var options = new CsvReaderOptions
        {
            Separator = delimiter,
            HasHeader = false,
            TrackLineNumbers = true,
            OnMalformedRecord = _ => isMisquoted = true,
        };
        using var reader = CsvReader.FromText(text, options);
        var hasRow = reader.Read();
        while (hasRow)
        {
            var raw = reader.Current.ToString();
            var hasLines = raw.AsSpan().TrimEnd("\r\n").ContainsAny('\r', '\n');
            var row = new Row((int)reader.LineNumber, reader.Current.ToArray(), isMisquoted, hasLines, HasEnd: true);
            isMisquoted = false;
            hasRow = reader.Read();

            // Skips separators, such as lines of dashes.
            if (raw.Any(char.IsLetterOrDigit))
                yield return row with { HasEnd = hasRow || text[^1] is '\r' or '\n' };
        }
    }

    private readonly record struct Row(int Line, string[] Cells, bool IsMisquoted, bool HasLines, bool HasEnd)
    {
        public bool IsComment => Cells[0].TrimStart() is ['#', ..] and not ['#', >= '0' and <= '9', ..];
    }
}

/// <summary>One row of a list.</summary>
/// <param name="Line">The line of the file on which the row begins, from 1.</param>
/// <param name="Subscriber">The row's subscriber, with the id in lower case.</param>
/// <param name="Mistake">A human-readable error; <see langword="null"/> if the row is valid.</param>
internal sealed record ListLine(int Line, NewSubscriber Subscriber, string? Mistake)
{
    /// <summary>The id as it was written.</summary>
    public required string TypedId { get; init; }

    /// <summary>Whether the id was written with a fraction of zeros.</summary>
    public bool HadFraction { get; init; }

    /// <summary>The caption, if the row holds totals instead of a subscriber.</summary>
    public string? Total { get; init; }
}
