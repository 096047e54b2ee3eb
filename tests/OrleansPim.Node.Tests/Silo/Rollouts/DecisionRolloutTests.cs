using System.Security.Cryptography;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Clustering.Hosting;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Silo.Cluster.Placement;
using OrleansPim.Silo.Hosting;
using OrleansPim.Silo.Rollouts.Decisions;
using OrleansPim.Silo.Rollouts.Observing;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.Mail;
using OrleansPim.Tests.Silo.Subscribers.Scheduling;

namespace OrleansPim.Tests.Silo.Rollouts;

/// <summary>Goal: the old version decides a new silo's calls again, without an effect. Method: real nodes; a setting changes a decision.</summary>
[Trait("Category", "Slow")]
public sealed class DecisionRolloutTests : IAsyncLifetime
{
    private const string HoldsCancellations = "--Pim:Scheduling:Wait=00:05:00";

    private static readonly DeviceId Device = new("phone");

    private readonly RolloutNodes _nodes = new();
    private readonly Dictionary<string, Phone> _phones = [];
    private readonly int _mailPort = FreePort.Take();
    private AdministrationClient _admin = null!;
    private MailServer _mail = null!;
    private PimNode _gateway = null!;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _mail = await MailServer.StartAsync(_mailPort);
        _nodes.Shared =
        [
            $"--Pim:Mail:Server=smtp://127.0.0.1:{_mailPort}", "--Pim:Mail:PlainText=true", "--Pim:Mail:From=calendar@example.org",
            "--Pim:Mail:PagesUrl=https://pim.example.org", "--Pim:Scheduling:SendMail=true", "--Pim:Scheduling:Wait=00:00:00",
        ];
        await _nodes.InitializeRegionsAsync();
        _admin = _nodes.AdministrationOf(await _nodes.StartAsync("silo"));
        _gateway = await _nodes.StartAsync("gateway");
        foreach (var name in (string[])["ann", "bob", "cat", "dan"])
            await AddAsync(name);
    }

    public async ValueTask DisposeAsync()
    {
        await _nodes.DisposeAsync();
        await _mail.DisposeAsync();
    }

    [Fact]
    public async Task Good_version_is_decided_again_and_commits_and_sends_everything_once()
    {
        await StartRolloutAsync([], []);
        await _nodes.StartAsync("gateway", RolloutNodes.NewVersion);
        var routes = _gateway.Services.GetRequiredService<CallObserver>();
        await Eventually.HoldsAsync("the gateways know each other", () => routes.Cohort?.Routes is { Peers: [_] });
        await _phones["ann"].GetAsync("/dav/photos/ann/absent.jpg");

        await MeetAsync("ann", "bob");
        await MeetAsync("cat", "dan");

        // For each of three changes, the organizer's and the guest's.
        await Eventually.HoldsAsync("all calls are decided again", async () => (await _admin.GetRolloutAsync(Stop)).Evidence?.Decisions >= 6);
        Assert.Equal(await SequenceOfAsync("dan"), await SequenceOfAsync("bob"));
        Assert.Equal(0, _mail.Unread);
        Assert.Equal(RolloutState.Running, (await _admin.GetRolloutAsync(Stop)).State);
    }

    [Fact]
    public async Task Different_decision_stops_the_rollout_and_names_the_call_and_the_subscriber()
    {
        await Assert.ThrowsAsync<AdministrationException>(() => StartRolloutAsync([], ["CALL /Chnage"]));
        await StartRolloutAsync([HoldsCancellations], []);

        await InviteAndCancelAsync();

        await Eventually.HoldsAsync("the rollout stops", async () => (await _admin.GetRolloutAsync(Stop)).State == RolloutState.Stopped);
        var report = await _admin.GetRolloutAsync(Stop);
        Assert.Contains("--accept 'CALL /Change'", report.Reason, StringComparison.Ordinal);
        Assert.Matches(@"has taken effect, at .+, after the subscriber's entry \d+\.", report.Reason);
        Assert.DoesNotContain("private", report.Describe(), StringComparison.Ordinal);
        Assert.Equal("ann", Assert.Single(report.Affected));
    }

    [Fact]
    public async Task Accepted_call_may_differ()
    {
        await StartRolloutAsync([HoldsCancellations], ["CALL /Change"]);

        await InviteAndCancelAsync();

        // Calls are compared in the order of their arrival, and one run follows the stop of another.
        var ann = _gateway.Services.GetRequiredService<PimClient>().Operator.Subscriber(SubscriberId.Parse("ann"));
        for (var run = 0; run < 2; run++)
        {
            var before = (await _admin.GetRolloutAsync(Stop)).Evidence?.Decisions ?? 0;
            await ann.Access.MakeLinkAsync(new LinkRequest(LinkPurpose.ConfirmEmail, Device) { Email = "ann@example.org" }, Stop);
            await Eventually.HoldsAsync("a later call is decided again", async () => (await _admin.GetRolloutAsync(Stop)).Evidence?.Decisions > before);
        }

        Assert.Equal(RolloutState.Running, (await _admin.GetRolloutAsync(Stop)).State);
    }

    [Fact]
    public async Task Mail_with_another_organizer_stops_the_rollout()
    {
        await StartRolloutAsync([], [], services => TrialFaults.ChangeOutlet(services, replyAddress: "wrong@elsewhere.example"));

        await PutAsync("ann", SchedulingNode.EventOf("ann", "guest@elsewhere.example"));

        await Eventually.HoldsAsync("the rollout stops", async () => (await _admin.GetRolloutAsync(Stop)).State == RolloutState.Stopped);
        Assert.Contains("Body", (await _admin.GetRolloutAsync(Stop)).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Change_whose_new_trial_fails_is_no_evidence_and_hides_no_other_difference()
    {
        var silo = await StartRolloutAsync([HoldsCancellations], ["CALL /Receive"], services =>
        {
            TrialFaults.RemoveJob(services);
            TrialFaults.ChangeOutlet(services, replyAddress: null);
        });
        var job = silo.Services.GetRequiredService<DecisionComparison>();
        await PutAsync("ann", SchedulingNode.EventOf("ann", TrialFaults.TimingOutGuest));
        await job.RunAsync(Stop);
        Assert.Equal(0, (await _admin.GetRolloutAsync(Stop)).Evidence?.Decisions);

        await DeliverAsync("ann", () => PutAsync("bob", SchedulingNode.EventOf("bob", "ann@example.org", "private@elsewhere.example")));
        (await _phones["bob"].SendAsync("DELETE", "/dav/calendars/bob/calendar/lunch.ics")).EnsureSuccess();
        await job.RunAsync(Stop);

        await Eventually.HoldsAsync("the rollout stops", async () => (await _admin.GetRolloutAsync(Stop)).State == RolloutState.Stopped);
    }

    [Fact]
    public async Task Trials_read_no_photo_wait_for_a_restore_and_take_deliveries_as_done()
    {
        var silo = await StartRolloutAsync([], [], TrialFaults.RemoveJob);
        var trials = silo.Services.GetRequiredService<DecisionTrials>();
        var before = await SequenceOfAsync("ann");
        await DeliverAsync("bob", () => PutAsync("ann", SchedulingNode.EventOf("ann", "bob@example.org", "guest@elsewhere.example")));
        using var photo = new ByteArrayContent(RandomNumberGenerator.GetBytes(20 << 20));
        (await _phones["ann"].SendAsync("PUT", "/dav/photos/ann/video.mp4", photo)).EnsureSuccess();
        var ann = silo.Services.GetRequiredService<IGrainFactory>().GetGrain<ISubscriberGrain>("ann");
        await ann.RestoreAsync(new RestoreRequest { Sequence = before!.Value, Patience = TimeSpan.FromTicks(1) }, Stop);
        var samples = silo.Services.GetRequiredService<CallSampler>().Take(100).Where(sample => sample.Call.Subscriber == "ann").ToList();
        var changes = samples.FindAll(sample => sample.Call.Method == nameof(ISubscriberGrain.ChangeAsync));

        var invitation = await TryAsync(changes[0]);
        var upload = await TryAsync(changes[^1]);
        var restore = await TryAsync(samples.First(sample => sample.Call.Method == nameof(ISubscriberGrain.RestoreAsync)));

        Assert.Contains(invitation!.Keys, path => path.EndsWith(".Recipient", StringComparison.Ordinal));
        Assert.DoesNotContain(invitation.Keys, path => path.Contains("notices_changed", StringComparison.Ordinal));
        Assert.NotNull(upload);
        Assert.Equal("null", restore!["result.UnderWay"]);

        async Task<Dictionary<string, string>?> TryAsync(SampledCall sample)
        {
            var head = await sample.Head;
            return await trials.RunAsync(sample.Call with { Head = head!.Naming(term: null).Write() }, Stop);
        }
    }

    private async Task InviteAndCancelAsync()
    {
        await DeliverAsync("bob", () => PutAsync("ann", SchedulingNode.EventOf("ann", "bob@example.org", "private@elsewhere.example")));
        (await _phones["ann"].SendAsync("DELETE", "/dav/calendars/ann/calendar/lunch.ics")).EnsureSuccess();
    }

    private async Task AddAsync(string name)
    {
        var subscriber = _gateway.Services.GetRequiredService<PimClient>().Operator.Subscriber(SubscriberId.Parse(name));
        var profile = new SubscriberProfile { Name = name, Email = $"{name}@example.org" };
        var request = new ProvisionRequest { RequestId = new RequestIdSource().Next(), Device = Device, Profile = profile };
        var added = await subscriber.ProvisionAsync(request, Stop);
        var made = await subscriber.Access.MakeLinkAsync(new LinkRequest(LinkPurpose.ConfirmEmail, Device) { Email = profile.Email }, Stop);
        Assert.True(await subscriber.Access.ConfirmEmailAsync(made.Link!.Secret, Device, Stop));
        await subscriber.Scheduling.ChangeAsync(Device, new SetSchedulingOptions(null, null) { OmitsNoticeMails = true }, Stop);
        _phones[name] = new Phone(_gateway.GatewayAddress, SubscriberId.Parse(name), added.Credential!.Password);
    }

    private async Task<PimNode> StartRolloutAsync(string[] settings, string[] accepted, Action<IServiceCollection>? replace = null)
    {
        var request = new RolloutRequest(RolloutNodes.Release) { Steps = [0, 100], Subscribers = ["ann", "bob"], AcceptedRoutes = accepted };
        await _admin.StartRolloutAsync(request, Stop);
        var silo = await _nodes.StartAsync("silo", [.. RolloutNodes.NewVersion, .. settings], replace);
        var hosted = silo.Services.GetRequiredService<LocalSubscribers>();
        await Eventually.HoldsAsync("the new silo hosts the cohort", async () =>
        {
            await _admin.GetSubscriberAsync("ann", Stop);
            await _admin.GetSubscriberAsync("bob", Stop);
            await _phones["ann"].SyncAsync(_phones["ann"].Contacts, string.Empty);
            await _phones["bob"].SyncAsync(_phones["bob"].Contacts, string.Empty);
            return hosted.All.Count() == 2;
        });
        return silo;
    }

    private async Task PutAsync(string organizer, string body) =>
        (await _phones[organizer].SendAsync("PUT", $"/dav/calendars/{organizer}/calendar/lunch.ics", body, ("Content-Type", "text/calendar"))).EnsureSuccess();

    // An invitation, a later start, and a cancellation. Each is mailed to one guest.
    private async Task MeetAsync(string organizer, string guest)
    {
        var meeting = SchedulingNode.EventOf(organizer, $"{guest}@example.org", "guest@elsewhere.example");
        await DeliverAsync(guest, () => PutAsync(organizer, meeting));
        await DeliverAsync(guest, () => PutAsync(organizer, meeting.Replace("20990105", "20990106", StringComparison.Ordinal)));
        await DeliverAsync(guest, () => _phones[organizer].SendAsync("DELETE", $"/dav/calendars/{organizer}/calendar/lunch.ics"));
    }

    private async Task DeliverAsync(string guest, Func<Task> change)
    {
        var before = await SequenceOfAsync(guest);
        await change();
        using var mail = await _mail.ReadAsync();
        await Eventually.HoldsAsync("the guest has the message", async () => await SequenceOfAsync(guest) > before);
    }

    private async Task<long?> SequenceOfAsync(string name) => (await _admin.GetSubscriberAsync(name, Stop)).Sequence;
}
