using System.Collections.Immutable;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Serialization;
using OrleansPim.Clustering.Documents;
using OrleansPim.Grains.Hosting;
using OrleansPim.Grains.Subscribers;
using OrleansPim.Silo.Processes;
using OrleansPim.Silo.Rollouts;
using OrleansPim.Silo.Rollouts.Decisions;
using OrleansPim.Silo.Rollouts.Judging;
using OrleansPim.Silo.Rollouts.Repair;
using OrleansPim.Silo.Webhooks;
using OrleansPim.TestKit.Metering;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Grains.Subscribers;
using static OrleansPim.Tests.Silo.Rollouts.RolloutPlanTests;

namespace OrleansPim.Tests.Silo.Rollouts;

/// <summary>An old silo's judge and record, on simulated regions and without Orleans.</summary>
internal sealed class JudgeWorld : IDisposable
{
    private readonly TestMeters _meters = new();
    private readonly ServiceProvider _services = new ServiceCollection().AddSerializer().BuildServiceProvider();
    private readonly DecisionTrials _trials;

    public JudgeWorld()
    {
        Store = new RolloutStore(NewDocuments(), Options.Create(new ClusterOptions { ClusterId = "east" }));
        Watch = new RolloutWatch(Store, Members, Cluster.Time, NullLogger<RolloutWatch>.Instance);
        Restarts = new RestartHistory(Cluster.Time);
        Processes = new KnownProcesses(Cluster.Time);
        var old = new SubscriberWorld(Cluster, Cluster.NewProcess(), release: Old);
        Webhooks = new WebhookQueue(Cluster.Ids, Cluster.Time);
        var repair = new RequestRepair(old.Ledger.Settings, old.Ledger.Instruments, new NoWitness(), old.Silos, Webhooks);
        var serializer = _services.GetRequiredService<Serializer>();
        _trials = new DecisionTrials(old.Ledger.Settings, serializer, Options.Create(new PimGrainsOptions()), _services, NullLogger<DecisionTrials>.Instance);
        Judge = new RolloutJudgeGrain(
            Watch, Store, new RolloutInstruments(Watch, _meters), Restarts, Processes, repair, _trials, old.Ledger.Settings, Cluster.Time,
            NullLogger<RolloutJudgeGrain>.Instance);
    }

    public SimulatedCluster Cluster { get; } = new(regions: 3, seed: 54);

    public SimulatedMembers Members { get; } = new();

    public RolloutStore Store { get; }

    public RolloutWatch Watch { get; }

    public RestartHistory Restarts { get; }

    public KnownProcesses Processes { get; }

    public RolloutJudgeGrain Judge { get; }

    public WebhookQueue Webhooks { get; }

    public DocumentPool NewDocuments() => new(Cluster.NewProcess(), Cluster.Ids, Cluster.Time, Cluster.Options, NullLogger<DocumentPool>.Instance);

    /// <summary>Starts a rollout to two old silos and a new one, with only the subscriber <c>ann</c> in its cohort, and lets it settle.</summary>
    public async Task StartAsync()
    {
        Members.Set(Old, Old, New);
        var rollout = Running with { Steps = [0, 100], Subscribers = ["ann"], StartedAt = Cluster.Time.GetUtcNow() };
        await Cluster.DriveAsync(Store.ChangeAsync(_ => rollout, CancellationToken.None));
        await Cluster.DriveAsync(Watch.RefreshAsync(CancellationToken.None));
        Cluster.Time.Advance(RolloutWatch.SettlingTime);
        await Cluster.DriveAsync(Watch.RefreshAsync(CancellationToken.None));
    }

    public void Dispose()
    {
        Judge.Dispose();
        Watch.Dispose();
        _trials.Dispose();
        _services.Dispose();
        _meters.Dispose();
    }
}

/// <summary>The active silos of a cluster.</summary>
internal sealed class SimulatedMembers : IClusterMembershipService
{
    public ClusterMembershipSnapshot CurrentSnapshot { get; private set; } = new([], default);

    public IAsyncEnumerable<ClusterMembershipSnapshot> MembershipUpdates => throw new NotSupportedException();

    public void Set(params string[] versions) => CurrentSnapshot = new(
        versions.Index().ToImmutableDictionary(
            silo => Address(silo.Index),
            silo => new ClusterMember(
                Address(silo.Index), SiloStatus.Active, silo.Item == SiloVersion.Unnamed ? "Silo" : SiloVersion.ToName("Silo", silo.Item))),
        new MembershipVersion(CurrentSnapshot.Version.Value + 1));

    public void BeginShutdown(SiloAddress silo)
    {
        var member = new ClusterMember(silo, SiloStatus.ShuttingDown, CurrentSnapshot.Members[silo].Name);
        CurrentSnapshot = new(CurrentSnapshot.Members.SetItem(silo, member), new MembershipVersion(CurrentSnapshot.Version.Value + 1));
    }

    public ValueTask Refresh(MembershipVersion minimumVersion = default, CancellationToken cancellationToken = default) => ValueTask.CompletedTask;

    public Task<bool> TryKill(SiloAddress siloAddress) => throw new NotSupportedException();
}
