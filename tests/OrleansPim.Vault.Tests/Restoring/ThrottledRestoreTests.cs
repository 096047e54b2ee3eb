using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Pacing;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Stores;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;
using OrleansPim.TestKit.Simulation;
using OrleansPim.Vault.Reading;
using OrleansPim.Vault.Restoring;
using OrleansPim.Vault.Sorted;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Vault.Restoring;

/// <summary>
/// Goal: a full restore completes on busy stores, uses their rate, and leaves no holes. Method: both phases on a simulated clock, with 20 ms for each request.
/// </summary>
public sealed class ThrottledRestoreTests : IClassFixture<ThrottledRestoreTests.Backup>
{
    private const int Subscribers = 300;

    private readonly SimulatedRun _run = new();
    private readonly SimulatedCluster _cluster = new(3, seed: 70);
    private readonly MemoryRestoreBoard _board = new();
    private readonly List<string> _lacks = [];
    private readonly Throttle[] _reads;
    private readonly Throttle[] _writes;
    private readonly Throttle _vaultReads;
    private readonly ThrottledVault _vault;
    private readonly RegionPacing _pacing;
    private (TimeSpan From, TimeSpan To, long Writes) _firstPhase;

    public ThrottledRestoreTests(Backup backup)
    {
        (_reads, _writes) = ([.. _cluster.Stores.Select(_ => _run.NewThrottle())], [.. _cluster.Stores.Select(_ => _run.NewThrottle())]);
        _vault = new ThrottledVault(backup.Vault.Store, _vaultReads = _run.NewThrottle());
        _pacing = new RegionPacing(_run.Time, _cluster.Ids, TimeSpan.FromSeconds(5));
    }

    private IEnumerable<Throttle> All => [.. _reads, .. _writes, _vaultReads];

    private double FirstPhaseRate => _firstPhase.Writes / (_firstPhase.To - _firstPhase.From).TotalSeconds;

    [Fact]
    public void Restore_on_idle_stores_reports_no_busy_region()
    {
        Restore();

        AssertComplete();
        TestContext.Current.TestOutputHelper!.WriteLine($"{FirstPhaseRate:0.0} writes a second");
        Assert.All(_pacing.Paces, pace => Assert.Null(pace.TakeReport()));
    }

    [Theory, InlineData(10, 0), InlineData(100, 0), InlineData(400, 0), InlineData(100, 0.2), InlineData(400, 0.2)]
    [Trait("Category", "Slow")]
    public void Restore_uses_four_fifths_of_a_rate_limit_even_if_a_fifth_of_all_requests_is_throttled(int rate, double share)
    {
        Array.ForEach(_writes, throttle => throttle.Rate = rate);
        All.ToList().ForEach(throttle => throttle.Share = share);

        Restore();

        AssertComplete();
        TestContext.Current.TestOutputHelper!.WriteLine($"{FirstPhaseRate:0.0} writes a second; {_writes[0].Refused} refused, {_writes[0].Served} served");
        Assert.InRange(FirstPhaseRate, 0.8 * rate, 1.05 * rate);
        Assert.InRange(_writes[0].Refused, 1, 3 * _writes[0].Served);
    }

    [Theory]
    [InlineData(RegionFailure.Busy, 0), InlineData(RegionFailure.Busy, 0.5), InlineData(RegionFailure.Unreachable, 0.5)]
    [InlineData(RegionFailure.TimedOut, 0.5)]
    public void Restore_completes_without_holes_if_a_fifth_of_all_requests_fails(RegionFailure failure, double landedShare)
    {
        All.ToList().ForEach(throttle => (throttle.Share, throttle.Failure, throttle.LandedShare) = (0.2, failure, landedShare));

        Restore();

        AssertComplete();
        TestContext.Current.TestOutputHelper!.WriteLine($"{FirstPhaseRate:0.0} writes a second");
        Assert.All(All, throttle => Assert.NotEqual(0, throttle.Refused));
    }

    [Fact]
    public void Region_that_alone_is_throttled_sets_the_pace_and_gets_no_holes()
    {
        _writes[2].Rate = 5;

        Restore();

        AssertComplete();
        Assert.StartsWith("Region r2 is busy: ", Assert.Single(_pacing.Paces.Select(pace => pace.TakeReport()).OfType<string>()), StringComparison.Ordinal);
    }

    [Fact]
    public void Restore_waits_for_as_long_as_all_stores_say_that_they_are_busy()
    {
        _run.After(TimeSpan.FromSeconds(0.6), () => All.ToList().ForEach(throttle => throttle.Share = 1));
        _run.After(TimeSpan.FromMinutes(20), () => All.ToList().ForEach(throttle => throttle.Share = 0));

        Restore();

        AssertComplete();
        Assert.True(_run.Now > TimeSpan.FromMinutes(20), $"{_run.Now}");
    }

    [Theory, InlineData(RegionFailure.Unreachable), InlineData(RegionFailure.TimedOut), InlineData(RegionFailure.Busy), InlineData(RegionFailure.Denied)]
    public void Restore_continues_on_a_quorum_if_one_region_fails_for_good(RegionFailure failure)
    {
        _run.After(TimeSpan.FromSeconds(0.6), () => Lose(2, failure));

        Restore();

        Assert.True(_board.State.IsComplete());
        Assert.Equal(Subscribers, _board.State.Current.Subscribers);
        Assert.InRange(_run.Now, TimeSpan.Zero, 2 * StorePace.Stall);
        Assert.Contains(failure == RegionFailure.Denied ? "Check r2's settings." : "Region r2", _pacing.Paces.Last().TakeReport(), StringComparison.Ordinal);
    }

    [Theory, InlineData(RegionFailure.Unreachable, 300, 400), InlineData(RegionFailure.TimedOut, 300, 400), InlineData(RegionFailure.Denied, 0, 30)]
    public void Restore_stops_with_the_cause_if_the_quorum_is_lost_for_good(RegionFailure failure, int earliest, int latest)
    {
        _run.After(TimeSpan.FromSeconds(0.6), () => Array.ForEach([1, 2], region => Lose(region, failure)));

        var stop = Assert.ThrowsAny<ReplicationException>(Restore);

        Assert.InRange(_run.Now.TotalSeconds, earliest, latest);
        Assert.Contains(failure == RegionFailure.Denied ? "'s settings." : "has failed every request for 3", stop.Message, StringComparison.Ordinal);
    }

    [Theory, InlineData(nameof(StoreAnswer.Failed), 100), InlineData(nameof(StoreAnswer.Throttled), 1_000)]
    [InlineData(nameof(StoreAnswer.Locked), 100), InlineData(nameof(StoreAnswer.ServerTimeout), 1_000)]
    public void Packs_that_fail_for_a_while_are_restored(string answer, int seconds)
    {
        _vault.Fails = name => name.StartsWith("packs/", StringComparison.Ordinal) && _run.Now.TotalSeconds < seconds ? Enum.Parse<StoreAnswer>(answer) : null;

        Restore();

        AssertComplete();
    }

    [Fact]
    public void Packs_stand_in_for_an_unreadable_identity_file()
    {
        _vault.Fails = name => name == "vault.json" ? StoreAnswer.Failed : null;

        Restore();

        AssertComplete();
    }

    private void Lose(int region, RegionFailure failure) =>
        Array.ForEach([_reads[region], _writes[region]], throttle => (throttle.Share, throttle.Failure) = (1, failure));

    private void AssertComplete()
    {
        Assert.Empty(_lacks);
        Assert.True(_board.State.IsComplete());
        Assert.Equal(Subscribers, _board.State.Current.Subscribers);
        var keys = _cluster.Stores.Select(store => store.TakeSnapshot()!.Keys.Select(key => key.Value).Order(StringComparer.Ordinal).ToList()).ToList();
        Assert.Contains(keys[0], key => key.StartsWith("content/", StringComparison.Ordinal));
        Assert.All(keys, other => Assert.Equal(keys[0], other));
        Assert.All(
            keys[0].Where(key => key.StartsWith("heads/", StringComparison.Ordinal) || key.StartsWith("existence/", StringComparison.Ordinal)).Take(100),
            key => Assert.All(Enumerable.Range(0, 3), region => Assert.False(_cluster.RecordAt(region, key)!.IsBlank)));
    }

    private void Restore() => _run.Run(async () =>
    {
        var attempt = new RestoreAttempt(_cluster.Ids.NextId(), _run.Time.GetUtcNow());
        var regions = _pacing.Regions = _cluster.NewProcess(_cluster.NewSeals(), index => _pacing.Add(
            new RegionName($"r{index}"), new ThrottledRegionStore(_cluster.Stores[index], _reads[index], _writes[index]), $"r{index}'s settings"));
        regions.Learn(new ClusterRecovery(attempt.Id, attempt.StartedAt, RecoveryCause.Restored));
        var settings = new LedgerSettings(
            regions, _cluster.Ids, _run.Time, RegionPacing.Paced(_cluster.Options), RegionPacing.Paced(new LedgerOptions()), "1.0", NullLogger.Instance);
        using var vault = new PacedVault(_vault, _run.Time, _cluster.Ids);
        await using var reader = await VaultReader.OpenAsync(vault, ScratchSpace.In(), IdRange.All, CancellationToken.None);
        var writeBack = new DeploymentWriteBack(settings, reader, attempt, new RestoreListener(_lacks.Add));
        var from = _run.Now;
        await new ShardRestore(reader, writeBack, _board, IdRange.All, settings).RunAsync(
            _ => Task.FromResult(_firstPhase = (from, _run.Now, _writes[0].Served)), CancellationToken.None);
    });

    /// <summary>A vault with small accounts, of which a few have a photo.</summary>
    public sealed class Backup : IAsyncLifetime
    {
        internal VaultSample Vault { get; } = new();

        public async ValueTask InitializeAsync() => await GrainScheduler.RunAsync(async () =>
        {
            var cluster = new SimulatedCluster(3, seed: 71);
            for (var index = 0; index < Subscribers; index++)
            {
                var subscriber = new VaultedSubscriber(cluster, Vault.Store, $"s{index}");
                await subscriber.World.ProvisionAsync();
                if (index % 30 == 0)
                    await subscriber.PutPhotoAsync();
                if (index == Subscribers - 1)
                    await subscriber.KeepAsync();
            }
        });

        public ValueTask DisposeAsync()
        {
            Vault.Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
