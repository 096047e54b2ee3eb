using OrleansPim.Grains.State;

namespace OrleansPim.Grains.History;

/// <summary>The part of an owner's history that a recipient may read and undo: their own entries under one grant, at its current level. Pure.</summary>
/// <param name="Pass">The share and its recipient.</param>
/// <param name="View">The grant's view sequence: the entry that created the grant or last changed what it shows. No other grant has the same.</param>
/// <remarks>
/// The recipient was allowed to see both versions of each of these changes, and still is at the same level. An undo replaces only a version that the
/// recipient left, and restores no deleted item that somebody else has stored since. So it cannot touch an item that has become private,
/// although the grain does not read an item's class.
/// </remarks>
internal sealed record ShareScope(SharePass Pass, long View)
{
    /// <exception cref="InvalidException">The share has ended or is read-only.</exception>
    /// <exception cref="UnavailableException">The share is paused.</exception>
    public static ShareScope Of(SubscriberState state, SharePass pass) => Find(state, pass) ?? throw (StoredShares.Judge(state, pass) == ShareStanding.Paused
        ? (PimException)UnavailableException.OfPausedShare()
        : new InvalidException(InvalidReason.NotFound, "The share has ended or is read-only."));

    /// <summary>Whether the grant is unchanged in a state.</summary>
    public bool IsValidIn(SubscriberState state) => Find(state, Pass) == this;

    private static ShareScope? Find(SubscriberState state, SharePass pass) => StoredShares.Judge(state, pass) == ShareStanding.Open
        && StoredShares.Find(state.Stored, pass) is { } grant && StoredShares.AccessOf(grant, pass) != ShareAccess.Read
            ? new ShareScope(pass, grant.ViewSequence)
            : null;
}
