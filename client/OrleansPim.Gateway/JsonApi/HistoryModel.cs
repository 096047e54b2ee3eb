using OrleansPim.Contracts.History;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.JsonApi;

/// <summary>One page of the history.</summary>
/// <param name="Events">Newest first. A page may be short or empty although more pages follow.</param>
/// <param name="Before">The "before" parameter for the next page; null on the last page.</param>
internal sealed record HistoryModel(IReadOnlyList<HistoryEventModel> Events, long? Before);

/// <summary>One action: a batch, an import, a restore, an undo, or a run of similar changes by one device.</summary>
/// <param name="Span">Its entries and their author. Pass it to the undo operation.</param>
/// <param name="Began">The time of its first entry.</param>
/// <param name="At">The time of its last entry.</param>
/// <param name="IsRestore">Whether it is a restore or an undo.</param>
/// <param name="IsBack">Whether it removed items and all of them exist again, or are photos that were restored since.</param>
/// <param name="FileName">The name of the imported file, if known.</param>
/// <param name="Counts">The counts of all its changes.</param>
/// <param name="Samples">Up to five of its changes, without bodies.</param>
internal sealed record HistoryEventModel(
    SpanModel Span,
    DateTimeOffset Began,
    DateTimeOffset At,
    bool IsRestore,
    bool IsBack,
    string? FileName,
    IReadOnlyList<ChangeCountModel> Counts,
    IReadOnlyList<PastChangeModel> Samples);

/// <summary>A range of history entries. The entry of a batch or an upload is the "sequence" of its response.</summary>
internal sealed record SpanModel
{
    /// <summary>The sequence number of the first entry.</summary>
    public required long First { get; init; }

    /// <summary>The sequence number of the last entry, inclusive.</summary>
    public required long Last { get; init; }

    /// <summary>Limits the span to the entries of one author. For a received share, it is the name of the share's collection.</summary>
    public string? Device { get; init; }
}

/// <summary>The number of similar changes in one collection.</summary>
/// <param name="Kind">addressBook, calendar or photos.</param>
/// <param name="Collection">The collection's name. For a move, the destination.</param>
/// <param name="DisplayName">The collection's display name at that time.</param>
/// <param name="ItemKind">The kind of object that changed.</param>
/// <param name="Change">The kind of change.</param>
/// <param name="Count">The number of changes.</param>
internal sealed record ChangeCountModel(
    [property: OneOf<CollectionKind>] string Kind, string Collection, string? DisplayName, [property: OneOf<ItemKind>] string ItemKind,
    [property: OneOf<ChangeKind>] string Change, int Count);

/// <summary>One past change of one item or collection.</summary>
/// <param name="Id">Identifies the change, for the "only" member of an undo.</param>
/// <param name="At">The time of the change.</param>
/// <param name="Kind">addressBook, calendar or photos.</param>
/// <param name="Collection">The collection's name. For a move, the destination.</param>
/// <param name="ItemKind">The kind of object that changed.</param>
/// <param name="Change">The kind of change.</param>
/// <param name="Before">The item before the change; null for an added item or a collection.</param>
/// <param name="After">The item after the change; null for a removed item or a collection.</param>
/// <param name="IsBack">Whether the removed item or collection exists again, or is a photo that was restored since.</param>
internal sealed record PastChangeModel(
    string Id, DateTimeOffset At, [property: OneOf<CollectionKind>] string Kind, string Collection, [property: OneOf<ItemKind>] string ItemKind,
    [property: OneOf<ChangeKind>] string Change, ItemModel? Before, ItemModel? After, bool IsBack);

/// <summary>One page of the changes in a span.</summary>
/// <param name="Changes">Oldest first, with bodies of up to 8 KiB. Get longer ones from /history/content.</param>
/// <param name="From">The "from" parameter for the next page; null on the last page.</param>
internal sealed record PastChangesModel(IReadOnlyList<PastChangeModel> Changes, string? From);

/// <summary>Selects the changes to undo. All other changes, including later ones, are kept.</summary>
internal sealed record UndoModel
{
    /// <summary>A random UUID. A retry with the same id and body takes effect once and returns the first response.</summary>
    public required Guid RequestId { get; init; }

    /// <summary>1 to 1,000 spans.</summary>
    public required IReadOnlyList<SpanModel> Spans { get; init; }

    /// <summary>Limits the undo to these changes in the spans: 1 to 1,000 ids.</summary>
    public IReadOnlyList<string>? Only { get; init; }

    /// <summary>Whether to undo only removals.</summary>
    public bool OnlyRemovals { get; init; }

    /// <summary>Whether to revert items that have changed again since. Otherwise they keep their current state.</summary>
    public bool Overwrite { get; init; }

    /// <summary>Whether to only report the effect, without changing anything.</summary>
    public bool Preview { get; init; }
}

/// <summary>The result or preview of an undo.</summary>
/// <param name="Counts">The changes that the undo itself makes. A restored item counts as added.</param>
/// <param name="Kept">The number of items that keep their current state, because they have changed again or exist under another name.</param>
/// <param name="KeptItems">The first 1,000 of them.</param>
/// <param name="Span">The entries that the undo wrote, which can be undone in turn; null if nothing changed.</param>
/// <param name="Paused">The collections whose shares are paused and whose secret URLs are revoked, because they receive items that were never shared.</param>
/// <param name="Expired">The items that could not be restored; null if there are none, and in a preview.</param>
/// <param name="Numbered">The number of photos that get a numbered name, because two need one name.</param>
internal sealed record UndoneModel(
    IReadOnlyList<ChangeCountModel> Counts, int Kept, IReadOnlyList<KeptItemModel> KeptItems, SpanModel? Span, IReadOnlyList<PausedModel> Paused,
    ExpiredModel? Expired, int Numbered);

/// <summary>A collection whose shares an undo pauses.</summary>
/// <param name="Kind">addressBook or calendar.</param>
/// <param name="Collection">The collection's name.</param>
internal sealed record PausedModel([property: OneOf<CollectionKind>] string Kind, string Collection);
