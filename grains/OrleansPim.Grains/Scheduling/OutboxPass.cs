using System.Security.Cryptography;
using OrleansPim.Formats.Scheduling;
using OrleansPim.Grains.Metering;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Errors;

namespace OrleansPim.Grains.Scheduling;

/// <summary>Tries the jobs of an outbox once, oldest first. A recipient gets the messages of one event in order, and never waits for another recipient.</summary>
internal sealed class OutboxPass(SchedulingContext context, OutboxLease lease, UnrecordedResults results, MessageSender sender)
{
    // An earlier message of the event still waits for the recipient, or for all (null) if its plan cannot be read.
    private readonly HashSet<(string Uid, string? Recipient)> _behind = [];

    private SchedulingInstruments Instruments => context.Subscriber.Instruments.Scheduling;

    /// <summary>Delivers what is possible of a job, and commits the results.</summary>
    /// <returns>Whether this activation still has the lease.</returns>
    public async Task<bool> TryDeliverAsync(StoredJob job)
    {
        if (OutboxRules.FindDelay(job, context.Time.GetUtcNow()) is not null)
            return true;
        var plan = await TryReadAsync(job);
        if (IsVoid(job, plan, await lease.ReadAsync()))
            return await DropAsync(job);
        if (plan is null)
        {
            _behind.Add((job.Uid, null));
            return true;
        }

        var messages = plan.Messages.Select(stored => new PlannedMessage((ItipMethod)stored.Method, stored.Source.ToByteArray(), stored.Recipients))
            .SelectMany(message => message.Recipients.Select(recipient => (Message: message, Recipient: recipient))).ToList();
        for (var position = 0; position < messages.Count; position++)
        {
            if (!await lease.KeepAsync(mustRecord: results.Mails > 0))
                return false;
            var state = await lease.ReadAsync();
            if (state.Scheduling.Jobs.FirstOrDefault(other => other.Id == job.Id) is not { } current || IsVoid(job, plan, state))
                return await DropAsync(job);
            if (OutboxRules.StatusOf(results.StatusesOf(current)[position]) == DeliveryStatus.Waiting)
                await SendAsync(state, job, position, messages[position].Message, messages[position].Recipient);
        }

        await FinishAsync(job, plan, messages.ConvertAll(one => one.Recipient));
        return true;
    }

    /// <summary>The id of a message, which is the same in every attempt.</summary>
    private static Guid IdOf(StoredJob job, int position) =>
        new(SHA256.HashData([.. job.Id, (byte)(position >> 8), (byte)position]).AsSpan(0, 16), bigEndian: true);

    // After a restore or recovery, the lost history may have delivered the job, or replaced it.
    private bool IsVoid(StoredJob job, JobPlan? plan, SubscriberState state) => job.Epoch != state.Stored.Epoch || job.Recovery != context.Recovery
        || (plan is null ? OutboxRules.IsExpired(job, context.Time.GetUtcNow()) : plan.Sender != OwnAddress.Find(state, context.Subscriber.Id)?.Address);

    private async Task<bool> DropAsync(StoredJob job)
    {
        await lease.FinishAsync(job, isDropped: true, _ => Task.FromResult<(Mutation, CalendarEvent)?>(null));
        Instruments.Count(DeliveryResult.Dropped, job.Statuses.Count(status => OutboxRules.StatusOf(status) == DeliveryStatus.Waiting));
        return true;
    }

    private async Task SendAsync(SubscriberState state, StoredJob job, int position, PlannedMessage message, string recipient)
    {
        if (_behind.Contains((job.Uid, recipient)) || _behind.Contains((job.Uid, null)))
            return;
        var result = OutboxRules.IsExpired(job, context.Time.GetUtcNow())
            ? DeliveryResult.Expired
            : await sender.SendAsync(new OutgoingMessage(IdOf(job, position), job, message, recipient), state, lease);
        if (result is not { } known)
        {
            results.Statuses[(job.Id, position)] = DeliveryStatus.UnknownRecipient;
            return;
        }

        Instruments.Count(known);
        if (MessageSender.StatusOf(known) is not DeliveryStatus.Waiting and var status)
            results.Statuses[(job.Id, position)] = status;
        else
            _behind.Add((job.Uid, recipient));
    }

    private async Task FinishAsync(StoredJob job, JobPlan plan, List<string> recipients)
    {
        if ((await lease.ReadAsync()).Scheduling.Jobs.FirstOrDefault(other => other.Id == job.Id) is not { } current)
            return;
        var statuses = results.StatusesOf(current);

        // A pass in which nothing happened writes no entry for the job.
        if (statuses.All(status => status >= OutboxRules.Shown) && statuses.Any(status => OutboxRules.StatusOf(status) == DeliveryStatus.Waiting))
            return;
        var shown = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var (recipient, status) in recipients.Zip(statuses).Where(pair => pair.Second < OutboxRules.Shown))
            shown[recipient] = OutboxRules.TextOf((DeliveryStatus)status);
        if (current.Statuses.All(status => status < OutboxRules.Shown))
        {
            Add(plan.Invalid, DeliveryResult.UnknownRecipient);
            Add(plan.NotAllowed, DeliveryResult.NotAllowed);
        }

        await lease.FinishAsync(job, isDropped: false, preparation => PrepareStatusesAsync(job, shown, preparation));

        void Add(IReadOnlyCollection<string> addresses, DeliveryResult result)
        {
            foreach (var address in addresses)
                shown[address] = OutboxRules.TextOf(MessageSender.StatusOf(result));
            Instruments.Count(result, addresses.Count);
        }
    }

    private async Task<(Mutation, CalendarEvent)?> PrepareStatusesAsync(StoredJob job, Dictionary<string, string> statuses, Preparation preparation)
    {
        var state = preparation.State;
        if (job.IsUpdate || CalendarEvent.WithUid(state, job.Uid).FirstOrDefault() is not { } stored || OwnAddress.Find(state, context.Subscriber.Id) is not { } own)
            return null;
        return await context.Bodies.ReadAsync(state, stored, CancellationToken.None) is { } body && ScheduleEdit.SetStatus(body, own, statuses) is { } edited
            ? (await context.Bodies.PreparePutAsync(stored, edited, keepsVersion: true, preparation, CancellationToken.None), stored)
            : null;
    }

    // One unreadable plan must not hold up the other events.
    private async Task<JobPlan?> TryReadAsync(StoredJob job)
    {
        try
        {
            var plan = JobPlan.Parser.ParseFrom(await context.Bodies.ReadAsync(job.Plan, CancellationToken.None));
            return plan.Messages.Sum(message => message.Recipients.Count) == job.Statuses.Length ? plan : null;
        }
        catch (Exception exception) when (exception is ReplicationException or UnavailableException or Google.Protobuf.InvalidProtocolBufferException)
        {
            SchedulingLog.DeliveryFailed(context.Subscriber.Settings.Logger, context.Subscriber.Blobs.Keys.Id, exception.Message);
            return null;
        }
    }
}
