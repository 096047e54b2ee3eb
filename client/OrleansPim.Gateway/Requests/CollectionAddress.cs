namespace OrleansPim.Gateway.Requests;

/// <summary>A collection as requests and answers name it: its kind as a word, and its name.</summary>
internal static class CollectionAddress
{
    private const string AddressBook = "addressBook";
    private const string Calendar = "calendar";
    private const string Photos = "photos";

    /// <exception cref="HttpRefusal">It names no collection.</exception>
    public static CollectionId Read(string? kind, string? name)
    {
        var id = new CollectionId(KindOf(kind), name ?? string.Empty);
        if (string.IsNullOrEmpty(name) && id.Kind != CollectionKind.Photos)
            throw HttpRefusal.BadRequest("The name of the collection is missing. Only the root folder of the photos has none.");
        return NameRefusal.Of(id) is { } refusal ? throw HttpRefusal.BadRequest(refusal) : id;
    }

    /// <exception cref="HttpRefusal">It names no calendar.</exception>
    public static CollectionId ReadCalendar(string? name) => Read(Calendar, name);

    public static string KindText(CollectionKind kind) => kind switch
    {
        CollectionKind.AddressBook => AddressBook,
        CollectionKind.Calendar => Calendar,
        _ => Photos,
    };

    /// <exception cref="HttpRefusal">It names no item.</exception>
    public static ItemName ReadItem(string? name) =>
        NameRefusal.Of(name) is { } refusal ? throw HttpRefusal.BadRequest(refusal) : new ItemName(name!);

    private static CollectionKind KindOf(string? kind) => kind switch
    {
        AddressBook => CollectionKind.AddressBook,
        Calendar => CollectionKind.Calendar,
        Photos => CollectionKind.Photos,
        _ => throw HttpRefusal.BadRequest($"The kind must be {AddressBook}, {Calendar} or {Photos}."),
    };
}
