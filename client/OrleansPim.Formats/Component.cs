namespace OrleansPim.Formats;

/// <summary>A component: the content between a <c>BEGIN</c> line and its <c>END</c> line.</summary>
/// <param name="Name">The component name, in upper case.</param>
/// <param name="Begin">The <c>BEGIN</c> line.</param>
public sealed record Component(string Name, ContentLine Begin)
{
    /// <summary>Gets the component's own properties, in order.</summary>
    public List<ContentLine> Lines { get; } = [];

    /// <summary>Gets the nested components, in order.</summary>
    public List<Component> Components { get; } = [];

    /// <summary>Gets the <c>END</c> line, once it has been read.</summary>
    public ContentLine? End { get; internal set; }

    /// <summary>Returns the first property with the given name, or <see langword="null"/> if there is none.</summary>
    public ContentLine? Find(string name)
    {
        foreach (var line in Lines)
        {
            if (line.Name == name)
                return line;
        }
        return null;
    }

    /// <summary>Returns a property that should occur once. Duplicates with the same value are tolerated, since some programs write them.</summary>
    /// <returns><see langword="null"/> if there is none, or if there are several with different values.</returns>
    internal ContentLine? Single(string name)
    {
        var first = Find(name);
        return first is null || Lines.TrueForAll(line => line.Name != name || line.Bytes.Span.SequenceEqual(first.Bytes.Span)) ? first : null;
    }

    /// <summary>Returns the number of properties with the given name.</summary>
    public int Count(string name) => Lines.Count(line => line.Name == name);
}

/// <summary>Builds the tree of components from content lines.</summary>
internal static class ComponentReader
{
    /// <summary>The deepest nesting of components.</summary>
    public const int MaximumDepth = 8;

    /// <summary>Reads a body that holds exactly one outermost component and nothing else.</summary>
    /// <exception cref="ContentFormatException">The body is malformed, or does not hold exactly one such component.</exception>
    public static Component Read(ReadOnlyMemory<byte> body)
    {
        var reader = new ContentLineReader(body);
        var open = new Stack<Component>();
        Component? root = null;
        while (reader.Read() is { } line)
        {
            switch (line.Name)
            {
                case "BEGIN":
                    if (open.Count >= MaximumDepth)
                        throw new ContentFormatException($"Components are limited to {MaximumDepth} levels.");
                    var name = line.IsAscii ? ParameterList.NameOf(line.Bytes.Span.Trim(" \t"u8)) : line.Value.Trim().ToUpperInvariant();
                    open.Push(new Component(name, line));
                    break;
                case "END":
                    root = End(open, line, root, reader.LineNumber);
                    break;
                default:
                    if (!open.TryPeek(out var component))
                        throw new ContentFormatException($"Line {reader.LineNumber} is outside a component.");
                    component.Lines.Add(line);
                    break;
            }
        }
        return open.Count > 0 || root is null ? throw new ContentFormatException("A component has no END line.") : root;
    }

    private static Component? End(Stack<Component> open, ContentLine line, Component? root, int number)
    {
        if (!open.TryPop(out var ended) || !line.Value.AsSpan().Trim().Equals(ended.Name, StringComparison.OrdinalIgnoreCase))
            throw new ContentFormatException($"Line {number} has an END without a matching BEGIN.");
        ended.End = line;
        if (open.TryPeek(out var parent))
            parent.Components.Add(ended);
        else if (root is not null)
            throw new ContentFormatException("The body must contain only one object.");
        return open.Count > 0 ? root : ended;
    }
}
