namespace OrleansPim.Gateway.JsonApi;

/// <summary>What changed since a token.</summary>
/// <param name="Changes">Each item once, as it is now.</param>
/// <param name="Next">What to pass as <c>since</c> next time.</param>
/// <param name="HasMore">Whether more follows now.</param>
/// <param name="Folders">Of a folder of photos, each folder in it that was made, changed or deleted, or below which something was.</param>
internal sealed record SyncPageModel(
    IReadOnlyList<ChangedItemModel> Changes, string Next, bool HasMore, IReadOnlyList<ChangedFolderModel> Folders);

/// <summary>One item that changed.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Deleted">Whether somebody deleted it; never true because it cannot be read.</param>
/// <param name="Item">The item, with its body and fields if they were asked for; absent if it was deleted.</param>
internal sealed record ChangedItemModel(string Name, bool Deleted, ItemModel? Item);

/// <summary>One folder of photos that changed.</summary>
/// <param name="Name">Its path.</param>
/// <param name="Deleted">Whether somebody deleted it; never true because it cannot be read.</param>
/// <param name="Folder">The folder as it is now; absent if it was deleted.</param>
internal sealed record ChangedFolderModel(string Name, bool Deleted, CollectionModel? Folder);
