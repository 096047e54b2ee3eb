using System.Text;

namespace OrleansPim.Contracts.Photos;

/// <summary>Converts captions and album titles to and from the values of properties. Thread-safe.</summary>
/// <remarks>WebDAV listings include the values, and take one that starts with <c>&lt;</c> for XML. So each value starts with a mark.</remarks>
public static class PhotoText
{
    private const char Mark = '=';

    /// <summary>Makes any text valid: trims and truncates it, and removes control characters other than line feeds, and what XML cannot represent.</summary>
    /// <param name="text">The text, for example from an imported file.</param>
    /// <param name="maximumLength">The maximum length of the result, in UTF-16 code units.</param>
    public static string Clean(string text, int maximumLength)
    {
        var clean = new StringBuilder();
        foreach (var rune in text.Trim().ReplaceLineEndings("\n").Replace('\t', ' ').EnumerateRunes())
        {
            if (clean.Length + rune.Utf16SequenceLength > maximumLength)
                break;
            if (rune.Value == '\n' || !(Rune.IsControl(rune) || rune.Value is 0xFFFE or 0xFFFF))
                clean.Append(rune);
        }

        return clean.ToString().Trim();
    }

    /// <summary>Returns the value that stores a text after <see cref="Clean"/>, or <see langword="null"/> if nothing is left of it.</summary>
    /// <exception cref="InvalidException">The text is longer than <paramref name="maximumLength"/>.</exception>
    public static string? Encode(string text, int maximumLength) => Clean(text, int.MaxValue) switch
    {
        "" => null,
        var clean when clean.Length <= maximumLength => Mark + clean,
        _ => throw new InvalidException(InvalidReason.Argument, $"The text is limited to {maximumLength} characters."),
    };

    /// <summary>Returns the text of a stored value, which a WebDAV client may have written.</summary>
    public static string Decode(string value, int maximumLength) => Clean(value is [Mark, ..] ? value[1..] : value, maximumLength);
}
