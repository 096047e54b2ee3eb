using System.Text.RegularExpressions;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Formats.ContactTables;
using OrleansPim.Formats.Unicode;

namespace OrleansPim.Cli.Adding;

/// <summary>Maps the columns of a provider's table to a subscriber's id and profile fields, by their headings.</summary>
internal sealed partial class ListColumns
{
    private static readonly HashSet<string> IdNames =
    [
        "ID", "SUBSCRIBER", "SUBSCRIBERID", "USER", "USERID", "USERNAME", "UID", "LOGIN", "LOGINNAME", "ACCOUNT", "ACCOUNTID", "CUSTOMERID", "CUSTOMERNUMBER", "CUSTOMERNO",
        "BENUTZER", "BENUTZERNAME", "KENNUNG", "KONTO", "KUNDENNUMMER", "KUNDENNR", "KUNDENID", "USUARIO", "NOMBREDEUSUARIO", "CUENTA", "IDCLIENTE", "IDDECLIENTE", "NUMERODECLIENTE",
    ];

    private static readonly HashSet<string> LanguageNames = ["LANGUAGE", "LANG", "LOCALE", "PREFERREDLANGUAGE", "SPRACHE", "IDIOMA", "LENGUA", "LANGUE"];
    private static readonly HashSet<string> ZoneNames = ["TIMEZONE", "TZ", "ZEITZONE", "ZONAHORARIA"];
    private static readonly HashSet<string> MobileWords = ["MOBILE", "MOBIL", "MOBILTELEFON", "HANDY", "HANDYNUMMER", "CELL", "MOVIL", "CELULAR", "MSISDN"];
    private static readonly HashSet<string> OtherPhoneNames = ["MSISDN", "TELEFONNUMMER", "RUFNUMMER", "MOBILNUMMER", "PHONENUMBER"];

    private static readonly Dictionary<string, string> Languages = new[]
    {
        ("en", "ENGLISH ENGLISCH INGLES"), ("de", "GERMAN DEUTSCH ALEMAN"), ("es", "SPANISH SPANISCH ESPANOL CASTELLANO"),
        ("fr", "FRENCH FRANZOSISCH FRANCES FRANCAIS"), ("it", "ITALIAN ITALIENISCH ITALIANO"),
    }.SelectMany(language => language.Item2.Split(' ').Select(name => (name, language.Item1))).ToDictionary(StringComparer.Ordinal);

    private readonly int[] _whole, _given, _family, _company, _email, _phone, _language, _zone;
    private readonly bool _mayBePart;

    /// <summary>Reads a row as the names of the columns.</summary>
    /// <param name="names">The row.</param>
    /// <param name="idName">What the column of ids is called; <see langword="null"/> if it has a usual name.</param>
    public ListColumns(string[] names, string? idName)
    {
        Names = Array.ConvertAll(names, name => name.Trim());
        var words = Array.ConvertAll(names, PlainWords.Split);
        var known = Array.ConvertAll(names, ColumnWords.Find);
        Ids = Where(index => idName is null ? IdNames.Contains(string.Concat(words[index])) : string.Equals(Names[index], idName.Trim(), StringComparison.OrdinalIgnoreCase));
        (_whole, _given, _family, _company) = (Of(TableField.FullName), Of(TableField.GivenName), Of(TableField.FamilyName), Of(TableField.Organization));
        _mayBePart = (_given.Length == 0 || _family.Length == 0) && _whole.Any(index => NameWords.IsPlainHeading(names[index]));
        (_language, _zone, _email) = (Named(LanguageNames), Named(ZoneNames), Of(TableField.Email));
        _phone = [.. Of(TableField.Phone).Union(Named(OtherPhoneNames)).Where(index => !words[index].Any(word => word.EndsWith("FAX", StringComparison.Ordinal)))
            .OrderByDescending(index => words[index].Any(MobileWords.Contains))];

        int[] Where(Func<int, bool> fits) => [.. Enumerable.Range(0, names.Length).Where(fits)];
        int[] Named(HashSet<string> usual) => Where(index => usual.Contains(string.Concat(words[index])));

        // Headings without extra words win: "E-mail verified" is ignored if the table also has "E-mail".
        int[] Of(TableField field) => Where(index => known[index] is { Label: "" } column && column.Field == field) is { Length: > 0 } plain
            ? plain
            : Where(index => known[index]?.Field == field);
    }

    /// <summary>The trimmed headings.</summary>
    public string[] Names { get; }

    /// <summary>The indexes of the columns that may hold the subscriber ids.</summary>
    public int[] Ids { get; }

    /// <summary>The columns that are read.</summary>
    public IReadOnlySet<int> Known => new[] { Ids, _whole, _given, _family, _company, _email, _phone, _language, _zone }.SelectMany(columns => columns).ToHashSet();

    /// <summary>Reads a row's profile without validating it.</summary>
    public SubscriberProfile Read(string[] row) => new SubscriberProfile
    {
        Name = Spaces().Replace(NameOf(row), " "),
        Email = Code(row, _email),
        Phone = CellText.WithoutFraction(Code(row, _phone)),
        Language = LanguageOf(Code(row, _language)),
        TimeZone = Code(row, _zone),
    }.Trimmed();

    /// <summary>The id, address or number in the first of these cells that has one.</summary>
    public static string Code(string[] row, int[] columns) => CellText.AsCode(First(row, columns));

    /// <summary>The first of these cells that is neither empty nor a placeholder, without a spreadsheet's text markers (="123" or '123).</summary>
    private static string First(string[] row, int[] columns)
    {
        foreach (var column in columns)
        {
            var cell = column < row.Length ? CellText.AsName(row[column]) : string.Empty;
            cell = cell switch { ['=', '"', .., '"'] => cell[2..^1], ['\'', '+' or (>= '0' and <= '9'), ..] => cell[1..], _ => cell };
            if (cell is not ("" or "-" or "NULL" or "\\N" or "N/A" or "n/a"))
                return cell;
        }

        return string.Empty;
    }

    // A "Name" column may hold only a part: next to "Vorname" (given name), it is the family name.
    private string NameOf(string[] row)
    {
        var (whole, given, family) = (First(row, _whole), First(row, _given), First(row, _family));
        var name = whole.Length > 0 && (_mayBePart ? NameWords.Extends(whole, $"{given} {family}") : NameWords.Holds(whole, $"{given} {family}"))
            ? whole
            : $"{(given.Length > 0 ? given : whole)} {(family.Length > 0 || given.Length == 0 ? family : whole)}".Trim();
        return name.Length > 0 ? name : First(row, _company);
    }

    private static string LanguageOf(string cell)
    {
        if (cell.Length > 3 && Languages.TryGetValue(string.Concat(PlainWords.Split(cell)), out var tag))
            return tag;
        var parts = cell.Split(['-', '_'], 2);
        return parts is [{ Length: 2 or 3 } language, ..] ? string.Join('-', [language.ToLowerInvariant(), .. parts[1..]]) : cell;
    }

    [GeneratedRegex(@"\s{2,}|[^\S ]")]
    private static partial Regex Spaces();
}
