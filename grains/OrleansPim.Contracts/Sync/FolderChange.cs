namespace OrleansPim.Contracts.Sync;

/// <summary>A photo folder that was created, changed or removed, as reported by a sync of its parent folder.</summary>
/// <param name="Id">The id of the folder.</param>
/// <param name="Info">The current state of the folder, or <see langword="null"/> if it is deleted (the ledger has its tombstone).</param>
/// <param name="Sequence">The sequence number of the last change to the folder or anything in it.</param>
[GenerateSerializer, Immutable, Alias("pim.FolderChange")]
public sealed record FolderChange([property: Id(0)] CollectionId Id, [property: Id(1)] CollectionInfo? Info, [property: Id(2)] long Sequence);
