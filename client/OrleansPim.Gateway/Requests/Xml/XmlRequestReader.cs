using System.Xml;
using OrleansPim.Gateway.Requests.Limits;

namespace OrleansPim.Gateway.Requests.Xml;

/// <summary>Reads a request's XML under limits of size, depth and count; a document type is refused, so no entity is ever expanded.</summary>
internal static class XmlRequestReader
{
    /// <summary>The longest XML body, in bytes: 1 MiB.</summary>
    public const int MaximumLength = 1024 * 1024;

    /// <summary>The deepest nesting of elements.</summary>
    public const int MaximumDepth = 64;

    /// <summary>The maximum number of elements in one body.</summary>
    public const int MaximumElements = 32_768;

    private static readonly XmlReaderSettings Settings = new()
    {
        DtdProcessing = DtdProcessing.Prohibit,
        XmlResolver = null,
        MaxCharactersInDocument = MaximumLength,
        IgnoreComments = true,
        IgnoreProcessingInstructions = true,
    };

    /// <summary>Reads a request's body, and reserves the memory for parsing it.</summary>
    /// <inheritdoc cref="BodyReader.ReadAsync"/>
    public static async Task<ReadOnlyMemory<byte>> ReceiveAsync(HttpContext http)
    {
        var body = await BodyReader.ReadAsync(http, MaximumLength);
        RequestBudget.Of(http).ReserveParsed(CostOf(body.Span));
        return body;
    }

    /// <summary>An upper bound of the bytes that parsing a document allocates, excluding the parser's fixed buffers.</summary>
    public static long CostOf(ReadOnlySpan<byte> body)
    {
        const int PerByte = 10, PerNode = 384, DensestPerByte = 80;

        // Every element, attribute and run of text begins or ends at one of these characters.
        var nodes = body.Count((byte)'<') - body.Count("</"u8) + body.Count((byte)'=');
        return Math.Min(((long)PerByte * body.Length) + ((long)PerNode * nodes), (long)DensestPerByte * body.Length);
    }

    /// <summary>Reads a whole document.</summary>
    /// <exception cref="HttpRefusal">The body is not well-formed XML, or exceeds a limit.</exception>
    public static DavElement Read(ReadOnlyMemory<byte> body)
    {
        try
        {
            using var stream = BodyReader.Open(body);
            using var reader = XmlReader.Create(stream, Settings);
            return ReadDocument(reader);
        }
        catch (XmlException exception)
        {
            throw body.Span.IndexOf("<!DOCTYPE"u8) >= 0
                ? HttpRefusal.Refused(Preconditions.NoExternalEntities, "XML document type declarations are not allowed.")
                : HttpRefusal.BadRequest($"The body is not well-formed XML (line {exception.LineNumber}).");
        }
    }

    private static DavElement ReadDocument(XmlReader reader)
    {
        var open = new Stack<OpenElement>();
        var count = 0;
        while (reader.Read())
        {
            switch (reader.NodeType)
            {
                case XmlNodeType.Element:
                    if (++count > MaximumElements || open.Count >= MaximumDepth)
                        throw HttpRefusal.BadRequest($"XML is limited to {MaximumElements} elements and {MaximumDepth} levels.");
                    var element = OpenElement.Begin(reader);
                    open.Push(element);
                    if (element.IsEmpty && Close(open) is { } empty)
                        return Finish(reader, empty);
                    break;
                case XmlNodeType.EndElement:
                    if (Close(open) is { } root)
                        return Finish(reader, root);
                    break;
                case XmlNodeType.Text or XmlNodeType.CDATA or XmlNodeType.SignificantWhitespace or XmlNodeType.Whitespace:
                    if (open.TryPeek(out var parent))
                        parent.Content.Add(new DavText(reader.Value));
                    break;
            }
        }
        throw HttpRefusal.BadRequest("The body contains no XML element.");
    }

    /// <summary>Ends the innermost element; returns it if it was the root.</summary>
    private static DavElement? Close(Stack<OpenElement> open)
    {
        var done = open.Pop().End();
        if (!open.TryPeek(out var parent))
            return done;
        parent.Content.Add(done);
        return null;
    }

    /// <summary>Reads what follows the root, so that trailing garbage is refused too.</summary>
    private static DavElement Finish(XmlReader reader, DavElement root)
    {
        while (reader.Read())
        {
        }
        return root;
    }

    private sealed record OpenElement(PropertyName Name, IReadOnlyList<DavAttribute> Attributes, string Language, bool IsEmpty)
    {
        public List<DavNode> Content { get; } = [];

        public static OpenElement Begin(XmlReader reader)
        {
            var name = new PropertyName(reader.NamespaceURI, reader.LocalName);

            // A response could not echo such an element, because only the prefix "xml" may be bound to this reserved namespace.
            if (name.Namespace == XmlNamespaces.Xml)
                throw HttpRefusal.BadRequest("Elements in the reserved XML namespace are not allowed.");
            var (language, isEmpty) = (reader.XmlLang, reader.IsEmptyElement);
            return new OpenElement(name, ReadAttributes(reader), language, isEmpty);
        }

        public DavElement End() => new(Name, Attributes, Content, Language);

        private static List<DavAttribute> ReadAttributes(XmlReader reader)
        {
            if (!reader.HasAttributes)
                return [];
            var attributes = new List<DavAttribute>();
            while (reader.MoveToNextAttribute())
            {
                if (reader.NamespaceURI != XmlNamespaces.Xmlns)
                    attributes.Add(new(new PropertyName(reader.NamespaceURI, reader.LocalName), reader.Value));
            }
            reader.MoveToElement();
            return attributes;
        }
    }
}
