using System.Text.RegularExpressions;

namespace OrleansPim.Portal.Items;

/// <summary>Finds the web addresses in what users wrote. Only http and https become links.</summary>
internal static partial class WebLinks
{
    /// <returns>The target of a link; <see langword="null"/> if the text is not a web address.</returns>
    public static string? Find(string text) =>
        Uri.TryCreate(text.StartsWith("www.", StringComparison.OrdinalIgnoreCase) ? $"https://{text}" : text, UriKind.Absolute, out var address)
            && address.Scheme is "https" or "http" ? address.AbsoluteUri : null;

    /// <summary>Splits a text into plain parts and links. Joined, the parts are the text.</summary>
    public static IEnumerable<(string Text, string? Link)> Split(string text)
    {
        var position = 0;
        foreach (Match match in Address().Matches(text))
        {
            // An address that was cut off for display would lead somewhere else.
            var address = WithoutPunctuation(match.Value);
            if (address.EndsWith('…') || Find(address) is not { } link)
                continue;
            yield return (text[position..match.Index], null);
            yield return (address, link);
            position = match.Index + address.Length;
        }

        yield return (text[position..], null);
    }

    // A closing bracket belongs to the address only if the address has the opening one.
    private static string WithoutPunctuation(string address) =>
        address.AsSpan().TrimEnd(address.Contains('(', StringComparison.Ordinal) ? ".,;:!?'" : ".,;:!?')]").ToString();

    [GeneratedRegex("""\bhttps?://[^\s<>"“”«»]+""", RegexOptions.IgnoreCase)]
    private static partial Regex Address();
}
