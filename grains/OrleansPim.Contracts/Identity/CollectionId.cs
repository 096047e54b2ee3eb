namespace OrleansPim.Contracts.Identity;

/// <summary>Identifies a collection of a subscriber.</summary>
/// <param name="Kind">The kind of collection. Names are unique within a kind.</param>
/// <param name="Name">
/// The last part of the collection's URL. For address books and calendars, it is one segment, as in <see cref="ItemName"/>. For photos, it is a path of up to
/// <see cref="MaximumDepth"/> such segments joined by <c>/</c>; the empty string is the root folder.
/// </param>
[GenerateSerializer, Immutable, Alias("pim.CollectionId")]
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

    /// <summary>Gets a value indicating whether the kind and the name are valid.</summary>
    public bool IsValid => Kind switch
    {
        CollectionKind.AddressBook or CollectionKind.Calendar => ItemName.IsValid(Name),
        CollectionKind.Photos => Name is "" || (Name is not null && Name.Split('/') is { Length: <= MaximumDepth } parts && parts.All(ItemName.IsValid)),
        _ => false,
    };
}
