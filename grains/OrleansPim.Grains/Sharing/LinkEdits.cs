using OrleansPim.Grains.Holds;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Sharing;

/// <summary>Changes the share mounts (links) in a copy of an account record. Each edit returns a refusal, or <see langword="null"/> on success.</summary>
/// <remarks>Any subscriber may invite, so invitations must neither evict accepted shares nor make the ledger grow without bound.</remarks>
/// <param name="stored">The copy.</param>
/// <param name="stamp">The entry that will store the copy.</param>
internal sealed class LinkEdits(StoredSubscriber stored, EntryStamp stamp)
{
    /// <summary>The maximum number of unanswered invitations from the last 24 hours. One owner may have sent half of them.</summary>
    public const int MaximumInvitations = 24;

    private const long Day = 24 * 60 * 60 * 1000;

    public RefusalReason? Offer(ShareLink offer)
    {
        var link = Find(offer.Id);
        if (link is null)
        {
            var waiting = stored.ShareLinks.Where(IsNewInvitation).ToList();
            if (waiting.Count >= MaximumInvitations || waiting.Count(one => one.Owner == offer.Owner.Value) >= MaximumInvitations / 2)
                return RefusalReason.LimitReached;
            stored.ShareLinks.Add(link = new StoredShareLink { Id = offer.Id.ToBytes(), Owner = offer.Owner.Value, Key = offer.Collection.ToKey() });
            link.Components.AddRange(offer.Components);
        }
        else if (link.State == (int)ShareState.Invited)
        {
            FollowEpoch(link, offer);
            return null;
        }

        (link.OwnerName, link.Name, link.Access) = (StoredShares.Shorten(offer.OwnerName), StoredShares.Shorten(offer.Name), (int)offer.Access);
        FollowEpoch(link, offer);

        // A recipient who declined or left is invited again only if the owner knew that, and shared the collection again.
        if (link.State == 0 || (link.State != (int)ShareState.Accepted && offer.State == ShareState.Invited))
            (link.State, link.ChangedUnixMs, link.IsDismissed) = ((int)ShareState.Invited, stamp.UnixMilliseconds, false);
        return MakeRoom(link, other => !IsNewInvitation(other));
    }

    public RefusalReason? Move(MoveLink change)
    {
        if (Find(change.Id) is not { } link)
            return RefusalReason.ItemMissing;
        if (change.State is not { } state)
            stored.ShareLinks.Remove(link);
        else if (link.State != (int)state)
            (link.State, link.ChangedUnixMs, link.IsPaused) = ((int)state, stamp.UnixMilliseconds, false);
        return null;
    }

    public RefusalReason? Put(PutLinkProperties change)
    {
        if (Find(change.Id) is not { } link)
            return RefusalReason.ItemMissing;
        link.Properties = PropertyList.Change(link.Properties, PropertyList.ToChanges(change.Properties));
        return MakeRoom(link, _ => true);
    }

    public RefusalReason? Dismiss(ShareId id)
    {
        if (Find(id) is not { } link)
            return RefusalReason.ItemMissing;
        link.IsDismissed = true;
        return MakeRoom(link, _ => true);
    }

    public RefusalReason? Note(NoteOwnerDeletion change)
    {
        if (Find(change.Id) is not { State: (int)ShareState.Accepted } link)
            return RefusalReason.ItemMissing;
        link.OwnerDeletedUnixMs = Math.Max(link.OwnerDeletedUnixMs, change.Deletion.At.ToUnixTimeMilliseconds());
        return MakeRoom(link, _ => true);
    }

    // Any entry of the epoch that has the grant will do, so an offer that changes nothing else writes nothing.
    private void FollowEpoch(StoredShareLink link, ShareLink offer)
    {
        if (link.Epoch == FormerEpochs.ToBytes(offer.Epoch))
            return;
        (link.Epoch, link.Sequence) = (FormerEpochs.ToBytes(offer.Epoch), offer.Sequence);

        // Only a loss begins an epoch, and a device gets no listing through a mount that names an earlier one (rule L11).
        if (link.State == (int)ShareState.Accepted)
            ListingPauses.BeginForShare(stored, offer.Epoch, stamp.UnixMilliseconds);
    }

    private StoredShareLink? Find(ShareId id) => stored.ShareLinks.FirstOrDefault(link => StoredShares.ToId(link.Id) == id);

    private bool IsNewInvitation(StoredShareLink link) => link.State == (int)ShareState.Invited && stamp.UnixMilliseconds - link.ChangedUnixMs < Day;

    // Evicts mounts that are not accepted, and so are on no device, oldest first. Those that securing has paused stay.
    private RefusalReason? MakeRoom(StoredShareLink changed, Func<StoredShareLink, bool> mayGo)
    {
        while (!AccountRecord.ShareLinksFit(stored))
        {
            var idle = stored.ShareLinks.Where(link => link.Id != changed.Id && link.State != (int)ShareState.Accepted && !link.IsPaused && mayGo(link));
            if (idle.MinBy(link => link.ChangedUnixMs) is not { } oldest)
                return RefusalReason.LimitReached;
            stored.ShareLinks.Remove(oldest);
        }

        return null;
    }
}
