using OrleansPim.Contracts.History;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.JsonApi;

/// <summary>A request for a point-in-time restore.</summary>
internal sealed record RestoreModel
{
    /// <summary>The restore point: a time such as 2026-03-01T12:00:00Z, or the "sequence" or "before" of a response.</summary>
    public required string To { get; init; }

    /// <summary>addressBook, calendar or photos. Omit it to restore all collections.</summary>
    [OneOf<CollectionKind>]
    public string? Kind { get; init; }

    /// <summary>The collection's name; requires "kind". A photo folder includes its subfolders.</summary>
    public string? Collection { get; init; }

    /// <summary>Whether to restore only missing items. Otherwise later additions and edits are undone too.</summary>
    public bool OnlyMissing { get; init; }

    /// <summary>Limits the restore to undoing these changes: pairs of first and last sequence, as in the "undo" of an import.</summary>
    public IReadOnlyList<long>? Entries { get; init; }

    /// <summary>Whether to undo only later restores, and keep the changes made by devices.</summary>
    public bool OnlyRestores { get; init; }
}

/// <summary>What a restore did.</summary>
/// <param name="Before">The sequence before the restore. A restore to it undoes this one.</param>
/// <param name="Sequence">The sequence of the newest change.</param>
/// <param name="Restored">The number of missing or changed items that were restored.</param>
/// <param name="Removed">The number of items that were deleted because they did not exist at the restore point.</param>
/// <param name="Repeated">Whether this was a retry of a finished restore, and changed nothing. To restore again, send a new Idempotency-Key.</param>
/// <param name="Kept">The number of items that were left out, because they have changed again or exist under another name.</param>
/// <param name="KeptItems">The first 1,000 of them.</param>
/// <param name="Expired">The items that could not be restored; null if there are none.</param>
/// <param name="Numbered">The number of photos that get a numbered name, because two need one name.</param>
internal sealed record RestoredModel(
    long Before, long Sequence, int Restored, int Removed, bool Repeated, int Kept, IReadOnlyList<KeptItemModel> KeptItems, ExpiredModel? Expired,
    int Numbered);

/// <summary>An item that a restore or an undo left out.</summary>
/// <param name="Kind">addressBook, calendar or photos.</param>
/// <param name="Collection">The collection's name.</param>
/// <param name="Name">The item's name.</param>
internal sealed record KeptItemModel([property: OneOf<CollectionKind>] string Kind, string Collection, string Name)
{
    public static IReadOnlyList<KeptItemModel> Of(IReadOnlyList<SkippedItem>? items) =>
        [.. (items ?? []).Select(item => new KeptItemModel(CollectionAddress.KindText(item.Collection.Kind), item.Collection.Name, item.Name.Value))];
}

/// <summary>The photos and long items that were left out, because their content is no longer stored.</summary>
/// <param name="Count">Their number.</param>
/// <param name="Names">The first 1,000, each with the name of its collection.</param>
internal sealed record ExpiredModel(int Count, IReadOnlyList<string> Names)
{
    public static ExpiredModel? Of(ExpiredItems? items) => items is null ? null : new ExpiredModel(items.Count, items.Names);
}
