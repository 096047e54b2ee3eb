using System.Buffers;
using OrleansPim.Formats.Unicode;

namespace OrleansPim.Formats.ContactTables;

/// <summary>The row of a table that names its columns.</summary>
internal sealed class TableHeader
{
    /// <summary>No program exports more columns for a contact, and each column costs time in each row.</summary>
    private const int MaximumColumns = 500;

    private static readonly HashSet<TableField> Telling =
        [TableField.GivenName, TableField.FamilyName, TableField.FullName, TableField.Organization, TableField.Email, TableField.Phone];

    private static readonly SearchValues<char> Signs = SearchValues.Create("=@{}<>");

    private readonly TableColumn?[] _columns;

    private TableHeader(string[] names, TableColumn?[] columns)
    {
        (Names, _columns) = (names, columns);
        PlainName = Array.Find(columns, column => column is not null && NameWords.IsPlainHeading(column.Name));
        var missing = ((TableField[])[TableField.GivenName, TableField.FamilyName]).Where(part => !columns.Any(column => column?.Field == part)).ToList();
        MissingNamePart = missing.Count == 1 ? missing[0] : null;
    }

    /// <summary>The column that is just called "Name"; <see langword="null"/> if there is none.</summary>
    public TableColumn? PlainName { get; }

    /// <summary>The given or the family name, if only the other one has a column.</summary>
    public TableField? MissingNamePart { get; }

    /// <summary>The headings as written in the file.</summary>
    public IReadOnlyList<string> Names { get; }

    /// <summary>The meaning of each column; <see langword="null"/> for an unrecognized one.</summary>
    public IReadOnlyList<TableColumn?> Columns => _columns;

    /// <summary>How many columns are understood.</summary>
    public int Known => _columns.Count(column => column is not null);

    /// <summary>Takes three columns side by side for the year, the month and the day of a birthday.</summary>
    /// <param name="year">The index of the first column.</param>
    public void TakeBirthday(int year)
    {
        foreach (var (offset, field) in new[] { TableField.BirthYear, TableField.BirthMonth, TableField.BirthDay }.Index())
            _columns[year + offset] = new TableColumn(field, string.Empty, string.Empty) { Name = Names[year + offset].Trim() };
    }

    /// <summary>Whether a cell looks like prose or code. Such text also has commas and words like "name", and must not pass as a header.</summary>
    private static bool IsSentence(string name)
    {
        const int MaximumSpaces = 5;
        return name.AsSpan().ContainsAny(Signs) || name.Contains(": ", StringComparison.Ordinal) || name.Trim().Count(letter => letter == ' ') > MaximumSpaces;
    }

    /// <summary>Reads a row as a header.</summary>
    /// <returns><see langword="null"/> if it is not a header, which needs a column for a name, a company, a phone or an e-mail address.</returns>
    public static TableHeader? Read(string[] row)
    {
        if (row.Length > MaximumColumns || row.Any(IsSentence))
            return null;
        var columns = Array.ConvertAll(row, name => ColumnWords.Find(name) is { } column ? column with { Name = name.Trim() } : null);
        if (!columns.Any(column => column is not null && Telling.Contains(column.Field)))
            return null;

        // Yahoo calls its numbers Home, Work and Other.
        if (columns.Any(column => column?.Field == TableField.Phone))
            columns = [.. columns.Zip(row, (column, name) => column ?? (ColumnWords.FindPlace(name) is { } place ? place with { Name = name.Trim() } : null))];

        // "Title" means a name prefix (Dr.) if the table also has a column for the job title or the name suffix. Otherwise it is the job title.
        var title = Array.FindIndex(columns, column => column?.Field == TableField.Prefix);
        if (title >= 0 && PlainWords.Split(row[title]) is ["TITLE"] && !columns.Any(column => column?.Field is TableField.JobTitle or TableField.Suffix))
            columns[title] = columns[title]! with { Field = TableField.JobTitle };

        // "Aniversario" is the birthday in Portuguese, and the anniversary beside the Spanish "Cumpleaños".
        if (columns.Count(column => column?.Field == TableField.Birthday) > 1
            && Array.FindIndex(row, name => PlainWords.Split(name) is ["ANIVERSARIO"]) is >= 0 and var anniversary)
        {
            columns[anniversary] = ColumnWords.Anniversary with { Name = row[anniversary].Trim() };
        }

        // "Street" and "Street 2" beside one town are two lines of one address.
        var towns = columns.Where(column => column?.Field is TableField.City or TableField.PostalCode).Select(column => column!.Group).ToHashSet(StringComparer.Ordinal);
        columns = Array.ConvertAll(columns, column => column?.Field is TableField.Street or TableField.Address && towns.Contains(ColumnWords.AddressOf(null, column.Types))
            ? column with { Group = ColumnWords.AddressOf(null, column.Types) }
            : column);
        return new TableHeader(row, columns);
    }
}

/// <summary>One column of a table.</summary>
/// <param name="Field">The contact field that the column holds.</param>
/// <param name="Group">A key that related columns share, such as the parts of one address; may be empty.</param>
/// <param name="Types">The vCard TYPE values that the heading implies, separated by commas; may be empty.</param>
/// <param name="Label">A label for the values, if the heading says more than the types do, as in "Assistant's Phone"; otherwise empty.</param>
internal sealed record TableColumn(TableField Field, string Group, string Types, string Label = "")
{
    /// <summary>The heading as written in the file.</summary>
    public string Name { get; init; } = string.Empty;
}

/// <summary>The contact field that a column holds. The order matters: values from PostBox on are treated as parts of an address.</summary>
internal enum TableField
{
    GivenName,
    FamilyName,
    MiddleName,
    Prefix,
    Suffix,
    Nickname,
    FullName,
    Organization,
    Department,
    JobTitle,
    Birthday,

    /// <summary>A birthday in three columns.</summary>
    BirthYear,
    BirthMonth,
    BirthDay,

    /// <summary>An anniversary, or a day that a label beside it names.</summary>
    Day,
    Note,
    Categories,
    Web,

    /// <summary>A user-defined field, named by its heading or by a label column.</summary>
    Custom,
    Email,
    Phone,

    /// <summary>The label of the address or number in the same group: home, work, or free text.</summary>
    Label,
    PostBox,
    Extension,
    Street,
    City,
    Region,
    PostalCode,
    Country,

    /// <summary>A whole address in one cell.</summary>
    Address,

    /// <summary>A recognized column that is not imported, such as a phonetic name or a sort key.</summary>
    Ignored,
}
