using System.Collections.Immutable;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using OrleansPim.Client.Administration;
using OrleansPim.Clustering.Documents;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Stores;
using OrleansPim.Silo.Rollouts;
using OrleansPim.Silo.Rollouts.Judging;
using OrleansPim.TestKit.Metering;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Grains.Subscribers;
using static OrleansPim.Tests.Silo.Rollouts.RolloutPlanTests;

namespace OrleansPim.Tests.Silo.Rollouts;

/// <summary>Goal: a silo follows the record, and still serves if the record fails. Method: the real store and actions, on simulated regions.</summary>
public sealed class RolloutWatchTests : IDisposable
{
    private const string Key = "trust/rollouts/east";

    private readonly SimulatedCluster _cluster = new(regions: 3, seed: 54);
    private readonly Members _members = new();
    private readonly TestMeters _meters = new();
    private readonly RolloutStore _store;
    private readonly RolloutWatch _watch;
    private readonly RolloutControl _control;

    public RolloutWatchTests()
    {
        _store = new RolloutStore(NewDocuments(), Options.Create(new ClusterOptions { ClusterId = "east" }));
        _watch = new RolloutWatch(_store, _members, _cluster.Time, NullLogger<RolloutWatch>.Instance);

        // Only the report asks a grain.
        _control = new RolloutControl(_store, _watch, grains: null!, _cluster.Ids, _cluster.Time);
    }

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Silo_of_another_version_gets_nobody_until_the_record_shows_that_there_is_no_rollout()
    {
        await RunAsync(Old, Old);

        _members.Set(Old, Old, New);
        Assert.Equal([Address(0), Address(1)], _watch.Plan.HostsOf("listed").Order());

        await RunAsync(Old, Old, New);
        Assert.False(_watch.Plan.IsConfining);
        Assert.Empty(_watch.Report().Problems);
    }

    [Fact]
    public async Task Silo_that_last_read_an_aborted_rollout_gives_the_next_version_nobody_until_it_has_read_again()
    {
        await StartAsync();
        await _cluster.DriveAsync(_control.AbortAsync(forgets: false, Stop));
        await RunAsync(Old, Old);

        _members.Set(Old, Old, Third);
        Assert.True(_watch.Plan.IsConfining);
        Assert.Equal([Address(0), Address(1)], _watch.Plan.HostsOf("anybody").Order());

        await RunAsync(Old, Old, Third);
        Assert.False(_watch.Plan.IsConfining);
    }

    [Fact]
    public async Task Outage_at_100_percent_is_not_compared_with_the_last_calls_of_the_step_before()
    {
        await StartAsync();
        await RunAsync(Old, Old, New);
        using var judge = NewJudge();
        var earlier = await ReportAsync(judge, observed: null, (_, _) => 0);
        await AdvanceAsync();
        var everybody = await ReportAsync(judge, earlier, (_, signal) => signal == CallSignal.Call ? 10 : 0);

        await ReportAsync(judge, everybody, (isCohort, signal) => isCohort && signal <= CallSignal.Failed ? 10 : 0);

        Assert.Equal(RolloutState.Running, _watch.Report().State);
    }

    [Fact]
    public async Task Damage_is_reported_as_possibly_incomplete_if_a_gateway_has_dropped_receipts()
    {
        await StartAsync();
        await RunAsync(Old, Old, New);
        using var judge = NewJudge();
        var cohort = await ReportAsync(judge, observed: null, (_, _) => 0);
        await _cluster.DriveAsync(_store.ChangeAsync(stored => stored.WithFault("Damage.", [new("ann", New, default, default)]), Stop));

        // A receipt may expire long after the new silos have stopped.
        await RunAsync(Old, Old);
        _cluster.Time.Advance(TimeSpan.FromMinutes(5));
        Assert.Equal("Damage.", _watch.Report().Reason);
        await ReportAsync(judge, cohort, (_, _) => 0, dropped: 1);
        await RunAsync(Old, Old);

        Assert.Contains($"may be incomplete: pim release show {New} --since", _watch.Report().Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Rollout_waits_for_the_gateways_at_each_step_and_ends_after_the_last()
    {
        await StartAsync();
        await Assert.ThrowsAsync<RolloutRefusedException>(AdvanceAsync);

        await RunAsync(Old, Old, New);
        Assert.DoesNotContain(Address(2), _watch.Plan.HostsOf("listed"));
        await SettleAsync();
        Assert.Equal([Address(2)], _watch.Plan.HostsOf("listed"));
        await Assert.ThrowsAsync<RolloutRefusedException>(() => StartAsync(Old, Old, New));

        await AdvanceAsync();
        Assert.DoesNotContain(Address(2), _watch.Plan.HostsOf("anybody"));
        await SettleAsync();
        Assert.Equal([Address(2)], _watch.Plan.HostsOf("anybody"));

        await AdvanceAsync();
        Assert.Equal((RolloutState.None, false), (_watch.Report().State, _watch.Plan.IsConfining));
    }

    [Fact]
    public async Task Start_of_another_version_names_the_running_rollout()
    {
        await StartAsync();
        await RunAsync(Old, Old, New);

        var refusal = await Assert.ThrowsAsync<RolloutRefusedException>(() => _cluster.DriveAsync(_control.StartAsync(new RolloutRequest("0.7.0"), Stop)));

        Assert.StartsWith("The rollout of version 0.6.0 has not ended.", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Step_that_would_overload_the_new_silos_is_refused()
    {
        await StartAsync();
        await RunAsync(Old, Old, Old, Old, New);

        var refusal = await Assert.ThrowsAsync<RolloutRefusedException>(AdvanceAsync);

        Assert.Contains("100 % of the subscribers need 2", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(New, New)]
    [InlineData(Old, Third)]
    [InlineData(Old, SiloVersion.Unnamed)]
    public Task Start_needs_exactly_one_old_version_that_knows_rollouts(string one, string other) =>
        Assert.ThrowsAsync<RolloutRefusedException>(() => StartAsync(one, other));

    [Theory]
    [InlineData(null, "lost")]
    [InlineData("garbage", "damaged")]
    [InlineData("""{"format":1,"value":{"id":"5a0e6c1e-0000-4000-8000-000000000054","state":"Running"}}""", "damaged")]
    public async Task Unusable_record_is_named_moves_the_cohort_back_and_is_replaced_by_an_abort(string? content, string problem)
    {
        await StartAsync();
        await RunAsync(Old, Old, New);
        await SettleAsync();
        await (content is null ? LoseAsync() : OverwriteAsync(content));

        await RunAsync(Old, Old, New);

        Assert.StartsWith($"The rollout's record is {problem}", Assert.Single(_watch.Report().Problems), StringComparison.Ordinal);
        Assert.True(_watch.Plan.IsMisplaced("listed", Address(2)));
        await Assert.ThrowsAsync<RolloutRefusedException>(AdvanceAsync);
        await _cluster.DriveAsync(_control.AbortAsync(forgets: false, Stop));
        await RunAsync(Old, Old, New);
        Assert.Equal((RolloutState.Aborted, 0), (_watch.Report().State, _watch.Report().Problems.Count));
        await StartAsync(Old, Old, New);
    }

    [Fact]
    public async Task Silo_that_starts_with_a_damaged_record_names_it_and_avoids_the_newest_version()
    {
        await OverwriteAsync("garbage");

        await RunAsync(Old, Old, New);

        Assert.Contains("damaged", Assert.Single(_watch.Report().Problems), StringComparison.Ordinal);
        Assert.Equal([Address(0), Address(1)], _watch.Plan.HostsOf("listed").Order());
    }

    [Fact]
    public async Task Outage_of_the_regions_is_named_and_moves_nobody()
    {
        await StartAsync();
        await RunAsync(Old, Old, New);
        await SettleAsync();
        _cluster.Lose(0);
        _cluster.Lose(1);

        await RunAsync(Old, Old, New);

        Assert.Contains("cannot be read now", Assert.Single(_watch.Report().Problems), StringComparison.Ordinal);
        Assert.False(_watch.Plan.IsMisplaced("listed", Address(2)));
    }

    public void Dispose()
    {
        _watch.Dispose();
        _meters.Dispose();
    }

    private DocumentPool NewDocuments() => new(_cluster.NewProcess(), _cluster.Ids, _cluster.Time, _cluster.Options, NullLogger<DocumentPool>.Instance);

    private RolloutJudgeGrain NewJudge() => new(
        _watch, _store, new RolloutInstruments(_watch, _meters), new SubscriberWorld(_cluster, release: Old).Ledger.Settings, _cluster.Time,
        NullLogger<RolloutJudgeGrain>.Instance);

    // All groups of a side have the same counts.
    private Task<Cohort?> ReportAsync(RolloutJudgeGrain judge, Cohort? observed, Func<bool, CallSignal, int> count, int dropped = 0)
    {
        var values = new int[CallCounts.Length];
        foreach (var signal in Enum.GetValues<CallSignal>())
        {
            foreach (var isCohort in (bool[])[true, false])
                values.AsSpan(CallCounts.IndexOf(isCohort, signal, 0), CallCounts.Groups).Fill(count(isCohort, signal));
        }

        return _cluster.DriveAsync(judge.ReportAsync(Old, observed, new CallCounts(values), dropped, Stop));
    }

    private Task RunAsync(params string[] versions)
    {
        _members.Set(versions);
        return _cluster.DriveAsync(_watch.RunAsync(Stop));
    }

    private Task SettleAsync()
    {
        _cluster.Time.Advance(RolloutWatch.SettlingTime);
        return _cluster.DriveAsync(_watch.RunAsync(Stop));
    }

    private async Task StartAsync(params string[] versions)
    {
        _members.Set(versions.Length == 0 ? [Old, Old] : versions);
        await _cluster.DriveAsync(_control.StartAsync(new RolloutRequest("0.6.0") { Steps = [0, 100], Subscribers = ["listed"] }, Stop));
        await _cluster.DriveAsync(_watch.RefreshAsync(Stop));
    }

    private async Task AdvanceAsync()
    {
        await _cluster.DriveAsync(_control.AdvanceAsync(Stop));
        await _cluster.DriveAsync(_watch.RefreshAsync(Stop));
    }

    private Task LoseAsync()
    {
        for (var region = 0; region < 3; region++)
            _cluster.Delete(region, Key);
        return Task.CompletedTask;
    }

    private async Task OverwriteAsync(string content)
    {
        var (documents, name) = (NewDocuments(), new RegisterName(new BlobKey(Key)));
        var stored = await _cluster.DriveAsync(documents.ReadAsync(name, Stop));
        Assert.True((await _cluster.DriveAsync(documents.TryWriteAsync(name, stored?.Version ?? 0, System.Text.Encoding.UTF8.GetBytes(content), Stop))).IsDone);
    }

    private sealed class Members : IClusterMembershipService
    {
        public ClusterMembershipSnapshot CurrentSnapshot { get; private set; } = new([], default);

        public IAsyncEnumerable<ClusterMembershipSnapshot> MembershipUpdates => throw new NotSupportedException();

        public void Set(params string[] versions) => CurrentSnapshot = new(
            versions.Index().ToImmutableDictionary(
                silo => Address(silo.Index),
                silo => new ClusterMember(
                    Address(silo.Index), SiloStatus.Active, silo.Item == SiloVersion.Unnamed ? "Silo" : SiloVersion.ToName("Silo", silo.Item))),
            new MembershipVersion(CurrentSnapshot.Version.Value + 1));

        public ValueTask Refresh(MembershipVersion minimumVersion = default, CancellationToken cancellationToken = default) => ValueTask.CompletedTask;

        public Task<bool> TryKill(SiloAddress siloAddress) => throw new NotSupportedException();
    }
}
