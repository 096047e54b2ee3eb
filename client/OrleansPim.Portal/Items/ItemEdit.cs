using OrleansPim.Portal.Frame;

namespace OrleansPim.Portal.Items;

/// <summary>Describes how a posted form edits the item in its URL, and the response for each outcome.</summary>
/// <param name="Kind">The kind of the item's collection.</param>
/// <param name="Apply">Computes the new body from the current one; returns <see langword="null"/> if the edit is impossible.</param>
/// <param name="Done">Creates the success response from the stored item and the undo, which is null if nothing changed.</param>
internal sealed record ItemEdit(CollectionKind Kind, Func<byte[], byte[]?> Apply, Func<WholeItem, Undo?, IResult> Done)
{
    /// <summary>The collection to which the item moves, if it moves.</summary>
    public CollectionId? Destination { get; init; }

    /// <summary>Other items of its collection that move to the <see cref="Destination"/> with it.</summary>
    public IReadOnlyList<ItemName> Followers { get; init; } = [];

    /// <summary>Splits the item: makes the body that it keeps. The result of <see cref="Apply"/> becomes a new item.</summary>
    public Func<byte[], byte[]>? Remainder { get; init; }

    /// <summary>Creates the response if the item no longer exists.</summary>
    public Func<IResult>? Gone { get; init; }

    /// <summary>Creates the response if <see cref="Apply"/> returns null.</summary>
    public Func<IResult>? Impossible { get; init; }

    /// <summary>Creates the response if the item has changed since it was shown. The default is a page that offers both versions.</summary>
    public Func<IResult>? Changed { get; init; }

    /// <summary>Whether it is a person's edit of an event, which notifies the guests or the organizer.</summary>
    public bool IsScheduled { get; init; }
}

/// <summary>An edit conflict: the stored item, which a device has changed, and the body that the form would save.</summary>
internal sealed record ItemConflict(WholeItem Theirs, byte[] Mine);
