namespace OrleansPim.Formats.Fields;

/// <summary>The organizer or a guest of an event.</summary>
/// <param name="Name">Empty if the event has none.</param>
/// <param name="Address">Usually an email address.</param>
/// <param name="Answer">The <c>PARTSTAT</c> in capitals (RFC 5545 section 3.2.12); empty if there is none.</param>
internal sealed record Participant(string Name, string Address, string Answer)
{
    public static Participant Of(ContentLine line)
    {
        // Apple writes an opaque URI as the value, and the address as a parameter (RFC 7986 section 6.2).
        var value = EventFields.GuestOf(line);
        var address = !value.Contains('@', StringComparison.Ordinal) && line.Parameter("EMAIL") is { Length: > 0 } email ? email : value;

        // A comma that is not quoted splits the name, and parameters have escapes of their own (RFC 6868).
        var name = string.Join(',', line.ParametersNamed("CN").FirstOrDefault()?.Values ?? []);

        // No body contains U+0000, so it can stand for the escaped caret meanwhile.
        name = name.Replace("^^", "\0", StringComparison.Ordinal).Replace("^'", "\"", StringComparison.Ordinal).Replace("^n", " ", StringComparison.Ordinal)
            .Replace('\0', '^');
        return new(name.Trim(), address, line.Parameter("PARTSTAT")?.ToUpperInvariant() ?? string.Empty);
    }
}
