using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Rfc4918WebDav;

/// <summary>What clients say of a home, such as how macOS is to remind of every event.</summary>
/// <remarks>
/// A home is no collection that could keep it. So the one in it that every subscriber has does, under names that nobody else uses, and as text: whoever
/// does not know of this shows, exports and imports them as they are.
/// </remarks>
internal static class HomeProperties
{
    private const string Space = $"{{{XmlNamespaces.Pim}:home:";
    private const char Mark = '=';

    /// <summary>The longest expanded name, in characters: it grows where it is kept.</summary>
    public const int MaximumNameLength = PropertyUpdate.MaximumNameLength - 20;

    /// <summary>The collection that keeps the properties of a home.</summary>
    public static CollectionId KeeperOf(CollectionKind home) => home == CollectionKind.AddressBook ? CollectionId.Contacts : CollectionId.Calendar;

    /// <summary>A change of a home's properties as one of its keeper's.</summary>
    public static Dictionary<string, string?> Keep(IReadOnlyDictionary<string, string?> changes) =>
        changes.ToDictionary(change => Space + change.Key[1..], change => change.Value is { } value ? Mark + value : null, StringComparer.Ordinal);

    /// <summary>The properties of a home.</summary>
    public static IReadOnlyDictionary<string, string> Of(SubscriberInfo info, CollectionKind home)
    {
        var keeper = info.Collections.FirstOrDefault(collection => collection.Id == KeeperOf(home));
        return (keeper?.Properties ?? new Dictionary<string, string>()).Where(property => IsKept(property.Key))
            .ToDictionary(property => $"{{{property.Key[Space.Length..]}", property => property.Value is [Mark, ..] ? property.Value[1..] : property.Value, StringComparer.Ordinal);
    }

    /// <summary>The properties of a collection itself.</summary>
    public static IReadOnlyDictionary<string, string> Without(IReadOnlyDictionary<string, string> properties) =>
        properties.Keys.Any(IsKept) ? properties.Where(property => !IsKept(property.Key)).ToDictionary(StringComparer.Ordinal) : properties;

    private static bool IsKept(string name) => name.StartsWith(Space, StringComparison.Ordinal);
}
