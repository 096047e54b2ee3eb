using OrleansPim.Grains.Items;

namespace OrleansPim.Grains.Scheduling;

/// <summary>Connects the parts of scheduling in one activation. Most subscribers never send, so the parts are created on first use.</summary>
internal sealed class SubscriberScheduler(SchedulingContext context, ItemChanges items)
{
    public SchedulingContext Context => context;

    public ScheduledChanges Changes => field ??= new ScheduledChanges(context, items, Jobs, Delivery);

    public AddressLookup Lookup => field ??= new AddressLookup(context);

    public OutboxDelivery Delivery => field ??= new OutboxDelivery(context, Jobs.Index, Lookup);

    public InboxChanges Inbox => field ??= new InboxChanges(context);

    public MessageReceiver Receiver => field ??= new MessageReceiver(context, new ReceivedEffects(context, Jobs));

    public GuestResponses Guests => field ??= new GuestResponses(context, new ReceivedEffects(context, Jobs));

    private OutboxJobs Jobs => field ??= new OutboxJobs(context);

    /// <inheritdoc cref="ISchedulingGrain.ChangeSchedulingAsync"/>
    public Task<RefusalReason?> ChangeAsync(RequestId requestId, DeviceId device, SchedulingChange change, CancellationToken cancellationToken)
    {
        ChangeRules.Check(requestId, device);
        return change is NotifyGuests notify
            ? Changes.NotifyAsync(requestId, device, notify, cancellationToken)
            : Inbox.ChangeAsync(requestId, device, change, cancellationToken);
    }

    /// <summary>Ends the background work with the activation.</summary>
    public void End() => context.IsEnded = true;
}
