using System.Text;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Items;
using OrleansPim.Contracts.Sync;
using OrleansPim.Drills.Checks;
using OrleansPim.Grains.State;
using OrleansPim.Grains.Subscribers;
using OrleansPim.Replication.Errors;
using OrleansPim.Simulation.Checks;
using OrleansPim.Simulation.Registers;
using OrleansPim.TestKit.Simulation;

namespace OrleansPim.Simulation.Subscribers;

/// <summary>Changes, syncs and lists contacts, and records every outcome for <see cref="SubscriberCheck"/>. A subclass routes the calls.</summary>
internal abstract class ContactDevice(SubscriberBook subscribers, SimulatedProcess host, IReadOnlyList<string> names)
{
    private const int MaximumAttempts = 3;

    private readonly DeviceCopy[] _copies = [.. subscribers.Histories.Select(_ => new DeviceCopy())];
    private int _marks;

    protected SubscriberBook Book => subscribers;

    protected RegisterWorld World => subscribers.World;

    protected SimulatedProcess Process => host;

    protected SeededRandom Random { get; } = subscribers.World.SplitRandom();

    /// <summary>The author of this device's changes to a subscriber.</summary>
    protected abstract DeviceId IdOf(SubscriberHistory history);

    protected abstract Task<T> CallAsync<T>(SubscriberHistory history, Func<SubscriberGrain, CancellationToken, Task<T>> call);

    protected Task ChangeAsync(SubscriberHistory history) =>
        ChangeAsync(history, [.. Enumerable.Range(0, 1 + Random.Next(3)).Select(_ => NewChange(history))]);

    protected async Task<DeviceChange> ChangeAsync(SubscriberHistory history, IReadOnlyList<Change> changes)
    {
        var request = new ChangeRequest { RequestId = new RequestId(World.Ids.NextId()), Device = IdOf(history), Changes = changes };
        var change = new DeviceChange(request, World.Tick());
        history.Changes.Add(request.RequestId.Value, change);
        var isUnknown = false;
        for (var attempt = 1; attempt <= MaximumAttempts; attempt++)
        {
            var (outcome, result) = await TryAsync(history, request);
            if (result is not null)
            {
                Told(history, change, result, request.IsRepeated);
                return change;
            }

            // An earlier attempt may be on its way still: only a refusal that is remembered stops it.
            isUnknown |= outcome == OperationOutcome.Unknown;
            request = request with { IsRepeated = isUnknown };
            if (World.IsHealing || Random.Chance(0.3))
                break;
        }

        // Whoever was never told that anything may have been done has been told that nothing was.
        change.Outcome = isUnknown ? OperationOutcome.Unknown : OperationOutcome.NotDone;
        World.Reach($"subscriber change: {change.Outcome}");
        return change;
    }

    private async Task<(OperationOutcome Outcome, ChangeResult? Result)> TryAsync(SubscriberHistory history, ChangeRequest request)
    {
        try
        {
            return (OperationOutcome.Done, await CallAsync(history, (grain, token) => grain.ChangeAsync(request, token)));
        }
        catch (Exception exception) when (exception is OutcomeUnknownException or CorruptReplicasException or OperationCanceledException
            or UnknownOutcomeException or CorruptException)
        {
            return (OperationOutcome.Unknown, null);
        }
        catch (Exception exception) when (exception is ReplicationException or UnavailableException or ConflictException)
        {
            return (OperationOutcome.NotDone, null);
        }
    }

    private void Told(SubscriberHistory history, DeviceChange change, ChangeResult result, bool isRepeated)
    {
        World.Scheduler.Note((ulong)result.Sequence);
        if (!result.IsCommitted)
        {
            change.Outcome = OperationOutcome.NotDone;
            World.Reach($"subscriber change: refused{(isRepeated ? " when repeated" : string.Empty)}, {result.Refusal!.Reason}");
            return;
        }

        (change.Outcome, change.Sequence) = (OperationOutcome.Done, result.Sequence);
        (change.ReturnedAt, change.ReturnedTime) = (World.Tick(), World.Scheduler.Now);
        history.AcknowledgedSequence = Math.Max(history.AcknowledgedSequence, result.Sequence);
        history.Clusters.Add(Process.Cluster);
        World.Reach("subscriber change: acknowledged");
        if (World.Network.Trace is not null)
            World.Network.Say($"{IdOf(history)} {history.Id}: {change}");
        Book.CheckDurability(history);
    }

    protected async Task SyncAsync(SubscriberHistory history, TimeSpan wait = default)
    {
        // Pages come from whatever activation answers, of which one may be up to 5 s behind another.
        var copy = _copies[history.Index].Clone();
        var limit = Random.Chance(0.3) ? SyncRequest.MaximumLimit : 1 + Random.Next(5);
        var (invokedAt, invokedTime) = (World.Tick(), World.Scheduler.Now);
        SyncPage page;
        do
        {
            page = await CallAsync(history, (grain, token) => grain.SyncAsync(copy.NewRequest(limit) with { Wait = wait }, token))
                ?? throw new Violation("existence", $"The contacts of {history.Id} are said not to exist.");
            if (page.Token != SyncTokenState.Valid)
                throw new Violation("sync", $"A token of {history.Id} at {copy.Since} was judged {page.Token}.");
            copy.Take(page);
        }
        while (page.HasMore);
        _copies[history.Index] = copy;

        // An activation that is behind knows nothing of the resync yet.
        var contents = page.Sequence >= copy.ResyncedAt ? copy.Contents : null;
        history.Views.Add(new DeviceView("sync", invokedAt, invokedTime, page.Sequence, false, contents) { ReadAt = page.LedgerSequence });
        World.Reach("subscriber: synced");
    }

    /// <summary>Loses about half of the contacts, as if a bad version had reported them as removed, and has an operator resync the subscriber.</summary>
    protected async Task ResyncAsync(SubscriberHistory history)
    {
        var sequence = await CallAsync(history, (grain, token) => grain.ResyncAsync(ResyncTags.Renew, token));
        _copies[history.Index].Lose(names.Where(_ => Random.Chance(0.5)).ToList(), sequence);
        history.AcknowledgedSequence = Math.Max(history.AcknowledgedSequence, sequence);
        World.Reach("subscriber: resynced");
    }

    protected async Task ListAsync(SubscriberHistory history)
    {
        var (invokedAt, invokedTime) = (World.Tick(), World.Scheduler.Now);
        var request = new ListRequest { Collection = CollectionId.Contacts, Limit = 10 * names.Count, WithBodies = true };
        var page = await CallAsync(history, (grain, token) => grain.ListAsync(request, token))
            ?? throw new Violation("existence", $"The contacts of {history.Id} are said not to exist.");
        var contents = page.Items.ToDictionary(item => item.Info.Name.Value, item => ItemTag.Of(item.Body).ToETag().Value);
        history.Views.Add(new DeviceView("list", invokedAt, invokedTime, page.Collection.Sequence, false, contents));
        World.Reach("subscriber: listed");
    }

    protected PutItem NewContact(SubscriberHistory history, ItemName name, int length) => new()
    {
        Collection = CollectionId.Contacts,
        Name = name,
        Body = Encoding.UTF8.GetBytes($"{IdOf(history)} {++_marks} ".PadRight(length, '.')),
        ContentType = "text/vcard",
        Uid = name.Value,
        Component = "VCARD",
    };

    private Change NewChange(SubscriberHistory history)
    {
        var name = new ItemName(Random.Pick(names));
        var known = _copies[history.Index].TagOf(name);
        if (known is not null && Random.Chance(0.3))
            return new DeleteItem { Collection = CollectionId.Contacts, Name = name, IfMatch = Random.Chance(0.5) ? known : null };
        var contact = NewContact(history, name, 40 + Random.Next(600));
        Change put = contact with
        {
            MustNotExist = known is null && Random.Chance(0.3),
            IfMatch = Random.Chance(0.3) ? known : null,
        };
        return put;
    }
}
