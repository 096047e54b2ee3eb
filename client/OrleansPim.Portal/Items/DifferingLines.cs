using OrleansPim.Formats.Fields;
using OrleansPim.Formats.ForeignFiles;
using OrleansPim.Pages;

namespace OrleansPim.Portal.Items;

/// <summary>Completes a comparison of fields: a line on which two versions of an item differ gets its own row, unless the fields show all of it.</summary>
internal static class DifferingLines
{
    private const int MaximumRows = 50;

    /// <summary>The most characters of a cell, and of the fields in which a value is searched.</summary>
    private const int MaximumLength = 4_000;

    private static readonly Dictionary<string, string> Labels = new(StringComparer.Ordinal)
    {
        ["FN"] = "fact.name",
        ["N"] = "fact.full-name",
        ["TEL"] = "fact.phone.Other",
        ["EMAIL"] = "fact.mail.Other",
        ["ADR"] = "fact.address.Other",
        ["URL"] = "fact.link",
        ["NOTE"] = "fact.note",
        ["NICKNAME"] = "fact.nickname",
        ["SUMMARY"] = "fact.title",
        ["LOCATION"] = "fact.place",
        ["DESCRIPTION"] = "fact.note",
        ["DTSTART"] = "fact.start",
        ["DTEND"] = "fact.end",
        ["DUE"] = "fact.due",
        ["TRIGGER"] = "fact.reminder",
        ["RRULE"] = "fact.repetition",
        ["STATUS"] = "fact.state",
        ["PRIORITY"] = "fact.priority",
        ["CLASS"] = "fact.visibility",
        ["ORGANIZER"] = "fact.organizer",
        ["ATTENDEE"] = "fact.guests",
    };

    // The properties whose field says the whole value in other words.
    private static readonly HashSet<string> Reworded = ["DTSTART", "DTEND", "DUE", "TRIGGER", "BDAY", "ANNIVERSARY"];

    /// <summary>The label of a property of a contact, an event or a task.</summary>
    public static string LabelOf(Words words, string property) =>
        Labels.TryGetValue(property, out var key) ? words[key] : ContactFacts.LabelOf(words, property);

    /// <summary>The fields that differ, and then the lines that those do not show.</summary>
    public static List<(string Label, string Before, string After)> Compare(Words words, byte[] before, byte[] after)
    {
        var fields = ItemFacts.Compare(words, before, after);
        var (differences, isContact) = Find(before, after);
        var old = new Column(words, fields.Select(field => (field.Label, field.Before)), isContact);
        var @new = new Column(words, fields.Select(field => (field.Label, field.After)), isContact);
        var rest = differences.FindAll(one => old.FindHidden(one.Property, one.Removed, one.Added).Any() || IsAdditionHidden(one));
        var rows = rest.Take(MaximumRows).Select(one => (LabelOf(words, one.Property), Write(one, one.Removed, one.Added), Write(one, one.Added, one.Removed)));
        var more = rest.Skip(MaximumRows).Select(one => LabelOf(words, one.Property)).ToList();
        return [.. fields, .. rows, .. More(words, more).Select(row => (row.Label, row.Text, string.Empty))];

        // The parameters of a new value replace nothing.
        bool IsAdditionHidden(ValueDifference one)
        {
            var added = one.Added.Select(value => value.IsTextShared ? value : value with { Details = string.Empty });
            return @new.FindHidden(one.Property, [.. added], one.Removed).Any();
        }

        string Write(ValueDifference one, IReadOnlyList<DifferingValue> values, IReadOnlyList<DifferingValue> others) =>
            Join(new Column(words, [], isContact).FindHidden(one.Property, values, others));
    }

    /// <summary>What only the first version has, unless the fields that a page shows of that version say it.</summary>
    public static List<(string Label, string Text)> FindLost(Words words, byte[] before, byte[] after, IEnumerable<(string Label, string Text)> shown)
    {
        var (differences, isContact) = Find(before, after);
        var column = new Column(words, shown, isContact);
        var rows = differences.Select(one => (Label: LabelOf(words, one.Property), Text: Join(column.FindHidden(one.Property, one.Removed, one.Added))))
            .Where(row => row.Text.Length > 0).ToList();
        return [.. rows.Take(MaximumRows), .. More(words, [.. rows.Skip(MaximumRows).Select(row => row.Label)])];
    }

    private static (List<ValueDifference> Differences, bool IsContact) Find(byte[] before, byte[] after)
    {
        try
        {
            var old = ComponentReader.Read(before);
            return (ValueDifference.FindAll(old, ComponentReader.Read(after)), old.Name == VCard.ComponentName);
        }
        catch (ContentFormatException)
        {
            return ([], false);
        }
    }

    private static (string Label, string Text)[] More(Words words, List<string> labels) =>
        labels.Count == 0 ? [] : [("…", words.List([.. labels.Take(MaximumRows)], labels.Count - MaximumRows))];

    private static string Join(IEnumerable<string> texts) => ItemTitle.Shorten(string.Join(" · ", texts.Take(MaximumLength)), MaximumLength);

    /// <summary>The fields that a page shows of one version.</summary>
    private sealed class Column
    {
        private readonly Words _words;
        private readonly Dictionary<string, string> _fields;

        // A contact's values may have any label. An event's value counts as shown only under the label of its property.
        private readonly string? _all;

        public Column(Words words, IEnumerable<(string Label, string Text)> fields, bool isContact)
        {
            _words = words;
            _fields = fields.Where(field => field.Text.Length > 0).ToDictionary(field => field.Label, field => field.Text, StringComparer.Ordinal);
            _all = isContact ? Spaced(ItemTitle.Cut(string.Join(' ', _fields.Values), MaximumLength)) : null;
        }

        /// <summary>The texts for what the values of a property say, and neither the other version's values nor these fields do.</summary>
        public IEnumerable<string> FindHidden(string property, IReadOnlyList<DifferingValue> values, IReadOnlyList<DifferingValue> others)
        {
            var field = _fields.GetValueOrDefault(LabelOf(_words, property));
            var shown = _all ?? Spaced(field ?? string.Empty);
            var kept = others.SelectMany(other => PiecesOf(property, other).Select(piece => (other.Occurrence, piece))).ToHashSet();
            foreach (var value in values)
            {
                var isData = property is "PHOTO" or "LOGO" or "SOUND" or "KEY" && !value.Text.Contains("://", StringComparison.Ordinal);
                var isReworded = field is not null && values is [{ Occurrence: "" }] && (isData || Reworded.Contains(property));
                var whole = isData ? _words.Bytes(value.Text.Length * 3L / 4) : ItemTitle.Shorten(value.Text);
                var pieces = PiecesOf(property, value).Where(piece => !kept.Contains((value.Occurrence, piece)));
                var hidden = value.IsTextShared || isReworded ? [] : pieces.Where(piece => value.Occurrence.Length > 0 || !IsIn(shown, piece)).ToList();
                if (hidden.Count == 0 && value.Details.Length == 0)
                    continue;
                var text = value with { Text = hidden.Count == 0 || isData ? whole : Join(hidden) };
                yield return value.Occurrence.Length == 0 ? $"{text}" : $"{value.Occurrence}: {text}";
            }
        }

        /// <summary>The paragraphs of a text, or the entries of a list.</summary>
        private static string[] PiecesOf(string property, DifferingValue value) =>
            value.Text.Split(property is "NICKNAME" or "CATEGORIES" ? ',' : '\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

        /// <summary>Whether the fields have every part of a structured value, as whole words.</summary>
        private static bool IsIn(string shown, string piece)
        {
            if (piece.Length > shown.Length)
                return false;
            var parts = piece.Replace("tel:", string.Empty, StringComparison.Ordinal).Split(';').Select(Spaced);
            return parts.All(part => string.IsNullOrWhiteSpace(part) || shown.Contains(part, StringComparison.OrdinalIgnoreCase));
        }

        private static string Spaced(string text) => $" {string.Join(' ', text.Split([' ', ',', ';', '·'], StringSplitOptions.RemoveEmptyEntries))} ";
    }
}
