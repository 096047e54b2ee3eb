using OrleansPim.Contracts.History;
using OrleansPim.Grains.History;
using OrleansPim.Grains.State;

namespace OrleansPim.Grains.Sharing;

/// <summary>Authorizes the changes of a share's recipient, and attributes them to that recipient. Pure.</summary>
internal static class SharedChanges
{
    /// <summary>Rewrites a request for the owner's ledger: the recipient is its author, and its id cannot collide with the owner's ids.</summary>
    public static ChangeRequest Sign(SharePass pass, ChangeRequest request) => request with
    {
        Device = DeviceId.OfPerson(pass.Holder),
        RequestId = Sign(pass, request.RequestId),
    };

    /// <summary>The same for an undo. It never overwrites a later change, which may have made the item private.</summary>
    public static UndoRequest Sign(SharePass pass, UndoRequest request) => request with
    {
        Order = Sign(pass, request.Order),
        By = DeviceId.OfPerson(pass.Holder),
        Overwrites = false,
        Deletions = null,
    };

    /// <summary>Returns why the recipient may not make these changes; <see langword="null"/> if they are allowed.</summary>
    /// <exception cref="UnavailableException">The share is paused. The recipient's devices keep their changes.</exception>
    public static RefusalReason? FindBar(SubscriberState state, SharePass pass, ChangeRequest request)
    {
        var standing = StoredShares.Judge(state, pass);
        if (standing == ShareStanding.Paused)
            throw UnavailableException.OfPausedShare();
        if (standing != ShareStanding.Open)
            return RefusalReason.CollectionMissing;
        var grant = StoredShares.Find(state.Stored, pass)!;
        var isAllowed = StoredShares.AccessOf(grant, pass) != ShareAccess.Read
            && request.Changes.All(change => change is PutItem or DeleteItem && change.Collection == grant.Key.ToId());
        return !isAllowed ? RefusalReason.NotAllowed : HasSeenReminders(state, pass, request) ? null : RefusalReason.PreconditionFailed;
    }

    // Another of the person's devices may have changed only the reminders, which leaves the stored ETag as it is.
    private static bool HasSeenReminders(SubscriberState state, SharePass pass, ChangeRequest request)
    {
        return pass.SeenReminders is not { } seen || request.Changes.Zip(seen).All(pair => pair.Second is null || pair.Second == RemindersAt(pair.First));

        string RemindersAt(Change change)
        {
            var item = state.FindCollection(change.Collection)?.Items.Find((change is PutItem put ? put.Name : ((DeleteItem)change).Name).Value);
            return PropertyList.ToDictionary(item?.Properties).GetValueOrDefault(PersonalReminders.NameOf(pass.Holder), string.Empty);
        }
    }

    private static RequestId Sign(SharePass pass, RequestId id) => RestoreIdentity.OfWords("share", pass.Id, pass.Holder, id).Id;
}
