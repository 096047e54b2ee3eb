namespace OrleansPim.Contracts.Sync;

/// <summary>A page of the changes to a collection, ordered by sequence number. After a resync, the pages include the unchanged items too.</summary>
[GenerateSerializer, Immutable, Alias("pim.SyncPage")]
public sealed record SyncPage
{
    /// <summary>Gets the state of the sync token. The other properties are meaningful only if it is <see cref="SyncTokenState.Valid"/>.</summary>
    [Id(0)]
    public required SyncTokenState Token { get; init; }

    /// <summary>Gets the changes of this page. An item that changed several times appears once, in its current state.</summary>
    [Id(1)]
    public required IReadOnlyList<ItemChange> Changes { get; init; }

    /// <summary>
    /// Gets the value to pass as <see cref="SyncRequest.Since"/> in the next request. On the last page, it is the collection's newest sequence number
    /// (<see cref="Collections.CollectionInfo.Sequence"/>), and never less than the value that was passed.
    /// </summary>
    [Id(2)]
    public required long Sequence { get; init; }

    /// <summary>Gets a value indicating whether more changes are available now.</summary>
    [Id(3)]
    public required bool HasMore { get; init; }

    /// <summary>Gets the ledger's epoch, which sync tokens must carry.</summary>
    [Id(4)]
    public required Guid Epoch { get; init; }

    /// <summary>
    /// Gets the ledger's sequence number when this page was read; during a resync, a lower one if more pages follow. Pass it unchanged as
    /// <see cref="SyncRequest.AtLeast"/> for the next page.
    /// </summary>
    [Id(5)]
    public long LedgerSequence { get; init; }

    /// <summary>
    /// Gets the subfolders of a photo folder that were created, changed or removed, each once. They count towards the limit. It is <see langword="null"/> from
    /// an older silo.
    /// </summary>
    [Id(6)]
    public IReadOnlyList<FolderChange>? Folders { get; init; }
}
