using System.Globalization;
using Microsoft.AspNetCore.WebUtilities;
using OrleansPim.Portal.Frame;

namespace OrleansPim.Portal.Items;

/// <summary>The values of a form's fields, normalized so that a browser's own changes, such as to line endings, do not look like edits.</summary>
internal sealed class FormFields
{
    /// <summary>The longest note that is offered for editing, and the longest text that may be typed, in characters: a form carries it twice.</summary>
    public const int MaximumTextLength = 20_000;

    private readonly Dictionary<string, string> _values = new(StringComparer.Ordinal);

    /// <summary>A text of any number of lines; empty if there is no such field.</summary>
    public string this[string name]
    {
        get => _values.GetValueOrDefault(name, string.Empty);
        set => _values[name] = new string([.. value.Replace("\r\n", "\n", StringComparison.Ordinal).Where(IsCarried)]).Trim();
    }

    public static FormFields Of(IEnumerable<KeyValuePair<string, Microsoft.Extensions.Primitives.StringValues>> form)
    {
        var fields = new FormFields();
        foreach (var (name, values) in form)
            fields[name] = values is [{ } first, ..] ? first : string.Empty;
        return fields;
    }

    /// <summary>Whether a text has the shape of an e-mail address: enough to notice a name or a number in the wrong field.</summary>
    public static bool IsMailAddress(string text) => text.Split('@') is [{ Length: > 0 }, { Length: > 0 }] && !text.Any(char.IsWhiteSpace);

    /// <summary>The names of the fields that hold more than <see cref="MaximumTextLength"/>.</summary>
    public IEnumerable<string> FindTooLong() => _values.Where(pair => pair.Value.Length > MaximumTextLength).Select(pair => pair.Key);

    public bool Has(string name) => _values.ContainsKey(name);

    /// <summary>The value of a single-line field. Line breaks are removed, as browsers do.</summary>
    public string Line(string name) => this[name].Replace("\n", string.Empty, StringComparison.Ordinal);

    /// <returns><see langword="null"/> if the field is not an integer.</returns>
    public int? Number(string name) => int.TryParse(this[name], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number) ? number : null;

    /// <returns>The enum's default if the field is not one of its values.</returns>
    public T Choice<T>(string name)
        where T : struct, Enum => Enum.TryParse<T>(this[name], out var choice) && Enum.IsDefined(choice) ? choice : default;

    /// <summary>Offers a note, unless it is too long for a form: then there is no such field, and the note stays.</summary>
    public void SetNote(string note)
    {
        if (note.Length <= MaximumTextLength)
            this["note"] = note;
    }

    public override string ToString() => string.Join('&', _values.Select(pair => $"{pair.Key}={Uri.EscapeDataString(pair.Value)}"));

    // Other control characters, U+FFFE and U+FFFF are dropped: they are invisible, and items must not contain them.
    private static bool IsCarried(char character) => character is '\n' or '\t' || !(char.IsControl(character) || character >= '\uFFFE');
}

/// <summary>A form for a contact, an event or a task. It also submits its original values, so that any gateway can tell what was edited.</summary>
/// <param name="Shown">Its fields when it was opened.</param>
/// <param name="Typed">Its fields now.</param>
/// <param name="Version">The item's ETag when the form was opened; empty for a new item.</param>
internal sealed record ItemForm(FormFields Shown, FormFields Typed, string Version)
{
    /// <summary>The validation errors, by field name.</summary>
    public Dictionary<string, string> Errors { get; } = [];

    /// <summary>Whether the item was deleted while the user was editing. The form then offers to save it as a new item.</summary>
    public bool IsOrphan { get; private init; }

    public bool IsNew => Version.Length == 0;

    public int Status => IsOrphan ? StatusCodes.Status409Conflict : Errors.Count > 0 ? StatusCodes.Status422UnprocessableEntity : StatusCodes.Status200OK;

    public static ItemForm Open(FormFields fields, ItemInfo? item) => new(fields, fields, item is null ? string.Empty : ItemWriter.VersionOf(item).Value);

    /// <summary>Reads a posted form, with an error for each edited text that is too long.</summary>
    public static ItemForm Read(Visit visit)
    {
        var form = new ItemForm(FormFields.Of(QueryHelpers.ParseQuery(visit.Field("was"))), FormFields.Of(visit.Form), visit.Field("version"));
        foreach (var name in form.Typed.FindTooLong().Where(name => name != "was" && form.Typed[name] != form.Shown[name]))
            form.Errors[name] = visit.Words["limit.text", visit.Words.Number(FormFields.MaximumTextLength)];
        return form;
    }

    public ItemForm AsOrphan() => this with { Version = string.Empty, IsOrphan = true };

    /// <returns><see langword="null"/> if the field has no error.</returns>
    public string? ErrorOf(string name) => Errors.GetValueOrDefault(name);
}
