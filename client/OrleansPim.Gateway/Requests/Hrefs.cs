namespace OrleansPim.Gateway.Requests;

/// <summary>Builds the canonical URL paths of DAV resources. The path of a collection ends with a slash.</summary>
internal static class Hrefs
{
    public const string Root = "/dav/";

    /// <summary>The path at which a client starts discovery if it knows only the host.</summary>
    public const string Server = "/";

    /// <summary>The path at which some clients expect principals without discovery.</summary>
    public const string OtherPrincipals = "/principals/";

    /// <summary>The collection of all principals.</summary>
    public const string Principals = "/dav/principals/";

    /// <summary>The members of the DAV root.</summary>
    public static IReadOnlyList<string> Folders { get; } = [Principals, "/dav/addressbooks/", "/dav/calendars/", "/dav/photos/"];

    public static string Principal(SubscriberId subscriber) => $"/dav/principals/{HrefCodec.Encode(subscriber.Value)}/";

    public static string Notifications(SubscriberId subscriber) => $"/dav/notifications/{HrefCodec.Encode(subscriber.Value)}/";

    public static string Home(SubscriberId subscriber, CollectionKind kind) => $"/dav/{FolderOf(kind)}/{HrefCodec.Encode(subscriber.Value)}/";

    public static string Collection(SubscriberId subscriber, CollectionId collection) => collection.Name.Length == 0
        ? Home(subscriber, collection.Kind)
        : $"{Home(subscriber, collection.Kind)}{HrefCodec.EncodePath(collection.Name)}/";

    public static string Item(SubscriberId subscriber, CollectionId collection, ItemName name) =>
        Collection(subscriber, collection) + HrefCodec.Encode(name.Value);

    private static string FolderOf(CollectionKind kind) => kind switch
    {
        CollectionKind.AddressBook => "addressbooks",
        CollectionKind.Calendar => "calendars",
        CollectionKind.Photos => "photos",
        _ => throw new ArgumentOutOfRangeException(nameof(kind)),
    };
}
