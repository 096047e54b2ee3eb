using System.Buffers;
using OrleansPim.Formats.Fields;
using OrleansPim.Formats.ForeignFiles;
using OrleansPim.Formats.Unicode;

namespace OrleansPim.Formats.ContactTables;

/// <summary>Writes one row of a table as a contact (RFC 2426).</summary>
internal sealed class TableCard(TableHeader header, DayOrder days)
{
    /// <summary>Programs put several values into one cell with this between.</summary>
    private const string Separator = ":::";

    private static readonly TableField[] NameParts = [TableField.FamilyName, TableField.GivenName, TableField.MiddleName, TableField.Prefix, TableField.Suffix];
    private static readonly TableField[] Single = [.. NameParts, TableField.FullName, TableField.Organization, TableField.Department, TableField.Birthday, TableField.Categories];
    private static readonly TableField[] SpokenParts = [TableField.Prefix, TableField.GivenName, TableField.MiddleName, TableField.FamilyName, TableField.Suffix];
    private static readonly TableField[] AddressParts =
        [TableField.PostBox, TableField.Extension, TableField.Street, TableField.City, TableField.Region, TableField.PostalCode, TableField.Country];

    /// <summary>The row as a vCard; <see langword="null"/> if it has no contact data.</summary>
    public byte[]? Write(string[] row)
    {
        var cells = header.Columns.Zip(row, (column, text) => (Column: column, Text: Read(column?.Field, Clean(text))))
            .Where(cell => cell.Column is not null && cell.Column.Field != TableField.Ignored && cell.Text.Length > 0).Select(cell => (Column: cell.Column!, cell.Text)).ToList();
        if (!cells.Any(cell => cell.Column.Field is not (TableField.Label or TableField.Categories)))
            return null;
        var output = new ArrayBufferWriter<byte>();
        Write(output, "BEGIN", "VCARD");
        Write(output, "VERSION", "3.0");
        TakeNameAsPart(cells);
        WriteName(output, cells);
        WriteValues(output, cells);
        var items = 0;
        foreach (var cell in cells.Where(cell => cell.Column.Field is TableField.Email or TableField.Phone).OrderBy(cell => cell.Column.Field))
            WriteNumbers(output, cell.Column, Values(cell.Text), LabelOf(cells, cell.Column.Group), ref items);

        foreach (var address in cells.Where(cell => cell.Column.Field >= TableField.PostBox).GroupBy(cell => cell.Column.Group))
            WriteAddress(output, [.. address], LabelOf(cells, address.Key));
        Write(output, "END", "VCARD");
        return ForeignCard.Mend(output.WrittenSpan.ToArray());
    }

    // Free text keeps its invisible marks, such as those for the writing direction. Other fields lose them.
    private static string Read(TableField? field, string text) => field switch
    {
        null or TableField.Note or TableField.Custom => text,
        TableField.Phone or TableField.PostalCode => CellText.WithoutFraction(CellText.AsCode(text)),
        TableField.Email or TableField.Web => CellText.AsCode(text),
        _ => CellText.AsName(text),
    };

    /// <summary>Beside "Vorname" alone, "Name" is the family name, unless it is the full name. Beside "Surname" alone, it is the given name.</summary>
    private void TakeNameAsPart(List<(TableColumn Column, string Text)> cells)
    {
        var index = cells.FindIndex(cell => cell.Column.Field == TableField.FullName);
        if (index < 0 || header.MissingNamePart is not { } missing || !ReferenceEquals(cells[index].Column, header.PlainName))
            return;
        var other = Find(cells, missing == TableField.GivenName ? TableField.FamilyName : TableField.GivenName);
        if (other.Length > 0 && !NameWords.Extends(cells[index].Text, other))
            cells[index] = (cells[index].Column with { Field = missing }, cells[index].Text);
    }

    /// <summary>Writes anniversaries and other days as Apple's programs do.</summary>
    /// <returns>One line of the contact's note for each cell that is not an unambiguous date.</returns>
    private List<string> WriteDays(ArrayBufferWriter<byte> output, List<(TableColumn Column, string Text)> cells)
    {
        var notes = new List<string>();
        foreach (var (index, (column, text)) in cells.Where(cell => cell.Column.Field == TableField.Day).Index())
        {
            var label = column.Label.Length > 0 ? column.Label : LabelOf(cells, column.Group);
            if (days.Read(text) is { } date && Birthday.Read(date) is { } day)
            {
                ContentLineWriter.WriteFolded(output, $"event{index + 1}.X-ABDATE{ForeignDay.Write(day)}");
                Write(output, $"event{index + 1}.X-ABLabel", ContactDay.Labelled(label, day).WriteLabel());
            }
            else if (text.Any(letter => char.IsLetterOrDigit(letter) && letter != '0'))
            {
                // The condition skips 0/0/00, which Outlook writes for a missing date.
                notes.Add($"{(label.Length > 0 ? label : Clean(column.Name))}: {text}");
            }
        }

        return notes;
    }

    private static void WriteName(ArrayBufferWriter<byte> output, List<(TableColumn Column, string Text)> cells)
    {
        var spoken = string.Join(' ', SpokenParts.Select(part => Find(cells, part)).Where(part => part.Length > 0));
        var full = Find(cells, TableField.FullName) is { Length: > 0 } name ? name : spoken;
        var parts = string.Join(';', NameParts.Select(part => Escape(Find(cells, part))));

        // A full name cannot be split reliably, so all of it is stored as the given name.
        Write(output, "N", spoken.Length == 0 ? $";{Escape(full)};;;" : parts);
        if (full.Length > 0)
            Write(output, "FN", Escape(full));
    }

    private void WriteValues(ArrayBufferWriter<byte> output, List<(TableColumn Column, string Text)> cells)
    {
        var organization = (Name: Find(cells, TableField.Organization), Department: Find(cells, TableField.Department));
        if (organization.Name.Length + organization.Department.Length > 0)
            Write(output, "ORG", organization.Department.Length == 0 ? Escape(organization.Name) : $"{Escape(organization.Name)};{Escape(organization.Department)}");
        foreach (var (field, property) in new[] { (TableField.Nickname, "NICKNAME"), (TableField.JobTitle, "TITLE"), (TableField.Web, "URL") })
        {
            foreach (var cell in cells.Where(cell => cell.Column.Field == field))
                Write(output, property, field == TableField.Web ? cell.Text : Escape(cell.Text));
        }

        var notes = cells.Where(cell => cell.Column.Field == TableField.Note).Select(cell => cell.Text).ToList();
        if (Find(cells, TableField.Birthday) is { Length: > 0 } birthday)
        {
            if (days.Read(birthday) is { } date)
                Write(output, date.StartsWith('-') ? "BDAY" : "BDAY;VALUE=date", date);
            else
                notes.Add($"{Clean(cells.First(cell => cell.Column.Field == TableField.Birthday).Column.Name)}: {birthday}");
        }

        if (Find(cells, TableField.BirthMonth) is { Length: > 0 } month && Find(cells, TableField.BirthDay) is { Length: > 0 } dayOfMonth)
        {
            var (year, date) = (Find(cells, TableField.BirthYear), $"{month.PadLeft(2, '0')}-{dayOfMonth.PadLeft(2, '0')}");
            Write(output, year.Length > 0 ? "BDAY;VALUE=date" : "BDAY", $"{(year.Length > 0 ? year : "-")}-{date}");
        }

        notes.AddRange(WriteDays(output, cells));

        // Custom columns have no vCard property, so they go into the note, under their label or heading.
        notes.AddRange(cells.Where(cell => cell.Column.Field == TableField.Custom)
            .Select(cell => $"{(LabelOf(cells, cell.Column.Group) is { Length: > 0 } own ? own : Clean(cell.Column.Name))}: {cell.Text}"));

        // A contact has only one name, company and so on. Differing values in further columns go into the note.
        notes.AddRange(cells.Where(cell => Single.Contains(cell.Column.Field) && cell.Text != Find(cells, cell.Column.Field)).Select(cell => $"{Clean(cell.Column.Name)}: {cell.Text}"));

        // A long label is truncated in the card, where each value repeats it, so the note keeps its full text.
        notes.AddRange(cells.Where(cell => (cell.Column.Field == TableField.Label ? cell.Text : cell.Column.Label).Length > GroupLabels.MaximumLength)
            .Select(cell => $"{Clean(cell.Column.Name)}: {cell.Text}"));

        if (notes.Count > 0)
            Write(output, "NOTE", Escape(string.Join('\n', notes)));

        // A leading star marks a group that the exporting service created itself. Such groups are dropped.
        var categories = Values(Find(cells, TableField.Categories)).SelectMany(value => value.Split(';', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
            .Where(value => !value.StartsWith('*')).Select(Escape).ToList();
        if (categories.Count > 0)
            Write(output, "CATEGORIES", string.Join(',', categories));
    }

    private static void WriteNumbers(ArrayBufferWriter<byte> output, TableColumn column, string[] values, string label, ref int items)
    {
        var words = PlainWords.Split(label);
        var types = string.Join(',', new[] { column.Types, LabelWords.TypesOf(words) }.Where(type => type.Length > 0).Distinct());
        var name = (column.Field == TableField.Email ? "EMAIL" : "TEL") + (types.Length > 0 ? $";TYPE={types}" : string.Empty);
        var own = Escape(LabelWords.IsPlain(words) ? ItemTitle.Cut(column.Label, GroupLabels.MaximumLength) : label);
        foreach (var value in values)
        {
            if (own.Length == 0)
            {
                Write(output, name, Escape(value));
                continue;
            }

            // Each value repeats the label, so the line limit is checked here, before the card can grow very large.
            if (++items > ContentLineReader.MaximumLines)
                throw new ContentFormatException($"A contact is limited to {ContentLineReader.MaximumLines} lines.");
            Write(output, $"item{items}.{name}", Escape(value));
            Write(output, $"item{items}.X-ABLabel", own);
        }
    }

    private static void WriteAddress(ArrayBufferWriter<byte> output, List<(TableColumn Column, string Text)> cells, string label)
    {
        var parts = AddressParts.Select(part => string.Join('\n', cells.Where(cell => cell.Column.Field == part).Select(cell => cell.Text))).ToArray();

        // An "Address" column is used as the street if there is none, unless it only repeats the words of the other address columns.
        var whole = string.Join('\n', cells.Where(cell => cell.Column.Field == TableField.Address).Select(cell => cell.Text));
        var street = Array.IndexOf(AddressParts, TableField.Street);
        if (parts[..(street + 1)].All(part => part.Length == 0) && PlainWords.Split(whole).Except(parts.SelectMany(PlainWords.Split)).Any())
            parts[street] = whole;
        var types = cells[0].Column.Types is { Length: > 0 } own ? own : LabelWords.TypesOf(PlainWords.Split(label));
        Write(output, types.Length > 0 ? $"ADR;TYPE={types}" : "ADR", string.Join(';', parts.Select(Escape)));
    }

    private static string LabelOf(List<(TableColumn Column, string Text)> cells, string group) =>
        cells.FirstOrDefault(cell => cell.Column.Field == TableField.Label && cell.Column.Group == group).Text is { } label
            ? ItemTitle.Cut(label, GroupLabels.MaximumLength).TrimStart('*', ' ')
            : string.Empty;

    private static string Find(List<(TableColumn Column, string Text)> cells, TableField field) =>
        cells.FirstOrDefault(cell => cell.Column.Field == field).Text ?? string.Empty;

    private static string[] Values(string text) => text.Split(Separator, StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    private static string Clean(string text) =>
        text.Any(IsNoText) ? string.Concat(text.Where(character => !IsNoText(character))).Trim() : text.Trim();

    // Control characters, which fixed-width exports and terminals leave behind, and the noncharacters U+FFFE and U+FFFF.
    private static bool IsNoText(char character) => (char.IsControl(character) && character is not ('\n' or '\r' or '\t')) || character >= '\uFFFE';

    private static string Escape(string text) => text.ReplaceLineEndings("\n").Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\n", "\\n", StringComparison.Ordinal)
        .Replace(",", "\\,", StringComparison.Ordinal).Replace(";", "\\;", StringComparison.Ordinal);

    private static void Write(ArrayBufferWriter<byte> output, string name, string value) => ContentLineWriter.WriteFolded(output, $"{name}:{Clean(value).ReplaceLineEndings(" ")}");
}
