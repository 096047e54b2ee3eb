namespace OrleansPim.Gateway.JsonApi;

/// <summary>One page of the changes since a sync token.</summary>
/// <param name="Changes">Each changed item once, in its current state.</param>
/// <param name="Next">What to pass as <c>since</c> next time.</param>
/// <param name="HasMore">Whether another page follows.</param>
/// <param name="Folders">For a photo folder, each subfolder that was created, changed or deleted, or that has a change anywhere below it.</param>
internal sealed record SyncPageModel(
    IReadOnlyList<ChangedItemModel> Changes, string Next, bool HasMore, IReadOnlyList<ChangedFolderModel> Folders);

/// <summary>One item that changed.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Deleted">Whether the item was deleted. An unreadable item is never reported as deleted.</param>
/// <param name="Item">The item, with its body and fields if they were asked for; absent if it was deleted.</param>
internal sealed record ChangedItemModel(string Name, bool Deleted, ItemModel? Item);

/// <summary>One folder of photos that changed.</summary>
/// <param name="Name">Its path.</param>
/// <param name="Deleted">Whether the folder was deleted. An unreadable folder is never reported as deleted.</param>
/// <param name="Folder">The folder as it is now; absent if it was deleted.</param>
internal sealed record ChangedFolderModel(string Name, bool Deleted, CollectionModel? Folder);
