using OrleansPim.Grains.History;
using OrleansPim.Grains.State;

namespace OrleansPim.Grains.Sharing;

/// <summary>What another person may change, and under which names. Pure.</summary>
internal static class SharedChanges
{
    /// <summary>The request as the owner's ledger has it: in the person's name, and under an id that cannot be one of the owner's.</summary>
    public static ChangeRequest Sign(SharePass pass, ChangeRequest request) => request with
    {
        Device = DeviceId.OfPerson(pass.Holder),
        RequestId = RestoreIdentity.OfWords("share", pass.Id, pass.Holder, request.RequestId).Id,
    };

    /// <summary>Why the person may not make these changes; <see langword="null"/> if they may.</summary>
    /// <exception cref="UnavailableException">That cannot be told: their devices keep what they have changed.</exception>
    public static RefusalReason? FindBar(SubscriberState state, SharePass pass, ChangeRequest request)
    {
        var standing = StoredShares.Judge(state, pass);
        if (standing == ShareStanding.Paused)
            throw new UnavailableException("The share is paused until its owner confirms it.");
        if (standing != ShareStanding.Open)
            return RefusalReason.CollectionMissing;
        var grant = StoredShares.Find(state.Stored, pass)!;
        var isAllowed = grant.Access == (int)ShareAccess.ReadWrite
            && request.Changes.All(change => change is PutItem or DeleteItem && change.Collection == grant.Key.ToId());
        return isAllowed ? null : RefusalReason.NotAllowed;
    }
}
