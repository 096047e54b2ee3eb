using System.Globalization;
using System.Text;

namespace OrleansPim.Gateway.Requests;

/// <summary>Creates the error messages for invalid item and collection names.</summary>
internal static class NameRefusal
{
    /// <summary>Checks the name of an item, an address book, a calendar or a single folder.</summary>
    /// <returns>The error message; <see langword="null"/> if the name is valid.</returns>
    public static string? Of(string? name)
    {
        if (ItemName.IsValid(name))
            return null;
        var length = Encoding.UTF8.GetByteCount(name ?? string.Empty);
        return length > ItemName.MaximumLength
            ? string.Create(CultureInfo.InvariantCulture, $"The name is {length} bytes long, and the limit is {ItemName.MaximumLength}. Choose a shorter name.")
            : "A name must be text without slashes or control characters, and must not be '.' or '..'.";
    }

    /// <summary>Checks the name of a collection, including its parent folders.</summary>
    /// <inheritdoc cref="Of(string)"/>
    public static string? Of(CollectionId collection)
    {
        if (collection.IsValid)
            return IsReserved(collection) ? $"The folder name {CollectionId.ImportLog.Name} is reserved for the service." : null;
        if (collection.Kind != CollectionKind.Photos)
            return Of(collection.Name);
        var folders = collection.Name.Split('/');
        return folders.Select(Of).FirstOrDefault(refusal => refusal is not null) ?? string.Create(
            CultureInfo.InvariantCulture,
            $"The folder would be {folders.Length} levels deep, and the limit is {CollectionId.MaximumDepth}. Choose a higher level.");
    }

    /// <summary>Whether a folder is the import log or is in it. No URL may refer to such a folder.</summary>
    private static bool IsReserved(CollectionId collection) => collection with { Name = collection.Name.Split('/', 2)[0] } == CollectionId.ImportLog;
}
