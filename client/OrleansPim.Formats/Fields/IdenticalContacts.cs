namespace OrleansPim.Formats.Fields;

/// <summary>Decides whether two cards have the same lines, so that deleting one loses nothing.</summary>
/// <remarks>Order, folding, empty values and the card's own bookkeeping do not count. Nor do categories, which a merge combines.</remarks>
internal static class IdenticalContacts
{
    /// <summary>A hash that identical cards share. It is valid only within one process.</summary>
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
                var name = parameter.Name.GetHashCode(StringComparison.Ordinal);
                foreach (var value in ValuesOf(parameter))
                    parameters += HashCode.Combine(name, StringComparer.OrdinalIgnoreCase.GetHashCode(value));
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

    private static IEnumerable<string> ValuesOf(ContentParameter parameter) => parameter.Values.Count == 0 ? [string.Empty] : parameter.Values;

    private static IEnumerable<string> LinesOf(byte[] body) => ComponentReader.Read(body).Lines.Where(Counts)
        .Select(line => $"{line.Group.ToUpperInvariant()}.{line.Name}\n{ParametersOf(line)}\n{line.Value}").Order(StringComparer.Ordinal);

    // Each name is written once, because a long name may have a thousand values.
    private static string ParametersOf(ContentLine line) => string.Join('\u0001', line.Parameters
        .GroupBy(parameter => parameter.Name, (name, same) => $"{name}={TextOf(name, same.SelectMany(ValuesOf))}").Order(StringComparer.Ordinal));

    private static string TextOf(string name, IEnumerable<string> values) =>
        string.Join('\0', values.Select(value => name is "TYPE" or "VALUE" or "ENCODING" ? value.ToUpperInvariant() : value).Order(StringComparer.Ordinal));
}
