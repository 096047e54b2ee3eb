namespace OrleansPim.Client.Queries;

/// <summary>A request for the contacts, events or tasks of one collection that contain all words of a text.</summary>
/// <param name="Collection">The address book, calendar or task list.</param>
/// <param name="Text">Up to eight words, or a phone number. Case and accents are ignored, as in the web portal.</param>
public sealed record ItemQuery(CollectionId Collection, string Text)
{
    /// <summary>The maximum and the default of <see cref="Limit"/>.</summary>
    public const int MaximumLimit = 200;

    /// <summary>Gets the <see cref="ItemMatches.After"/> of the previous page.</summary>
    public ItemName? After { get; init; }

    /// <summary>Gets the most items of a page.</summary>
    public int Limit { get; init; } = MaximumLimit;
}
