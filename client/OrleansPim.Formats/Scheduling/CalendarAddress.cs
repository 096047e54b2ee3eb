namespace OrleansPim.Formats.Scheduling;

/// <summary>Brings the addresses of organizers and guests into the one form in which they are compared.</summary>
internal static class CalendarAddress
{
    private const int MaximumLength = 254;
    private const string Scheme = "mailto:";

    /// <summary>The address in lower case, without <c>mailto:</c>, quotes and percent escapes. Normalizing the result again does not change it.</summary>
    /// <returns><see langword="null"/> unless the text is one plausible mail address. The result is safe in a content line and in a mail header.</returns>
    public static string? Normalize(string text)
    {
        if (text.Length > MaximumLength * 4)
            return null;
        var address = Unquote(text);
        if (address.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase))
            address = Unquote(address[Scheme.Length..]);
        address = Uri.UnescapeDataString(address).ToLowerInvariant();
        return address.Length <= MaximumLength && address.Split('@') is [var local, var domain]
            && local is not ['/', ..] && IsDotted(local, "!#$&'*+-/=_`{|}~") && IsDotted(domain, "-_")
            ? address
            : null;
    }

    /// <summary>The address of an <c>ORGANIZER</c> or <c>ATTENDEE</c> line.</summary>
    /// <remarks>Apple writes a principal URL or a URN as the value, and the address as a parameter (RFC 7986 section 6.2).</remarks>
    public static string? Of(ContentLine line, CalendarUser? own)
    {
        var value = line.Value.Trim();
        if (Normalize(value) is { } address)
            return address;
        if (own is not null && own.HasPrincipal(value))
            return Normalize(own.Address);
        return !value.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase) && line.Parameter("EMAIL") is { } email ? Normalize(email) : null;
    }

    private static string Unquote(string text) =>
        text.Trim(' ') is var trimmed && trimmed is ['"', .., '"'] or ['\'', .., '\''] or ['<', .., '>'] ? trimmed[1..^1] : text.Trim(' ');

    private static bool IsDotted(string text, string symbols) => text.Split('.').All(
        word => word.Length > 0 && word.All(letter => char.IsLetterOrDigit(letter) || symbols.Contains(letter, StringComparison.Ordinal)));
}

/// <summary>The person in whose calendar an event is, or in whose name a message is sent.</summary>
/// <param name="Address">The mail address.</param>
/// <param name="Name">The display name; may be empty.</param>
/// <param name="Subscriber">The id in <c>/dav/principals/{id}/</c>, which Apple may write in place of the address.</param>
internal sealed record CalendarUser(string Address, string Name, string? Subscriber)
{
    private const int MaximumUrlLength = 2_000;

    /// <summary>Whether a path or a URL names this person's principal.</summary>
    public bool HasPrincipal(string url) => Subscriber is not null && url.Length <= MaximumUrlLength
        && url.TrimEnd('/').Split('/') is [.., "dav", "principals", var id] && Uri.UnescapeDataString(id) == Subscriber;
}
