using System.Collections.ObjectModel;

namespace OrleansPim.Client;

/// <summary>A page of the changes to a collection, oldest first. An item that changed several times appears once, in its current state.</summary>
/// <param name="Changes">The items that were stored or deleted. The <see cref="ItemChange.Info"/> of a deleted item is <see langword="null"/>.</param>
/// <param name="Folders">The subfolders of a photo folder that were created, changed or deleted.</param>
/// <param name="Position">
/// The position after this page: an opaque, URL-safe string that is valid only for this subscriber and collection. Store it after applying the page.
/// </param>
/// <param name="HasMore">Whether more changes are available now.</param>
public sealed record ChangePage(IReadOnlyList<ItemChange> Changes, IReadOnlyList<FolderChange> Folders, string Position, bool HasMore)
{
    /// <summary>Gets the bodies of the changed items, if <see cref="Queries.SubscriberQueries.ReadChangesAsync"/> has read the page.</summary>
    /// <remarks>
    /// Read a stored item alone if its body is absent: it is a photo above 8 KiB, has changed again, is damaged, or is part of an entry whose bodies exceed
    /// <see cref="ListRequest.MaximumPageBytes"/>.
    /// </remarks>
    public IReadOnlyDictionary<ItemName, byte[]> Bodies { get; init; } = ReadOnlyDictionary<ItemName, byte[]>.Empty;
}
