using System.Globalization;
using System.Text;

namespace OrleansPim.Client.Archive;

/// <summary>The path of an item in an archive: kind, collection and name. Each segment is escaped to prevent path traversal.</summary>
internal static class ArchivePath
{
    private const string AddressBooks = "contacts";
    private const string Calendars = "calendars";
    private const string Photos = "photos";
    private const string Reserved = "%\\/:*?\"<>|\x7F";

    public static string Write(CollectionId collection, ItemName name)
    {
        string[] folders = collection.Name.Length == 0 ? [] : collection.Name.Split('/');
        return string.Join('/', [RootOf(collection.Kind), .. folders.Select(Escape), Escape(name.Value)]);
    }

    /// <returns><see langword="null"/> if the path does not have the format of <see cref="Write"/>.</returns>
    public static (CollectionId Collection, ItemName Name)? Read(string path)
    {
        var parts = path.Split('/');
        CollectionKind? kind = parts[0] switch
        {
            AddressBooks => CollectionKind.AddressBook,
            Calendars => CollectionKind.Calendar,
            Photos => CollectionKind.Photos,
            _ => null,
        };
        if (kind is null || parts.Length < 2)
            return null;
        var collection = new CollectionId(kind.Value, string.Join('/', parts[1..^1].Select(Uri.UnescapeDataString)));
        var name = Uri.UnescapeDataString(parts[^1]);
        return collection.IsValid && ItemName.IsValid(name) ? (collection, new ItemName(name)) : null;
    }

    /// <summary>Whether a path is under one of an export's top-level folders.</summary>
    public static bool IsOfExport(string path) =>
        path.Split('/', 2) is [AddressBooks or Calendars or Photos, _];

    private static string RootOf(CollectionKind kind) => kind switch
    {
        CollectionKind.AddressBook => AddressBooks,
        CollectionKind.Calendar => Calendars,
        _ => Photos,
    };

    // Escapes only characters that file systems reject or interpret, and names that consist of dots, such as "..". Other characters stay unchanged: an escaped
    // non-Latin letter takes up to nine characters, so names would soon be too long to unpack.
    private static string Escape(string segment)
    {
        var isOfDots = segment.Trim('.').Length == 0;
        var escaped = new StringBuilder(segment.Length);
        foreach (var character in segment)
        {
            if (character < ' ' || Reserved.Contains(character) || (isOfDots && character == '.'))
                escaped.Append(CultureInfo.InvariantCulture, $"%{(int)character:X2}");
            else
                escaped.Append(character);
        }

        return escaped.ToString();
    }
}
