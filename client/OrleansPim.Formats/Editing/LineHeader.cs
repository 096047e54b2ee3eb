using System.Text;

namespace OrleansPim.Formats.Editing;

/// <summary>The part of a content line before its value, in its original spelling: group, name and parameters.</summary>
internal sealed class LineHeader
{
    private readonly List<string> _parts;

    private LineHeader(IEnumerable<string> parts) => _parts = [.. parts];

    public static LineHeader Of(string name) => new([name]);

    public static LineHeader Of(ContentLine line)
    {
        var parts = new List<string>();
        var part = new List<byte>();
        var source = line.Source.Span;
        var isQuoted = false;
        for (var position = 0; ; position++)
        {
            var unit = source[position];
            if (unit is (byte)'\r' or (byte)'\n')
            {
                // Skips a line fold, including the whitespace after the line break.
                position += unit == '\n' ? 1 : 0;
            }
            else if (isQuoted || unit is not ((byte)';' or (byte)':'))
            {
                // A quote opens only at the start of a value, as in ContentLineReader.
                if (unit == '"')
                    isQuoted = !isQuoted && (part[^1] == ',' || part.IndexOf((byte)'=') == part.Count - 1);
                part.Add(unit);
            }
            else
            {
                parts.Add(Encoding.UTF8.GetString([.. part]));
                part.Clear();
                if (unit == ':')
                    return new LineHeader(parts);
            }
        }
    }

    /// <summary>Returns a copy with one more parameter, such as <c>VALUE=DATE</c>.</summary>
    public LineHeader With(string parameter) => new([.. _parts, parameter]);

    /// <summary>Returns a copy without the named parameters.</summary>
    public LineHeader Without(params string[] names) => new(_parts.Where((part, index) => index == 0 || !names.Contains(part.Split('=', 2)[0], StringComparer.OrdinalIgnoreCase)));

    /// <summary>Returns a copy without the given types, whether they are bare parameters or values of TYPE.</summary>
    public LineHeader WithoutTypes(params string[] types)
    {
        const string Type = "TYPE=";
        return new(Without(types)._parts.Select(part =>
        {
            if (!part.StartsWith(Type, StringComparison.OrdinalIgnoreCase))
                return part;
            var listed = part[Type.Length..].Replace("\"", string.Empty, StringComparison.Ordinal).Split(',', ContentLineReader.MaximumValues);
            var kept = listed.Except(types, StringComparer.OrdinalIgnoreCase).ToList();
            return kept.Count == listed.Length ? part : kept.Count == 0 ? null : part[..Type.Length] + string.Join(',', kept.Select(Quote));
        }).OfType<string>());
    }

    /// <summary>The value of a parameter, in quotes where it needs them.</summary>
    public static string Quote(string value) => value.AsSpan().ContainsAny(",;:") ? $"\"{value}\"" : value;

    public override string ToString() => string.Join(';', _parts);
}
