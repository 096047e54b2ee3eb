using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Contracts.Push;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Push;

/// <summary>Finds who is to hear of a commit, by what differs after it: so every kind of change is told, whoever has made it.</summary>
/// <remarks>Where other entries were in the same commit, a device may hear of what it knows. On the grain's scheduler.</remarks>
internal sealed class PushHints(SubscriberId subscriber, IPushOutlet outlet, IWebhookOutlet? webhooks = null)
{
    /// <summary>Connects a subscriber's commits to the outlets of the silo.</summary>
    /// <returns><see langword="null"/> if the silo sends no notifications.</returns>
    public static PushHints? Attach(SubscriberId subscriber, SubscriberChanges changes, IServiceProvider silo)
    {
        if (silo.GetService<IPushOutlet>() is not { } outlet)
            return null;
        var webhooks = silo.GetService<IWebhookOutlet>();
        var hints = new PushHints(subscriber, outlet, webhooks);
        changes.OnCommitted = hints.Give;
        if (webhooks is not null)
            (changes.OnDeciding, changes.OnUnconfirmed) = (webhooks.Expect, (state, now) => UnconfirmedChange.Report(webhooks, subscriber, state, now));
        return hints;
    }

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

        if (webhooks is not null && ChangeNotice.FindKinds(before, after) is not ChangeKinds.None and var kinds)
        {
            var isByDevice = after.Requests.Find(requestId)?.Result.Kind == RequestKind.Change && after.FindDevice(author) is not null;

            // A new epoch may reuse sequence numbers.
            webhooks.Send(new ChangeNotice(subscriber, kinds, now)
            {
                Position = before.Sequence == 0 || before.Stored.Epoch == after.Stored.Epoch ? after.Sequence : null,
                Device = isByDevice ? author : null,
            });
        }

        if (before.Stored.Grants.Count > 0 || before.IsDeleted)
            Forward(before, after, now);
    }

    /// <summary>What a link leads to has changed.</summary>
    public void Give(SubscriberState state, LinkHint hint, DateTimeOffset now) => Send(state, id => id == hint.Address, hint.Omission, now);

    private void Send(SubscriberState state, Func<CollectionId, bool> hasChanged, PushOmission? omission, DateTimeOffset now)
    {
        foreach (var registration in StoredPush.Find(state, now, hasChanged).Where(one => omission?.Covers(one) != true))
            outlet.Send(subscriber, registration);
    }

    private void Forward(SubscriberState before, SubscriberState after, DateTimeOffset now)
    {
        // A deleted account has no grants, and its return brings them back.
        foreach (var grant in (before.IsDeleted ? after : before).Stored.Grants.Where(one => one.State == (int)ShareState.Accepted))
        {
            if ((before.IsDeleted ? 0 : ViewOf(before, grant)) == ViewOf(after, after.Stored.Grants.FirstOrDefault(one => one.Id == grant.Id)))
                continue;
            var holder = SubscriberId.Parse(grant.With);
            outlet.Forward(holder, new LinkHint(StoredShares.ToId(grant.Id).AddressIn(grant.Key.ToId().Kind), after.Sequence, AnnouncedBy(holder)));

            // Not by way of the recipient's grain, because that hint may be dropped.
            webhooks?.Send(new ChangeNotice(holder, ChangeNotice.KindOf(grant.Key.ToId()), now) { Device = AnnouncedBy(holder)?.Device });
        }
    }

    private static long SequenceOf(SubscriberState state, CollectionId id) => state.FindCollection(id) is { } found ? Resyncs.SequenceOf(state, found) : 0;

    private static PushOmission? AnnouncedBy(SubscriberId who) => CallContext.Current.Omission is { } omission && omission.Subscriber == who ? omission : null;

    /// <summary>The newest entry that has changed what the other person is shown; 0 if that is nothing.</summary>
    private static long ViewOf(SubscriberState state, StoredGrant? grant) => grant is not null && StoredShares.Judge(state, grant) == ShareStanding.Open
        ? Math.Max(SequenceOf(state, grant.Key.ToId()), grant.ViewSequence)
        : 0;
}
