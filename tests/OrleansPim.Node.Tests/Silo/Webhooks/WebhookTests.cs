using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Feeds;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Sharing;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Grains.Push;
using OrleansPim.Outbound.Webhooks;
using OrleansPim.Silo.Subscribers.Webhooks;
using OrleansPim.Silo.Webhooks;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Phones;
using OrleansPim.TestKit.Stores;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Silo.Webhooks;

/// <summary>Goal: a backend hears of every change at least once. Method: real grains and a real receiver, with a fault at each stage between them.</summary>
public sealed class WebhookTests(WebhookHost host) : IClassFixture<WebhookHost>, IAsyncLifetime
{
    private const string Everything = "addressBook calendar photos account";

    private static readonly DeviceId Device = new("phone");

    private Phone _ann = null!, _ben = null!;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    /// <summary>Ann shares her calendar with Ben, and nothing is left to deliver.</summary>
    public async ValueTask InitializeAsync()
    {
        (host.Receiver.Status, host.Receiver.RetryAfter) = (204, null);
        await WebhookJournal.In(host.Documents).ReplaceAsync(new WebhookJournal([]), Stop);
        await host.StartAsync("here");
        (_ann, _ben) = (await NewPhoneAsync(), await NewPhoneAsync());
        var client = host.Gateway.Client;
        await client.Operator.Shares(_ann.Subscriber)
            .GiveAsync(NewRequest(), Device, new GiveShare(CollectionId.Calendar, _ben.Subscriber, ShareAccess.Read), Stop);
        var link = (await InfoAsync(_ben)).Shares!.Links.Single();
        await client.Operator.Shares(_ben.Subscriber).AnswerAsync(NewRequest(), Device, link.Id, ShareState.Accepted, Stop);
        await DeliverAsync();
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Fact]
    public async Task Changes_of_one_device_become_one_notice_that_names_it_and_no_content()
    {
        await PutCardAsync(_ann, "one");
        await PutCardAsync(_ann, "two");

        var change = Assert.Single(await DeliverAsync());

        Assert.Equal(
            $$"""{"subscriber":"{{_ann.Subscriber}}","kinds":["addressBook"],"position":{{(await InfoAsync(_ann)).Sequence}},"device":"phone"}""",
            change.GetRawText());
        Assert.Empty(await DeliverAsync());
    }

    [Fact]
    public async Task Changes_of_two_devices_skip_neither_and_a_recipient_is_notified_too()
    {
        var tablet = await host.Gateway.NewDeviceAsync(_ann, "tablet");
        Assert.Equal("account", KindsOf(await DeliverAsync(), _ann));
        await PutCardAsync(_ann, "one");
        await PutEventAsync(tablet);

        var changes = await DeliverAsync();

        Assert.Equal(("addressBook calendar", "calendar"), (KindsOf(changes, _ann), KindsOf(changes, _ben)));
        Assert.DoesNotContain(changes, change => change.TryGetProperty("device", out _));
    }

    [Fact]
    public async Task Plan_suspension_and_resumption_are_reported()
    {
        var suspension = new AccountSuspension(TimeProvider.System.GetUtcNow(), "billing", IsByProgram: true);
        var kinds = new List<string>();

        foreach (var change in (AccountChange[])[new SetPlan(new() { Name = "L" }), new SuspendAccount(suspension), new ResumeAccount(IsByProgram: true)])
        {
            await GrainOf(_ann).ChangeAccountAsync(NewRequest(), change, Stop);
            kinds.Add(KindsOf(await DeliverAsync(), _ann));
        }

        Assert.Equal(["account", Everything, Everything], kinds);
    }

    [Fact]
    public async Task Profile_feeds_and_given_shares_are_reported()
    {
        await GrainOf(_ann).SetProfileAsync(NewRequest(), Device, new SubscriberProfile { Name = "Ann" }, Stop);
        Assert.Equal("account", KindsOf(await DeliverAsync(), _ann));

        await GrainOf(_ann).ChangeFeedsAsync(NewRequest(), Device, new PutFeed { Id = Feed.Birthdays, IsOn = true }, Stop);
        Assert.Equal("calendar", KindsOf(await DeliverAsync(), _ann));

        await host.Gateway.Client.Operator.Shares(_ann.Subscriber).EndAsync(NewRequest(), Device, new EndShare(CollectionId.Calendar, _ben.Subscriber), Stop);
        Assert.Equal("account", KindsOf(await DeliverAsync(), _ann));
    }

    [Fact]
    public async Task Deletion_and_return_are_reported_also_to_a_recipient()
    {
        await GrainOf(_ann).DeleteAccountAsync(Stop);
        var deleted = await DeliverAsync();
        await GrainOf(_ann).ReturnAccountAsync(Stop);
        var returned = await DeliverAsync();

        // The recipient's account notes the deletion.
        Assert.Equal((Everything, "calendar account"), (KindsOf(deleted, _ann), KindsOf(deleted, _ben)));
        Assert.Equal((Everything, "calendar"), (KindsOf(returned, _ann), KindsOf(returned, _ben)));
    }

    [Fact]
    public async Task Catch_up_reports_a_subscriber_whose_head_cannot_be_read_and_ends()
    {
        await host.StartAsync("here");

        SetAll(fault => fault.FailsRead = key => key.Value.Contains(_ann.Subscriber.Value, StringComparison.Ordinal));
        for (var run = 0; run < 20; run++)
            await Record.ExceptionAsync(() => host.Tasks.CatchUp.RunAsync(Stop));
        SetAll(fault => fault.FailsRead = null);

        var changes = host.Receiver.Take();
        Assert.Equal((Everything, Everything), (KindsOf(changes, _ann), KindsOf(changes, _ben)));
        Assert.Null(host.Tasks.Heartbeat.Own);
    }

    /// <summary>The name is that of the test's own receiver. The settings would refuse it, so the sender gets it directly.</summary>
    [Fact]
    public async Task Name_of_a_private_address_gets_no_request_and_does_not_stop_the_start()
    {
        var options = new WebhookOptions { Url = host.Receiver.Url.Replace("127.0.0.1", "localhost", StringComparison.Ordinal) };
        options.Secrets.Add(host.Receiver.Secret);
        using var sender = ActivatorUtilities.CreateInstance<WebhookSender>(host.Gateway.Services, Options.Create(options));

        await ActivatorUtilities.CreateInstance<WebhookStart>(host.Gateway.Services, sender, host.Tasks.Heartbeat).StartAsync(Stop);

        Assert.False(await sender.TrySendAsync("msg_1", [], Stop));
        Assert.Contains("Pim:Webhook:AllowsPrivateAddress", sender.Error, StringComparison.Ordinal);
        Assert.Empty(host.Receiver.Requests);
    }

    [Fact]
    public async Task Restore_wakes_the_device_that_asked_for_it()
    {
        var before = (await InfoAsync(_ann)).Sequence;
        await PutCardAsync(_ann, "one");
        await DeliverAsync();

        await host.Gateway.Client.Operator.Subscriber(_ann.Subscriber)
            .RestoreAsync(new RestoreRequest { Order = NewRequest(), Sequence = before, By = Device }, Stop);

        var changes = await DeliverAsync();
        Assert.Contains("addressBook", KindsOf(changes, _ann), StringComparison.Ordinal);
        Assert.DoesNotContain(changes, change => change.TryGetProperty("device", out _));
    }

    [Fact]
    public async Task Failed_request_is_repeated_unchanged_after_growing_pauses_and_after_Retry_After()
    {
        await PutCardAsync(_ann, "one");
        host.Receiver.Status = 500;
        var seconds = new List<int>();
        for (var second = 0; second < 130; second++)
        {
            var count = host.Receiver.Requests.Count;
            await host.Tasks.Delivery.RunAsync(Stop);
            if (host.Receiver.Requests.Count > count)
                seconds.Add(second);
            host.Receiver.RetryAfter = second >= 7 ? "100" : null;
            host.Pass(TimeSpan.FromSeconds(1));
        }

        Assert.Equal([0, 1, 3, 7, 15, 115], seconds);
        Assert.Single(host.Receiver.Requests.Distinct());
        Assert.Equal(new WebhookStatus(TimeSpan.FromSeconds(130), "status 500"), host.Tasks.Delivery.Status);
        host.Receiver.Status = 204;
        Assert.Equal("addressBook", KindsOf(await DeliverAsync(), _ann));
        Assert.Equal(new WebhookStatus(TimeSpan.Zero, null), host.Tasks.Delivery.Status);
    }

    [Fact]
    public async Task Commits_continue_while_the_receiver_hangs_and_write_nothing_to_the_journal()
    {
        host.Receiver.Status = 0;
        await BeatAsync();
        await PutCardAsync(_ann, "first");
        using var stop = new CancellationTokenSource();
        var hanging = host.Tasks.Delivery.RunAsync(stop.Token);
        await Eventually.HoldsAsync("the request has arrived", () => !host.Receiver.Requests.IsEmpty);
        var journal = await WebhookJournal.In(host.Documents).CopyAsync(Stop);

        await PutCardAsync(_ann, "second");
        await host.Tasks.Heartbeat.RunAsync(Stop);

        Assert.Equal(journal, await WebhookJournal.In(host.Documents).CopyAsync(Stop));
        Assert.Equal(2, host.Tasks.Queue.Count);
        await stop.CancelAsync();
        await Record.ExceptionAsync(() => hanging);
    }

    [Theory, InlineData("here", 0), InlineData("elsewhere", WebhookHeartbeat.MaximumMissedBeats)]
    public async Task Notices_of_a_crashed_silo_are_sent_by_its_successor_or_by_another_silo(string place, int beats)
    {
        await PutEventAsync(_ann);
        await BeatAsync();

        await host.StartAsync(place);

        for (var beat = 0; beat < beats; beat++)
        {
            Assert.Null(host.Tasks.Heartbeat.Own);
            await BeatAsync();
        }

        await AssertCatchUpAsync();
    }

    [Fact]
    public async Task Catch_up_outlasts_a_failing_receiver_and_a_crash_of_its_runner()
    {
        await PutEventAsync(_ann);
        await host.StartAsync("here");
        host.Receiver.Status = 503;
        await host.Tasks.CatchUp.RunAsync(Stop);
        Assert.NotNull(host.Tasks.Heartbeat.Own);
        host.Receiver.Status = 204;

        await host.StartAsync("here");

        await AssertCatchUpAsync();
    }

    [Theory, InlineData(204), InlineData(503)]
    public async Task Stopping_silo_delivers_its_notices_or_leaves_them_to_a_catch_up(int status)
    {
        await PutEventAsync(_ann);
        host.Receiver.Status = status;

        await host.Tasks.Delivery.StopAsync();
        await host.Tasks.Heartbeat.StopAsync();
        await host.StartAsync("elsewhere");

        Assert.Equal((true, status == 503), (host.Receiver.HasSeen(_ann.Subscriber.Value, status), host.Tasks.Heartbeat.Own is not null));
    }

    [Fact]
    public async Task Change_that_finds_the_queue_full_is_sent_by_a_catch_up()
    {
        for (var index = 0; index < WebhookQueue.Capacity; index++)
            host.Tasks.Queue.Send(new ChangeNotice(SubscriberId.Parse($"other{index}"), ChangeKinds.Photos, TimeProvider.System.GetUtcNow()));
        await PutEventAsync(_ann);
        Assert.Equal((WebhookQueue.Capacity, 2), (host.Tasks.Queue.Count, host.Tasks.Queue.Overflow.Count));

        await BeatAsync();

        Assert.Null(host.Tasks.Queue.Overflow.Since);
        await AssertCatchUpAsync();
    }

    [Fact]
    public async Task Catch_up_skips_unchanged_subscribers_but_not_the_recipients_of_changed_ones()
    {
        var last = TimeProvider.System.GetUtcNow();
        await Eventually.HoldsAsync("the clock has moved", () => TimeProvider.System.GetUtcNow() > last.AddMilliseconds(2));
        await PutEventAsync(_ann);
        await WebhookJournal.RequestCatchUpAsync(host.Documents, last.AddMilliseconds(1) + WebhookCatchUp.ClockMargin, Stop);

        await BeatAsync();
        await host.Tasks.CatchUp.RunAsync(Stop);

        var changes = host.Receiver.Take();
        Assert.Equal((2, Everything, "calendar"), (changes.Count, KindsOf(changes, _ann), KindsOf(changes, _ben)));
    }

    [Fact]
    public async Task Change_with_an_unknown_outcome_is_reported_and_again_when_its_retry_is_acknowledged()
    {
        var request = NewChange();
        await PutCardAsync(_ann, "first");
        await DeliverAsync();
        SetAll(fault => (fault.LosesAnswers, fault.FailsRead) = (true, _ => true));
        try
        {
            await Assert.ThrowsAsync<UnknownOutcomeException>(() => GrainOf(_ann).ChangeAsync(request, Stop));
        }
        finally
        {
            SetAll(fault => (fault.LosesAnswers, fault.FailsRead) = (false, null));
        }

        var changes = await DeliverAsync();
        Assert.Equal((Everything, "calendar"), (KindsOf(changes, _ann), KindsOf(changes, _ben)));
        await GrainOf(_ann).ChangeAsync(request, Stop);
        Assert.Equal(Everything, KindsOf(await DeliverAsync(), _ann));
    }

    [Fact]
    public async Task Commit_in_progress_holds_the_mark_back_and_is_reported_after_its_caller_has_left()
    {
        await PutCardAsync(_ann, "first");
        await DeliverAsync();
        using var leave = new CancellationTokenSource();
        SetAll(fault => fault.Latency = TimeSpan.FromMilliseconds(1));
        var change = GrainOf(_ann).ChangeAsync(NewChange(), leave.Token);
        await Eventually.HoldsAsync("the commit has begun", () => host.Tasks.Queue.Oldest is not null);

        await leave.CancelAsync();
        await Eventually.HoldsAsync("the grain has stopped waiting", () => host.RunningChanges == 0);
        Assert.Equal((0, true), (host.Tasks.Queue.Count, host.Tasks.Queue.Oldest is not null));
        SetAll(fault => fault.Latency = TimeSpan.Zero);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => change);
        await host.Gateway.Cluster.Time.AdvanceUntilAsync(TimeSpan.FromMilliseconds(1), "the change is reported", () => host.Tasks.Queue.Count == 2);
        Assert.Equal(Everything, KindsOf(await DeliverAsync(), _ann));
    }

    private static RequestId NewRequest() => new(Guid.CreateVersion7());

    private static ChangeRequest NewChange() =>
        new() { RequestId = NewRequest(), Device = Device, Changes = [new CreateCollection { Collection = new(CollectionKind.AddressBook, "work") }] };

    private static string KindsOf(List<JsonElement> changes, Phone phone) => string.Join(
        ' ', Assert.Single(changes, change => change.GetProperty("subscriber").GetString() == phone.Subscriber.Value).GetProperty("kinds").EnumerateArray());

    private static async Task PutCardAsync(Phone phone, string uid) => (await phone.PutCardAsync($"{uid}.vcf", Samples.Card(uid))).EnsureSuccess();

    private static async Task PutEventAsync(Phone phone) => (await phone.PutEventAsync($"{phone.Calendar}one.ics", Samples.Event("one"))).EnsureSuccess();

    private Task<Phone> NewPhoneAsync() => host.Gateway.NewPhoneAsync($"u{Guid.CreateVersion7():N}");

    private ISubscriberGrain GrainOf(Phone phone) =>
        host.Gateway.Services.GetRequiredService<IGrainFactory>().GetGrain<ISubscriberGrain>(phone.Subscriber.Value);

    private Task<SubscriberInfo> InfoAsync(Phone phone) =>
        host.Gateway.Client.Operator.Subscriber(phone.Subscriber).GetInfoAsync(ReadConsistency.Linearizable, Stop);

    private void SetAll(Action<FaultyRegionStore> set) => host.Gateway.Cluster.Faults.ToList().ForEach(set);

    private Task BeatAsync()
    {
        host.Pass(WebhookHeartbeat.Interval);
        return host.Tasks.Heartbeat.RunAsync(Stop);
    }

    private async Task<List<JsonElement>> DeliverAsync()
    {
        host.Pass(WebhookSender.MaximumRetryAfter);
        await host.Tasks.Delivery.RunAsync(Stop);
        return host.Receiver.Take();
    }

    private async Task AssertCatchUpAsync()
    {
        await host.Tasks.CatchUp.RunAsync(Stop);
        var changes = host.Receiver.Take();
        Assert.Equal(Everything, KindsOf(changes, _ann));
        Assert.Contains("calendar", KindsOf(changes, _ben), StringComparison.Ordinal);
        Assert.Null(host.Tasks.Heartbeat.Own);
    }
}
