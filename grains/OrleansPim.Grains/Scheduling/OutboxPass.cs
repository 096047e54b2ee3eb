using System.Security.Cryptography;
using Google.Protobuf;
using OrleansPim.Formats.Scheduling;
using OrleansPim.Grains.Metering;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Errors;

namespace OrleansPim.Grains.Scheduling;

/// <summary>Tries jobs once, oldest first. A recipient gets the messages of one event in order, and never waits for another recipient.</summary>
internal sealed class OutboxPass(SchedulingContext context, OutboxLease lease, UnrecordedResults results, MessageSender sender)
{
    // The recipients for whom an earlier message of the event still waits. A null recipient means all, because the earlier plan cannot be read.
    private readonly HashSet<(string Uid, string? Recipient)> _behind = [];

    // The jobs that were given up for another reason than their age or a silent mail server.
    private readonly HashSet<ByteString> _dropped = [];

    private SchedulingInstruments Instruments => context.Subscriber.Instruments.Scheduling;

    /// <summary>Delivers what is possible of a job, and commits the results.</summary>
    /// <returns>Whether the pass may continue: the activation still has the lease, and is not stopping.</returns>
    public async Task<bool> TryDeliverAsync(StoredJob job)
    {
        var (plan, isLost) = await TryReadAsync(job);
        if (plan is null)
        {
            await SkipAsync(job, isLost);
            return true;
        }

        var messages = plan.MessagesOf(job, context.Subscriber.Id)
            .SelectMany(message => message.Recipients.Select(recipient => (Message: message, Recipient: recipient))).ToList();
        for (var position = 0; position < messages.Count; position++)
        {
            if (context.IsStopping || !await lease.KeepAsync(mustRecord: results.Mails > 0))
                return false;
            var state = await lease.ReadAsync();
            if (Find(state, job) is not { } current)
                return true;
            if (state.IsSuspended())
                return false;
            if (OutboxRules.StatusOf(results.StatusesOf(current)[position]) != DeliveryStatus.Waiting)
                continue;
            var message = new OutgoingMessage(IdOf(job, position), job, messages[position].Message, messages[position].Recipient);
            Record(message, position, await TrySendAsync(message, plan, state));
        }

        await FinishAsync(job, plan, messages.ConvertAll(one => one.Recipient));
        return true;
    }

    private static StoredJob? Find(SubscriberState state, StoredJob job) => state.Scheduling.Jobs.FirstOrDefault(other => other.Id == job.Id);

    /// <summary>The id of a message, which is the same in every attempt.</summary>
    private static Guid IdOf(StoredJob job, int position) =>
        new(SHA256.HashData([.. job.Id, (byte)(position >> 8), (byte)position]).AsSpan(0, 16), bigEndian: true);

    private bool IsVoid(StoredJob job, SubscriberState state) => job.IsVoid(state, context.Recovery);

    // An unreadable plan must not hold up other events. A lost plan waits for a repair from the vault, but is dropped if a later job of its event waits.
    private async Task SkipAsync(StoredJob job, bool isLost)
    {
        var state = await lease.ReadAsync();
        var later = state.Scheduling.Jobs.SkipWhile(other => other.Id != job.Id).Skip(1);
        var isDropped = IsVoid(job, state) || OutboxRules.IsExpired(job, context.Time.GetUtcNow())
            || (isLost && later.Any(other => other.Uid == job.Uid && other is { IsUpdate: false, Hold: null }));
        if (isDropped || OutboxRules.IsNew(job))
        {
            await lease.FinishAsync(
                job, isDropped, _ => Task.FromResult<(Mutation, CalendarEvent)?>(null),
                (_, now) => DeliveryNotices.OfDropped(isDropped ? [job] : [], NoticeReason.Dropped, now));
        }

        Instruments.Count(isDropped ? DeliveryResult.Dropped : DeliveryResult.Deferred, OutboxRules.CountWaiting(job));
        if (!isDropped)
            _behind.Add((job.Uid, null));
    }

    private async Task<DeliveryResult?> TrySendAsync(OutgoingMessage message, JobPlan plan, SubscriberState state) =>
        IsVoid(message.Job, state) || (plan.Member.Length == 0 && plan.Sender != OwnAddress.Find(state, context.Subscriber.Id)?.Address)
            ? DeliveryResult.Dropped
        : OutboxRules.IsExpired(message.Job, context.Time.GetUtcNow()) ? DeliveryResult.Expired
        : _behind.Contains((message.Job.Uid, message.Recipient)) || _behind.Contains((message.Job.Uid, null))
            ? sender.FindWait(plan) ?? DeliveryResult.Deferred
        : await sender.SendAsync(message, plan, state, lease);

    private void Record(OutgoingMessage message, int position, DeliveryResult? result)
    {
        if (result is { } known)
            Instruments.Count(known);
        if (result == DeliveryResult.Dropped)
            _dropped.Add(message.Job.Id);
        if (MessageSender.StatusOf(result ?? DeliveryResult.UnknownRecipient) is not DeliveryStatus.Waiting and var status)
            results.Statuses[(message.Job.Id, position)] = status;
        else
            _behind.Add((message.Job.Uid, message.Recipient));
    }

    private async Task FinishAsync(StoredJob job, JobPlan plan, List<string> recipients)
    {
        var state = await lease.ReadAsync();
        if (Find(state, job) is not { } current)
            return;
        var statuses = results.StatusesOf(current);

        // A pass in which nothing happened writes no entry for the job.
        if (statuses.All(status => status >= OutboxRules.Shown) && statuses.Any(status => OutboxRules.StatusOf(status) == DeliveryStatus.Waiting))
            return;
        var shown = new Dictionary<string, string>(StringComparer.Ordinal);
        var failures = new List<(string Recipient, NoticeReason Reason)>();
        foreach (var (recipient, status) in recipients.Zip(statuses).Where(pair => pair.Second < OutboxRules.Shown))
        {
            shown[recipient] = OutboxRules.TextOf((DeliveryStatus)status);
            failures.Add((recipient, DeliveryNotices.ReasonOf((DeliveryStatus)status, _dropped.Contains(job.Id))));
        }

        if (OutboxRules.IsNew(current))
        {
            Add(plan.Invalid, DeliveryResult.UnknownRecipient, NoticeReason.UnknownRecipient);
            Add(plan.NotAllowed, DeliveryResult.NotAllowed, NoticeReason.TooManyGuests);
        }

        failures.RemoveAll(failure => job.IsUpdate || failure.Reason == NoticeReason.None);
        var read = failures.Count > 0 ? await DescribeAsync(job, plan, state) : null;
        var notices = new List<AccountNotice?>();
        foreach (var notice in DeliveryNotices.OfFailures(DeliveryNotices.About(NoticeKind.NotDelivered, default, job.Uid, read), failures))
            notices.Add(await MemberNotices.TellAsync(context, plan.Member, job.Id.ToBase64(), notice, CancellationToken.None));
        if (OutboxRules.IsNew(current) && !IsVoid(job, state))
            notices.AddRange(await PartnerNotices.TellOfChangeAsync(context, job, plan, state));
        await lease.FinishAsync(
            job, isDropped: false, preparation => PrepareStatusesAsync(job, plan, shown, preparation),
            (_, now) => notices.OfType<AccountNotice>().Select(notice => NoticeState.Raise(notice with { At = now })));

        void Add(IReadOnlyCollection<string> addresses, DeliveryResult result, NoticeReason reason)
        {
            failures.AddRange(addresses.Select(address => (address, reason)));
            foreach (var address in addresses)
                shown[address] = OutboxRules.TextOf(MessageSender.StatusOf(result));
            Instruments.Count(result, addresses.Count);
        }
    }

    private async Task<ItipMessage?> DescribeAsync(StoredJob job, JobPlan plan, SubscriberState state) => ItipMessage.TryDescribe(
        plan.Messages.FirstOrDefault()?.Source.ToByteArray()
        ?? (CalendarEvent.WithUid(state, job.Uid).FirstOrDefault() is { Item.HasOrganizer: true } stored
            ? await context.Bodies.ReadAsync(state, stored, CancellationToken.None)
            : null));

    private async Task<(Mutation, CalendarEvent)?> PrepareStatusesAsync(
        StoredJob job, JobPlan plan, Dictionary<string, string> statuses, Preparation preparation)
    {
        var (state, own) = (preparation.State, plan.SenderIn(context.Subscriber.Id));
        if (job.IsUpdate || MemberEvents.Find(state, job.Uid, plan.FindMember()) is not { Item.HasOrganizer: true } stored)
            return null;
        if (await context.Bodies.ReadAsync(state, stored, CancellationToken.None) is not { } body)
            return null;
        var reset = job.ResetsAnswers && OutboxRules.IsNew(job) && plan.Messages is [var request]
            ? ScheduleEdit.ResetCopiedAnswers(body, request.Source.ToByteArray(), own)
            : job.Counterpart != 0 && OutboxRules.IsNew(job) && !plan.Copied.IsEmpty ? MoveEdit.RestoreAnswers(body, plan.Copied.ToByteArray(), own)
            : null;
        return (ScheduleEdit.SetStatus(reset ?? body, own, statuses) ?? reset) is { } edited
            ? (await context.Bodies.PreparePutAsync(stored, edited, keepsVersion: true, preparation, CancellationToken.None), stored)
            : null;
    }

    private async Task<(JobPlan? Plan, bool IsLost)> TryReadAsync(StoredJob job)
    {
        try
        {
            var plan = job.Plan is null
                ? JobPlan.Parser.ParseFrom(job.ShortPlan)
                : JobPlan.Parser.ParseFrom(await context.Bodies.ReadAsync(job.Plan, CancellationToken.None));
            return plan.Messages.Sum(message => message.Recipients.Count) == job.Statuses.Length ? (plan, false) : (null, true);
        }
        catch (Exception exception) when (exception is ReplicationException or UnavailableException or InvalidProtocolBufferException)
        {
            SchedulingLog.DeliveryFailed(context.Subscriber.Settings.Logger, context.Subscriber.Blobs.Keys.Id, exception.Message);
            return (null, exception is not ReplicationException or CorruptReplicasException { IsTooNew: false });
        }
    }
}
