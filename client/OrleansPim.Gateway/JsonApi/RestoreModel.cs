using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.JsonApi;

/// <summary>What a subscriber wants back.</summary>
internal sealed record RestoreModel
{
    /// <summary>When it was as it is to be again: a time such as 2026-03-01T12:00:00Z, or the "sequence" or "before" of an answer.</summary>
    public required string To { get; init; }

    /// <summary>addressBook, calendar or photos; left out for everything.</summary>
    [OneOf<CollectionKind>]
    public string? Kind { get; init; }

    /// <summary>The collection's name, with its kind; of photos the folders below it as well.</summary>
    public string? Collection { get; init; }

    /// <summary>Whether only what is missing comes back; otherwise what came or changed since is undone too.</summary>
    public bool OnlyMissing { get; init; }

    /// <summary>Only these changes are undone: the first and the last of each run of them, as the "undo" of an import names them.</summary>
    public IReadOnlyList<long>? Entries { get; init; }

    /// <summary>Whether only what restores have done since is undone, and what devices changed since stays.</summary>
    public bool OnlyRestores { get; init; }
}

/// <summary>What a restore did.</summary>
/// <param name="Before">The newest change before it: a restore to it undoes this one.</param>
/// <param name="Sequence">The newest change now.</param>
/// <param name="Restored">Items that were missing or different, and are as they were.</param>
/// <param name="Removed">Items that were not there then, and are deleted.</param>
/// <param name="Repeated">Whether it had been ordered and done before: nothing was changed now. To have it done anew, send another Idempotency-Key.</param>
internal sealed record RestoredModel(long Before, long Sequence, int Restored, int Removed, bool Repeated);
