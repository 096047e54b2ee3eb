using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Rfc4918WebDav;

/// <summary>Stores the properties that clients set on an address book home or calendar home, such as the default alarms of macOS.</summary>
/// <remarks>
/// A home is not a collection in the ledger, so its default collection (the keeper) stores the properties, as text and in a reserved namespace.
/// Code that does not know this convention shows, exports and imports them unchanged.
/// </remarks>
internal static class HomeProperties
{
    private const string Space = $"{{{XmlNamespaces.Pim}:home:";
    private const char Mark = '=';

    /// <summary>The longest expanded name, in characters. It leaves space for the namespace prefix of the stored name.</summary>
    public const int MaximumNameLength = PropertyUpdate.MaximumNameLength - 20;

    /// <summary>The collection that keeps the properties of a home.</summary>
    public static CollectionId KeeperOf(CollectionKind home) => home == CollectionKind.AddressBook ? CollectionId.Contacts : CollectionId.Calendar;

    /// <summary>Converts changes of a home's properties to changes of its keeper's properties.</summary>
    public static Dictionary<string, string?> Keep(IReadOnlyDictionary<string, string?> changes) =>
        changes.ToDictionary(change => Space + change.Key[1..], change => change.Value is { } value ? Mark + value : null, StringComparer.Ordinal);

    /// <summary>The properties of a home.</summary>
    public static IReadOnlyDictionary<string, string> Of(SubscriberInfo info, CollectionKind home)
    {
        var keeper = info.Collections.FirstOrDefault(collection => collection.Id == KeeperOf(home));
        return (keeper?.Properties ?? new Dictionary<string, string>()).Where(property => IsKept(property.Key))
            .ToDictionary(property => $"{{{property.Key[Space.Length..]}", property => property.Value is [Mark, ..] ? property.Value[1..] : property.Value, StringComparer.Ordinal);
    }

    /// <summary>A collection's own properties, without those that it stores for its home.</summary>
    public static IReadOnlyDictionary<string, string> Without(IReadOnlyDictionary<string, string> properties) =>
        properties.Keys.Any(IsKept) ? properties.Where(property => !IsKept(property.Key)).ToDictionary(StringComparer.Ordinal) : properties;

    private static bool IsKept(string name) => name.StartsWith(Space, StringComparison.Ordinal);
}
