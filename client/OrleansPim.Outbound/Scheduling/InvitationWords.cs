using System.Collections.Frozen;
using System.Globalization;

namespace OrleansPim.Outbound.Scheduling;

/// <summary>The texts of scheduling mails and notices in one language, from the embedded <c>.restext</c> files. Immutable.</summary>
/// <remarks>The silos write these mails, so they cannot use the vocabulary of the pages.</remarks>
internal sealed class InvitationWords
{
    private InvitationWords(string language)
    {
        Language = language;
        Texts = $"{Read("Invitation")}\n{Read("Notice")}".Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            .Select(line => line.Split('=', 2)).ToFrozenDictionary(parts => parts[0], parts => parts[1], StringComparer.Ordinal);

        string Read(string name)
        {
            using var reader = new StreamReader(typeof(InvitationWords).Assembly.GetManifestResourceStream($"{name}.{language}.restext")!);
            return reader.ReadToEnd();
        }
    }

    /// <summary>All languages. The first is the default.</summary>
    public static IReadOnlyList<InvitationWords> All { get; } = [new("en"), new("de"), new("es")];

    public string Language { get; }

    public FrozenDictionary<string, string> Texts { get; }

    /// <summary>The texts for a language tag such as <c>es-MX</c>.</summary>
    public static InvitationWords Of(string? tag) =>
        All.FirstOrDefault(words => words.Language.Equals(tag?.Split('-')[0], StringComparison.OrdinalIgnoreCase)) ?? All[0];

    public string Format(string key, params object[] values) => string.Format(CultureInfo.InvariantCulture, Texts[key], values);

    /// <summary>An entry of a text that is a list; empty if it has none.</summary>
    public string Pick(string key, int index) => Texts[key].Split(',').ElementAtOrDefault(index) ?? string.Empty;

    public string Day(DateTimeOffset day) => Format("day", Pick("weekdays", (int)day.DayOfWeek), day.Day, Pick("months", day.Month - 1), day.Year);
}
