namespace OrleansPim.Contracts.Identity;

/// <summary>Reads phone numbers as people type them. A number is stored and compared as its digits.</summary>
internal static class PhoneNumbers
{
    /// <summary>The most digits of a number (ITU-T E.164).</summary>
    public const int MaximumLength = 15;

    /// <summary>Whether a text is the digits of a number.</summary>
    public static bool IsValid(string digits) => digits.Length is > 0 and <= MaximumLength && digits.All(char.IsAsciiDigit);

    /// <summary>Removes a leading plus sign, spaces, dashes and parentheses.</summary>
    /// <returns><see langword="null"/> if the rest is not a number.</returns>
    public static string? TryRead(string text)
    {
        var characters = string.Concat(text.Where(character => !IsSeparator(character)));
        var digits = characters.StartsWith('+') ? characters[1..] : characters;
        return IsValid(digits) ? digits : null;
    }

    /// <summary>Like <see cref="TryRead"/>, for a text that must be a number.</summary>
    /// <exception cref="InvalidException">It is none.</exception>
    public static string Read(string? text) => TryRead(text ?? string.Empty) ?? throw new InvalidException(
        InvalidReason.Argument, $"A phone number has 1 to {MaximumLength} digits. It may begin with +, and contain spaces, dashes and parentheses.");

    /// <summary>Returns the digits of a formatted number, and any other text unchanged. A valid user name stays, even if it has dashes.</summary>
    public static string ToName(string text) => SubscriberId.TryParse(text, out _) ? text : TryRead(text) ?? text;

    private static bool IsSeparator(char character) =>
        char.IsWhiteSpace(character) || character is '(' or ')' || char.GetUnicodeCategory(character) == System.Globalization.UnicodeCategory.DashPunctuation;
}
