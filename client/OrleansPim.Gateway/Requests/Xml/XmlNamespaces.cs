namespace OrleansPim.Gateway.Requests.Xml;

/// <summary>The XML namespaces of the DAV protocols, and their prefixes in responses.</summary>
internal static class XmlNamespaces
{
    public const string Dav = "DAV:";
    public const string CalDav = "urn:ietf:params:xml:ns:caldav";
    public const string CardDav = "urn:ietf:params:xml:ns:carddav";
    public const string CalendarServer = "http://calendarserver.org/ns/";
    public const string AppleCalendar = "http://apple.com/ns/ical/";

    /// <summary>The namespace of <c>xml:lang</c>. It has no elements.</summary>
    public const string Xml = "http://www.w3.org/XML/1998/namespace";

    /// <summary>The namespace of <c>xmlns</c> attributes.</summary>
    public const string Xmlns = "http://www.w3.org/2000/xmlns/";

    /// <summary>This service's own namespace, for example for a photo's date and the stored properties of a home.</summary>
    public const string Pim = "urn:orleanspim";

    /// <summary>The prefix that the root element of every response declares; <see langword="null"/> for other namespaces.</summary>
    public static string? PrefixOf(string name) => name switch
    {
        Dav => "d",
        CalDav => "c",
        CardDav => "a",
        CalendarServer => "s",
        AppleCalendar => "i",
        Pim => "p",
        _ => null,
    };

    /// <summary>The declarations that go with <see cref="PrefixOf"/>.</summary>
    public static ReadOnlySpan<byte> Declarations =>
        " xmlns:d=\"DAV:\" xmlns:c=\"urn:ietf:params:xml:ns:caldav\" xmlns:a=\"urn:ietf:params:xml:ns:carddav\""u8 +
        " xmlns:s=\"http://calendarserver.org/ns/\" xmlns:i=\"http://apple.com/ns/ical/\" xmlns:p=\"urn:orleanspim\""u8;
}
