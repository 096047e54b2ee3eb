using System.Security.Cryptography;
using System.Text;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Scheduling;

/// <summary>Runs the notice job: sends all due notices in one mail, under the outbox's lease (rule O4 in docs/internals/scheduling.md).</summary>
/// <remarks>A mail that is refused or given up raises no further notice: the portal has the first one. Not thread-safe.</remarks>
internal sealed class NoticeDelivery(SchedulingContext context, UnrecordedResults results)
{
    // The ids of notices that were mailed, but are not recorded yet. They outlive a failed commit, so that no mail is repeated.
    private readonly HashSet<long> _sent = [];

    /// <summary>Makes one attempt, and commits the result. The job ends; <see cref="NoticeOutbox"/> adds it again if a mail is still due.</summary>
    /// <returns>Whether the pass may continue.</returns>
    public async Task<bool> TryDeliverAsync(OutboxLease lease)
    {
        if (context.IsStopping || !await lease.KeepAsync(mustRecord: results.Mails > 0))
            return false;
        var (state, now) = (await lease.ReadAsync(), context.Time.GetUtcNow());
        if (state.Scheduling.Jobs.FirstOrDefault(one => one.IsNotice) is not { } job)
            return true;
        if (state.IsSuspended() || !lease.IsFresh || state.Scheduling.Delivery?.Lease != lease.Id)
            return false;
        var due = state.Notices.FindAll(notice => notice.IsMailDue);
        var maySend = context.SendsNotices && job.Epoch == state.Stored.Epoch && job.Recovery == context.Recovery;
        var unsent = due.FindAll(notice => maySend && !_sent.Contains(notice.Id) && !NoticeRules.IsExpired(notice, now)
            && NoticeRules.IsSent(state, notice, context.Outlet!.HasMailServer) && !NoticeRules.IsObsolete(state.Scheduling, notice));
        var isDone = unsent.IsEmpty || await TrySendAsync(state, unsent);
        if (isDone)
            _sent.UnionWith(unsent.Select(notice => notice.Id));
        await lease.FinishAsync(job, isDropped: true, _ => Task.FromResult<(Mutation, CalendarEvent)?>(null), Record);
        _sent.Clear();
        return true;

        IEnumerable<Mutation> Record(StoredScheduling outbox, DateTimeOffset time)
        {
            // Only a failed attempt gives a notice up, so a long suspension loses none.
            var waiting = unsent.Where(notice => !isDone && NoticeRules.AgeOf(notice, time) < SchedulingLimits.DeliveryPeriod);
            yield return new NoticesChanged { SettledIds = { due.Except(waiting).Select(notice => notice.Id) } }.ToMutation();
            if (!isDone)
                yield return new SchedulingChanged { NoticePace = NoticeRules.AfterFailure(outbox, NoticeRules.AgeOf(unsent[0], time), time) }.ToMutation();
            else if (_sent.Count > 0)
                yield return new SchedulingChanged { NoticePace = NoticeRules.AfterMail(outbox, time) }.ToMutation();
        }
    }

    // Returns false if the mail must be retried. One with an unknown outcome is not: it has probably arrived, and the portal shows its notices.
    private async Task<bool> TrySendAsync(SubscriberState state, IReadOnlyList<StoredNotice> notices)
    {
        var name = $"{context.Subscriber.Id.Value} {state.Epoch} {string.Join(' ', notices.Select(notice => notice.Id))}";
        var mail = new NoticeMail
        {
            Id = new Guid(SHA256.HashData(Encoding.UTF8.GetBytes(name)).AsSpan(0, 16)),
            Subscriber = context.Subscriber.Id,
            Recipient = NoticeRules.FindRecipient(state),
            Profile = StoredProfiles.Of(state),
            Notices = [.. notices.Select(NoticeState.ToContract)],
            UsedBytes = state.Bytes,
            Quota = state.QuotaOr(context.Outlet!.SubscriberQuota) ?? 0,
        };
        try
        {
            return await context.Outlet.SendNoticesAsync(mail, CancellationToken.None) is not (MailOutcome.Deferred or MailOutcome.Unavailable);
        }
        catch (Exception exception)
        {
            // The boundary to the mail server. The notices wait, and hold up no other job.
            SchedulingLog.DeliveryBroke(context.Subscriber.Settings.Logger, context.Subscriber.Blobs.Keys.Id, exception);
            return false;
        }
    }
}
