using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Grains.Scheduling;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Ledger;
using OrleansPim.TestKit;
using static OrleansPim.Tests.Grains.Scheduling.Receiving;
using static OrleansPim.Tests.Grains.Scheduling.SchedulingWorld;

namespace OrleansPim.Tests.Grains.Scheduling;

/// <summary>Goal: one damaged object or recipient holds up nothing else. Method: real grains, and regions that lose single blobs.</summary>
public sealed class OutboxDamageTests
{
    private const string Gus = "gus@mail.example", Hal = "hal@mail.example";

    private readonly SchedulingWorld _world = new();

    private static CancellationToken Stop => CancellationToken.None;

    [Fact]
    public Task Lost_plan_does_not_hold_up_the_cancellation_of_its_event() => RunAsync(async () =>
    {
        var plan = await LeaveMailWaitingAsync();
        LoseEverywhere(plan);

        await _world.ChangeAsync("ann", Delete());

        Assert.Contains("METHOD:CANCEL", Unfold(Assert.Single(_world.Mails).Body), StringComparison.Ordinal);
        Assert.Equal(1, _world.Meters.Read("pim.scheduling.messages", "result=dropped"));
    });

    [Fact]
    public Task Plan_that_cannot_be_read_now_keeps_the_order_of_its_event_and_holds_up_no_other() => RunAsync(async () =>
    {
        var plan = await LeaveMailWaitingAsync();
        FailReads(key => key.EndsWith(plan, StringComparison.Ordinal));
        await _world.Cluster.DriveAsync(_world.ChangeAsync("ann", Delete()));
        await _world.Cluster.DriveAsync(_world.PutAsync("ann", Event("ann", [Hal], "picnic")));
        Assert.Equal(Hal, Assert.Single(_world.Mails).Recipient);

        FailReads(_ => false);
        await _world.SweepAsync(OutboxRules.LongestWait);

        Assert.Equal([false, false, true], _world.Mails.Select(mail => Unfold(mail.Body).Contains("METHOD:CANCEL", StringComparison.Ordinal)));
    });

    [Fact]
    public Task Mail_leaves_although_its_register_of_the_index_has_lost_its_quorum() => RunAsync(async () =>
    {
        await LeaveMailWaitingAsync();
        var shard = _world.Cluster.Stores[0].TakeSnapshot()!.Keys.Single(key => key.Value.StartsWith(OutboxIndex.Prefix, StringComparison.Ordinal));
        foreach (var store in _world.Cluster.Stores.Take(2))
            store.Damage(shard, bytes => bytes[..^1]);

        await _world.Cluster.DriveAsync(_world.SweepAsync(OutboxRules.LongestWait));
        await _world.Cluster.DriveAsync(_world.SweepAsync(OutboxRules.LongestWait));

        Assert.Equal((1, 0), (_world.Mails.Count, _world.Sweeper.Pending));
    });

    [Fact]
    public Task Lost_text_of_a_waiting_invitation_does_not_keep_the_person_from_storing_the_event() => RunAsync(async () =>
    {
        await _world.InviteAsync("eve", "ann");
        LoseEverywhere(Assert.Single(await _world.InboxAsync("ann")).Content.Chunks[0].Value);

        await _world.PutAsync("ann", Reply("eve", "ann", "ACCEPTED"));

        Assert.Equal(AddressOf("eve"), Assert.Single(_world.Mails).Recipient);
    });

    [Fact]
    public Task Recipient_on_hold_gets_no_mail_and_holds_up_no_other_guest() => RunAsync(async () =>
    {
        await _world.ProvisionAsync("bob");
        await _world["bob"].OnDeactivateAsync(default, Stop);
        var head = new LedgerKeys(new LedgerId("bob")).Head.Key;
        var copies = await Task.WhenAll(_world.Cluster.Stores.Select(store => store.ReadAsync(head, Stop).AsTask()));
        LoseEverywhere(head.Value);
        _world.Activate("bob");
        _world.Directory = address => address.EndsWith("@pim.example", StringComparison.Ordinal) ? [address.Split('@')[0]] : [];

        await _world.PutAsync("ann", Event("ann", ["bob", Gus]));

        Assert.Contains("SCHEDULE-STATUS=1.0", LineOf(await _world.ReadAsync("ann"), "bob"), StringComparison.Ordinal);
        foreach (var (store, copy) in _world.Cluster.Stores.Zip(copies))
            await store.TryWriteAsync(head, copy!.Value.Content, null, Stop);
        await _world.SweepAsync(OutboxRules.LongestWait);
        Assert.Single(await _world.InboxAsync("bob"));
        Assert.Equal(Gus, Assert.Single(_world.Mails).Recipient);
    });

    [Fact]
    public Task Request_that_fills_the_outbox_commits_and_the_next_one_stores_nothing() => RunAsync(async () =>
    {
        string[] guests = [.. Enumerable.Range(0, SchedulingLimits.Recipients).Select(index => $"guest{index}@mail.example")];
        (_world.DailyMails, _world.Directory) = (0, _ => []);
        for (var number = 1; number < SchedulingLimits.OutboxMessages / guests.Length; number++)
            await _world.PutAsync("ann", Event("ann", guests, $"e{number}"));

        await _world.ChangeAsync("ann", await _world.NewPutAsync("ann", Event("ann", guests)), await _world.NewPutAsync("ann", Event("ann", [Gus], "last")));

        var blobs = CountContent();
        await Assert.ThrowsAsync<UnavailableException>(() => _world.PutAsync("ann", Event("ann", [Hal], "excess")));
        Assert.Equal(blobs, CountContent());

        int CountContent() => _world.Cluster.Stores[0].TakeSnapshot()!.Keys.Count(
            key => key.Value.StartsWith(LedgerKeys.ContentPrefix, StringComparison.Ordinal));
    });

    /// <returns>The hash of the mail's plan.</returns>
    private async Task<string> LeaveMailWaitingAsync()
    {
        _world.MailServer = _ => Task.FromResult(MailOutcome.Unavailable);
        await _world.PutAsync("ann", Event("ann", [Gus], more: LongDescription));
        _world.MailServer = _ => Task.FromResult(MailOutcome.Accepted);
        return BlobHash.Of(Assert.Single((await _world.StateAsync("ann")).Scheduling.Jobs).Plan.Chunks[0]).ToString();
    }

    private void LoseEverywhere(string endOfKey)
    {
        foreach (var store in _world.Cluster.Stores)
            store.Lose(store.TakeSnapshot()!.Keys.Single(key => key.Value.EndsWith(endOfKey, StringComparison.Ordinal)));
    }

    private void FailReads(Func<string, bool> fails)
    {
        foreach (var store in _world.Cluster.Faults)
            store.FailsRead = key => fails(key.Value);
    }

    private Task RunAsync(Func<Task> test) => GrainScheduler.RunAsync(async () =>
    {
        await _world.ProvisionAsync("ann");
        await test();
    });
}
