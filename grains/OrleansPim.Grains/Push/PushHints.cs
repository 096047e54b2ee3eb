using OrleansPim.Contracts.Push;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Push;

/// <summary>Finds who is to hear of a commit, by what differs after it: so every kind of change is told, whoever has made it.</summary>
/// <remarks>Where other entries were in the same commit, a device may hear of what it knows. On the grain's scheduler.</remarks>
internal sealed class PushHints(SubscriberId subscriber, IPushOutlet outlet)
{
    /// <summary>An entry is committed.</summary>
    /// <param name="before">What it was decided against.</param>
    /// <param name="after">What is committed now.</param>
    /// <param name="requestId">Its request.</param>
    /// <param name="author">In whose name it is.</param>
    /// <param name="now">The time.</param>
    public void Give(SubscriberState before, SubscriberState after, RequestId requestId, DeviceId author, DateTimeOffset now)
    {
        if (after.Stored.PushEndpoints.Count > 0)
        {
            // A device has what it has sent, but not what a restore brings that it has ordered.
            var omission = after.Requests.Find(requestId)?.Result.Kind != RequestKind.Change ? null
                : AnnouncedBy(subscriber) ?? new PushOmission(subscriber, author, string.Empty);
            Send(after, id => SequenceOf(before, id) != SequenceOf(after, id), omission, now);
        }

        if (before.Stored.Grants.Count > 0)
            Forward(before, after);
    }

    /// <summary>What a link leads to has changed.</summary>
    public void Give(SubscriberState state, LinkHint hint, DateTimeOffset now) => Send(state, id => id == hint.Address, hint.Omission, now);

    private void Send(SubscriberState state, Func<CollectionId, bool> hasChanged, PushOmission? omission, DateTimeOffset now)
    {
        foreach (var registration in StoredPush.Find(state, now, hasChanged).Where(one => omission?.Covers(one) != true))
            outlet.Send(subscriber, registration);
    }

    private void Forward(SubscriberState before, SubscriberState after)
    {
        foreach (var grant in before.Stored.Grants.Where(one => one.State == (int)ShareState.Accepted))
        {
            if (ViewOf(before, grant) == ViewOf(after, after.Stored.Grants.FirstOrDefault(one => one.Id == grant.Id)))
                continue;
            var holder = SubscriberId.Parse(grant.With);
            outlet.Forward(holder, new LinkHint(StoredShares.ToId(grant.Id).AddressIn(grant.Key.ToId().Kind), after.Sequence, AnnouncedBy(holder)));
        }
    }

    private static long SequenceOf(SubscriberState state, CollectionId id) => state.FindCollection(id) is { } found ? Resyncs.SequenceOf(state, found) : 0;

    private static PushOmission? AnnouncedBy(SubscriberId who) => CallContext.Current.Omission is { } omission && omission.Subscriber == who ? omission : null;

    /// <summary>The newest entry that has changed what the other person is shown; 0 if that is nothing.</summary>
    private static long ViewOf(SubscriberState state, StoredGrant? grant) => grant is not null && StoredShares.Judge(state, grant) == ShareStanding.Open
        ? Math.Max(SequenceOf(state, grant.Key.ToId()), grant.ViewSequence)
        : 0;
}
