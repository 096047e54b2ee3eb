namespace OrleansPim.Contracts.Identity;

/// <summary>Compares phone numbers that are written in different ways. Pure.</summary>
internal static class PhoneNotation
{
    /// <summary>The country codes of two digits (ITU-T E.164). Those that begin with 1 or 7 have one digit, and all others have three.</summary>
    private static readonly HashSet<int> TwoDigitCodes =
    [
        20, 27, 30, 31, 32, 33, 34, 36, 39, 40, 41, 43, 44, 45, 46, 47, 48, 49, 51, 52, 53, 54, 55, 56, 57, 58, 60, 61, 62, 63, 64, 65, 66,
        81, 82, 84, 86, 90, 91, 92, 93, 94, 95, 98,
    ];

    /// <summary>A phone number's digits without dialing prefixes: 491711234567, or 1711234567 if it has no country code.</summary>
    public static string DigitsOf(string phone) => string.Concat(WithoutTrunkPrefix(phone).Where(char.IsAsciiDigit)).TrimStart('0');

    /// <summary>Removes the zero of <c>+49 (0)171</c>, which is dialed only within the country.</summary>
    public static string WithoutTrunkPrefix(string phone) => phone.Replace("(0)", string.Empty, StringComparison.Ordinal);

    /// <summary>Whether two texts are the same number. One of them may lack the country code.</summary>
    public static bool AreSame(string first, string second) =>
        DigitsOf(first) == DigitsOf(second) || IsNationalFormOf(first, second) || IsNationalFormOf(second, first);

    private static bool IsNationalFormOf(string national, string international)
    {
        var hasCountryCode = national.Contains('+', StringComparison.Ordinal) || national.StartsWith("00", StringComparison.Ordinal);
        var digits = DigitsOf(international);
        if (hasCountryCode || digits.Length <= 3)
            return false;
        return digits[LengthOfCode(digits)..].TrimStart('0') == DigitsOf(national);
    }

    private static int LengthOfCode(string digits)
    {
        if (digits[0] is '1' or '7')
            return 1;
        return TwoDigitCodes.Contains(((digits[0] - '0') * 10) + (digits[1] - '0')) ? 2 : 3;
    }
}
