using OrleansPim.Grains.Items;

namespace OrleansPim.Grains.Scheduling;

/// <summary>Connects the parts of scheduling in one activation. Most subscribers never send, so the parts are created on first use.</summary>
internal sealed class SubscriberScheduler(SchedulingContext context)
{
    /// <summary>How long a deactivation waits for a delivery.</summary>
    public static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(5);

    public SchedulingContext Context => context;

    public AddressLookup Lookup => field ??= new AddressLookup(context);

    public OutboxDelivery Delivery => field ??= new OutboxDelivery(context, Jobs.Index, Lookup);

    public InboxChanges Inbox => field ??= new InboxChanges(context);

    public OutboxQuestions Questions => new(context, Jobs, Delivery);

    public MessageReceiver Receiver => field ??= new MessageReceiver(context, new ReceivedEffects(context, Jobs));

    public GuestResponses Guests => field ??= new GuestResponses(context, new ReceivedEffects(context, Jobs));

    public ForwardedMails Forwarded => field ??= new ForwardedMails(context, Receiver, Lookup);

    private OutboxJobs Jobs => field ??= new OutboxJobs(context);

    private NoticeOutbox Notices => field ??= new NoticeOutbox(context, Jobs.Index, Delivery);

    /// <summary>Creates the scheduler, and has it complete the entries that concern guests or notices.</summary>
    public static SubscriberScheduler Attach(SchedulingContext context, ItemChanges items)
    {
        var scheduler = new SubscriberScheduler(context);
        items.BeginScheduling = request => ScheduledChanges.Begin(context, scheduler.Jobs, scheduler.Delivery, request);
        context.Changes.CompleteEntry = (state, author, time, mutations) =>
            NoticeOutbox.IsConcerned(state, author, mutations) ? scheduler.Notices.Complete(state, author, time, mutations) : null;
        context.Changes.OnCommittedDuringQuestion = state => scheduler.Delivery.ReviewQuestions(state);
        return scheduler;
    }

    /// <inheritdoc cref="ISchedulingGrain.ChangeSchedulingAsync"/>
    public Task<RefusalReason?> ChangeAsync(RequestId requestId, DeviceId device, SchedulingChange change, CancellationToken cancellationToken)
    {
        ChangeRules.Check(requestId, device);
        if (change is DismissNotices dismiss)
            return new NoticeCalls(context).DismissAsync(requestId, device, dismiss, cancellationToken);
        if (change is AnswerSendingQuestion answer)
            return Questions.AnswerAsync(requestId, device, answer, cancellationToken);
        if (change is AddAddress add && context.HasIdentities)
            return AddAddressAsync(requestId, device, add, cancellationToken);
        return change is NotifyGuests notify
            ? new GuestNotification(context, Jobs, Delivery).RunAsync(requestId, device, notify, cancellationToken)
            : Inbox.ChangeAsync(requestId, device, change, cancellationToken);
    }

    /// <summary>Lets a running attempt finish and record its result, so that the next activation does not repeat a mail. Then ends the work.</summary>
    /// <param name="cancellationToken">Ends the wait.</param>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        context.IsStopping = true;
        if (!Delivery.Idle.IsCompleted)
            await Task.WhenAny(Delivery.Idle, Task.Delay(StopTimeout, context.Time, cancellationToken));
        End();
    }

    /// <summary>Ends the background work at once.</summary>
    public void End()
    {
        (context.IsStopping, context.IsEnded) = (true, true);
        Delivery.Holds.Stop();
    }

    private async Task<RefusalReason?> AddAddressAsync(RequestId requestId, DeviceId device, AddAddress add, CancellationToken cancellationToken) =>
        await Lookup.IsOfPartnerAsync(add.Address?.Trim() ?? string.Empty, cancellationToken)
            ? throw new InvalidException(InvalidReason.Argument, "The address belongs to a person with whom you share a calendar.")
            : await Inbox.ChangeAsync(requestId, device, add, cancellationToken);
}
