using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization;

namespace OrleansPim.Contracts.Identity;

/// <summary>Identifies a collection of a subscriber.</summary>
/// <param name="Kind">The kind of collection. Names are unique within a kind.</param>
/// <param name="Name">
/// The last part of the collection's URL. For address books and calendars, it is one segment, as in <see cref="ItemName"/>. For photos, it is a path of up to
/// <see cref="MaximumDepth"/> such segments joined by <c>/</c>; the empty string is the root folder.
/// </param>
[GenerateSerializer, Immutable, Alias("pim.CollectionId")]
[JsonConverter(typeof(IdJsonConverter))]
public readonly record struct CollectionId([property: Id(0)] CollectionKind Kind, [property: Id(1)] string Name)
{
    /// <summary>The maximum folder depth.</summary>
    public const int MaximumDepth = 16;

    /// <summary>Gets the default address book, which every subscriber has.</summary>
    public static CollectionId Contacts { get; } = new(CollectionKind.AddressBook, "contacts");

    /// <summary>Gets the default event calendar, which every subscriber has.</summary>
    public static CollectionId Calendar { get; } = new(CollectionKind.Calendar, "calendar");

    /// <summary>Gets the default task list, which every subscriber has.</summary>
    public static CollectionId Tasks { get; } = new(CollectionKind.Calendar, "tasks");

    /// <summary>Gets the root photo folder, which every subscriber has.</summary>
    public static CollectionId Photos { get; } = new(CollectionKind.Photos, string.Empty);

    /// <summary>Gets the folder in which imports record what they have stored. It is not among the listed collections, and not in the history.</summary>
    public static CollectionId ImportLog { get; } = new(CollectionKind.Photos, ".orleanspim-imports");

    /// <summary>Gets a value indicating whether the kind and the name are valid.</summary>
    public bool IsValid => Kind switch
    {
        CollectionKind.AddressBook or CollectionKind.Calendar => ItemName.IsValid(Name),
        CollectionKind.Photos => Name is "" || (Name is not null && Name.Split('/') is { Length: <= MaximumDepth } parts && parts.All(ItemName.IsValid)),
        _ => false,
    };

    /// <summary>Parses the text that <see cref="ToPath"/> returns.</summary>
    /// <exception cref="InvalidException">The text is malformed.</exception>
    public static CollectionId Parse(string text) => TryParse(text, out var id)
        ? id
        : throw new InvalidException(InvalidReason.CollectionId, "A collection id must be addressBook/NAME, calendar/NAME, photos or photos/PATH.");

    /// <summary>Tries to parse the text that <see cref="ToPath"/> returns.</summary>
    public static bool TryParse([NotNullWhen(true)] string? text, out CollectionId id)
    {
        id = text is not null && Split(text) is { IsValid: true } found ? found : default;
        return id != default;
    }

    /// <summary>Returns the id as in JSON: <c>addressBook/contacts</c>, <c>calendar/tasks</c>, <c>photos</c> or <c>photos/2026/july</c>.</summary>
    public string ToPath()
    {
        var kind = Kind switch
        {
            CollectionKind.AddressBook => "addressBook",
            CollectionKind.Calendar => "calendar",
            CollectionKind.Photos => "photos",
            _ => Kind.ToString(),
        };
        return string.IsNullOrEmpty(Name) ? kind : $"{kind}/{Name}";
    }

    /// <summary>Splits a path into kind and name, without validating the name. Returns <see langword="null"/> for an unknown kind.</summary>
    internal static CollectionId? Split(string path)
    {
        var parts = path.Split('/', 2);
        var name = parts.Length > 1 ? parts[1] : string.Empty;
        return parts[0] switch
        {
            "addressBook" => new CollectionId(CollectionKind.AddressBook, name),
            "calendar" => new CollectionId(CollectionKind.Calendar, name),
            "photos" => new CollectionId(CollectionKind.Photos, name),
            _ => null,
        };
    }
}
