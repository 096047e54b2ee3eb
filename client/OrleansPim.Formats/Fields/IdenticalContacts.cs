namespace OrleansPim.Formats.Fields;

/// <summary>Decides whether two cards have the same lines, so that deleting one loses nothing.</summary>
/// <remarks>Order, folding, empty values and the card's own bookkeeping do not count. Nor do categories, which a merge combines.</remarks>
internal static class IdenticalContacts
{
    /// <summary>A hash that identical cards share. It is valid only within one process, and allocates no text.</summary>
    public static int HashOf(Component card)
    {
        var sum = 0;
        foreach (var line in card.Lines)
        {
            if (!Counts(line))
                continue;
            var parameters = 0;
            foreach (var parameter in line.Parameters)
            {
                for (var index = 0; index < Math.Max(1, parameter.Values.Count); index++)
                    parameters += HashCode.Combine(parameter.Name, StringComparer.OrdinalIgnoreCase.GetHashCode(ValueOf(parameter, index)));
            }

            var hash = default(HashCode);
            hash.Add(line.Group, StringComparer.OrdinalIgnoreCase);
            hash.Add(line.Name);
            hash.Add(parameters);
            hash.AddBytes(line.Bytes.Span);
            sum += hash.ToHashCode();
        }

        return sum;
    }

    /// <exception cref="ContentFormatException">A body is malformed.</exception>
    public static bool Are(byte[] one, byte[] other) => LinesOf(one).SequenceEqual(LinesOf(other));

    private static bool Counts(ContentLine line) =>
        line.Name is not ("UID" or "REV" or "PRODID" or "VERSION" or "CATEGORIES") && ContactFields.SaysSomething(line);

    private static string ValueOf(ContentParameter parameter, int index) => index < parameter.Values.Count ? parameter.Values[index] : string.Empty;

    private static IEnumerable<string> LinesOf(byte[] body) => ComponentReader.Read(body).Lines.Where(Counts)
        .Select(line => $"{line.Group.ToUpperInvariant()}.{line.Name}\n{ParametersOf(line)}\n{line.Value}").Order(StringComparer.Ordinal);

    private static string ParametersOf(ContentLine line) => string.Join('\0', line.Parameters
        .SelectMany(parameter => parameter.Values.DefaultIfEmpty(string.Empty), (parameter, value) =>
            $"{parameter.Name}={(parameter.Name is "TYPE" or "VALUE" or "ENCODING" ? value.ToUpperInvariant() : value)}")
        .Order(StringComparer.Ordinal));
}
