using System.Globalization;
using System.Text.Json;

namespace OrleansPim.Formats.ForeignFiles;

/// <summary>Reads the properties of <c>Tasks.json</c>. One that is missing or has another type is empty.</summary>
internal static class GoogleJson
{
    /// <exception cref="FormatException">The text is no date.</exception>
    public static DateTimeOffset? TimeOf(JsonElement owner, string name) => TextOf(owner, name) is not { Length: > 0 } text ? null
        : text.Length >= "yyyy-MM-dd".Length && text[4] == '-'
            && DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time) ? time
        : throw new FormatException($"The value of \"{name}\" is not a date such as 2026-07-31.");

    /// <exception cref="InvalidOperationException">The text is not valid Unicode.</exception>
    public static string TextOf(JsonElement owner, string name) => Find(owner, name) is { ValueKind: JsonValueKind.String } value
        ? string.Concat(value.GetString()!.Where(character => !char.IsControl(character) || character is '\n' or '\t')).Trim()
        : string.Empty;

    public static bool IsSet(JsonElement owner, string name) => Find(owner, name).ValueKind == JsonValueKind.True;

    public static bool Has(JsonElement owner, string name) => Find(owner, name).ValueKind is not (JsonValueKind.Undefined or JsonValueKind.Null);

    public static List<JsonElement> ListOf(JsonElement owner, string name) =>
        Find(owner, name) is { ValueKind: JsonValueKind.Array } list ? [.. list.EnumerateArray()] : [];

    public static JsonElement Find(JsonElement owner, string name) =>
        owner.ValueKind == JsonValueKind.Object && owner.TryGetProperty(name, out var value) ? value : default;
}
