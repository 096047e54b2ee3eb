namespace OrleansPim.Client;

/// <summary>A page of the changes to a collection, oldest first. An item that changed several times appears once, in its current state.</summary>
/// <param name="Changes">The items that were stored or deleted. The <see cref="ItemChange.Info"/> of a deleted item is <see langword="null"/>.</param>
/// <param name="Folders">The subfolders of a photo folder that were created, changed or deleted.</param>
/// <param name="Position">
/// The position after this page: an opaque, URL-safe string that is valid only for this subscriber and collection. Store it after applying the page.
/// </param>
/// <param name="HasMore">Whether more changes are available now.</param>
public sealed record ChangePage(IReadOnlyList<ItemChange> Changes, IReadOnlyList<FolderChange> Folders, string Position, bool HasMore);
