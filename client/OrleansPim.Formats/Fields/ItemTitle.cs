namespace OrleansPim.Formats.Fields;

/// <summary>Extracts the display title of a contact, an event or a task.</summary>
internal static class ItemTitle
{
    /// <summary>The most characters of a title in a list.</summary>
    public const int MaximumLength = 100;

    /// <returns>Empty if it has no title, or is malformed.</returns>
    public static string Of(ReadOnlyMemory<byte> body)
    {
        try
        {
            var root = ComponentReader.Read(body);
            var instances = root.Components.FindAll(component => CalendarObject.SupportedComponents.Contains(component.Name));
            var main = instances.Find(component => component.Find("RECURRENCE-ID") is null) ?? instances.FirstOrDefault();
            return Shorten(root.Name == VCard.ComponentName ? ContactFields.Of(root).Name : LineText.Of(main?.Find("SUMMARY")));
        }
        catch (ContentFormatException)
        {
            return string.Empty;
        }
    }

    /// <summary>Truncates a text with an ellipsis, and replaces its line breaks with spaces.</summary>
    public static string Shorten(string text, int length = MaximumLength) => Cut(text, length).ReplaceLineEndings(" ");

    /// <summary>Truncates a text with an ellipsis, and keeps its line breaks.</summary>
    public static string Cut(string text, int length) => text.Length <= length ? text : $"{text[..(char.IsHighSurrogate(text[length - 1]) ? length - 1 : length)]}…";
}
