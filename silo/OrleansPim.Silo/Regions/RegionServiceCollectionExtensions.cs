using Microsoft.Extensions.Options;
using OrleansPim.Client;
using OrleansPim.Clustering.Membership;
using OrleansPim.Grains.Hosting;
using OrleansPim.Grains.Verification;
using OrleansPim.Replication;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Recovery;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Repair.Progress;
using OrleansPim.Replication.Repair.Rebuild;
using OrleansPim.Replication.Repair.Resizing;
using OrleansPim.Replication.Repair.Scrubbing;
using OrleansPim.Replication.Verification;
using OrleansPim.Silo.Regions.Start;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.Settings.Secrets;
using OrleansPim.Stores.Metering;

namespace OrleansPim.Silo.Regions;

/// <summary>Registers the regions and the services that initialize, monitor and repair them.</summary>
internal static class RegionServiceCollectionExtensions
{
    public static void AddRegions(this IServiceCollection services, NodeSettings settings)
    {
        services.AddSingleton<IIdSource, RandomIdSource>();
        services.AddSingleton<ReplicaInstruments>();
        services.AddSingleton(new RecordKeyFile(settings.Node));
        services.AddSingleton(node => NodeSeals.Read(
            settings.Node, settings.Replication, node.GetRequiredService<RecordKeyFile>(), node.GetRequiredService<IOptions<PersonOptions>>().Value.Recover));
        services.AddSingleton<JobPacing>();
        services.AddSingleton<ConfiguredRegions>();
        services.AddSingleton<RegionSet>(node => node.GetRequiredService<ConfiguredRegions>().Set);
        services.AddSingleton(new NodeMemoryFile(settings.Node.DataPath));
        services.AddSingleton(SupervisionOf(settings));
        services.AddSingleton(NewSupervisor);
        services.AddSingleton(NewScrubber);
        services.AddSingleton(NewReplacer);
        services.AddSingleton(NewResizer);
        services.AddSingleton(NewSealer);
        services.AddSingleton(NewOlderSilos);
        services.AddSingleton(NewRecoverer);
        services.AddSingleton<RecoveryReporter>();
        services.AddSingleton<LossWatch>();
        services.AddSingleton(node => new RegionNotes(
            node.GetRequiredService<RegionRecoverer>(), node.GetRequiredService<RegionSet>(), settings.Node,
            node.GetRequiredService<TimeProvider>(), node.GetRequiredService<ILogger<RegionNotes>>()));
        services.AddSingleton<RegionWait>();
        if (settings.Node.Role.RunsOnce())
        {
            services.PostConfigure<NodeOptions>(AllowCreation);
            return;
        }

        services.AddHostedService<RegionSupervision>();
        if (settings.Node.Role == NodeRole.Gateway)
            return;

        // The vault process must stop too: it remembers the lost regions, and would reject their replacements until it restarts.
        services.AddPeriodicJob<LossWatch>();
        if (!settings.Node.Role.HoldsLedgers())
            return;
        services.AddPeriodicJob<RegionNotes>();
        services.AddSingleton(NewAudit);
    }

    /// <summary>Passes on the services that repair regions, in a process that holds ledgers.</summary>
    public static void ShareRegions(this SharedServices shared) => shared
        .Share<RegionSet>().Share<RegionSupervisor>().Share<RegionScrubber>().Share<RegionReplacer>().Share<RegionSealer>().Share<OlderSilos>()
        .Share<RegionRecoverer>().Share<RecoveryReporter>().Share<ReplicaAudit>().Share<RegionResizer>().Share<FolderCompaction>();

    private static void AllowCreation(NodeOptions options)
    {
        foreach (var region in options.Regions.Append(options.Standby))
        {
            region?.Azure?.MayCreateContainer = true;
            region?.S3?.MayCreateBucket = true;
        }
    }

    // Only silos rebuild regions. A gateway must not write, and a job that may create stores would recreate deleted ones.
    private static SupervisorOptions SupervisionOf(NodeSettings settings)
    {
        var supervision = settings.Replication.ToSupervisor();
        supervision.RebuildsByItself &= settings.Node.Role.HoldsLedgers();
        supervision.FormsAfterTotalLoss = settings.Node.Role == NodeRole.StartAgain;
        supervision.KeepsKeyRing = settings.Node.Role.HoldsLedgers();
        supervision.ReadsPhotosInTurns = settings.Replication.ReadsPhotosInTurns(settings.Node);
        if (settings.Node.Regions.Any(region => !region.IsFolder))
            supervision.VerificationInterval ??= ReplicationOptions.CloudVerificationInterval;
        return supervision;
    }

    private static RegionSupervisor NewSupervisor(IServiceProvider node) => new(
        node.GetRequiredService<RegionSet>(),
        node.GetRequiredService<IIdSource>(),
        node.GetRequiredService<TimeProvider>(),
        node.GetRequiredService<JobPacing>().Apply(node.GetRequiredService<IOptions<PimGrainsOptions>>().Value.Register),
        node.GetRequiredService<SupervisorOptions>(),
        node.GetRequiredService<ILogger<RegionSupervisor>>(),
        node.GetRequiredService<IOptions<NodeOptions>>().Value.Role.HoldsLedgers() ? NewRebuildHost(node) : null);

    // The ledgers and the membership depend on the supervisor, so they are resolved at their first use.
    private static RebuildHost NewRebuildHost(IServiceProvider node)
    {
        var bodies = new Lazy<BodySearch>(() => new BodySearch(node.GetRequiredService<LedgerSettings>()));
        var live = new Lazy<LiveBlobSearch>(() => NewLiveBlobSearch(node));
        node.GetRequiredService<RegionSet>().FindLiveBlobsAsync = (id, withContent, stop) => live.Value.TryFindAsync(id, withContent, stop);
        return new RebuildHost(ViewOf(node)) { FindBodiesAsync = (id, cancellationToken) => bodies.Value.FindAsync(id, cancellationToken) };
    }

    // Repairs begin before the silo has started, and so before it can call a grain.
    private static LiveBlobSearch NewLiveBlobSearch(IServiceProvider node)
    {
        var started = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        node.GetRequiredService<IHostApplicationLifetime>().ApplicationStarted.Register(started.SetResult);
        return new LiveBlobSearch(node.GetRequiredService<LedgerSettings>(), async (id, cancellationToken) =>
        {
            await started.Task.WaitAsync(cancellationToken);
            return await node.GetRequiredService<PimClient>().Operator.Subscriber(id).GetStandingAsync(cancellationToken);
        });
    }

    private static RegionScrubber NewScrubber(IServiceProvider node)
    {
        var (regions, time) = (node.GetRequiredService<RegionSet>(), node.GetRequiredService<TimeProvider>());
        var limits = node.GetRequiredService<IOptions<PimGrainsOptions>>().Value.Register;
        var clock = new ReplicaClock(time, limits.ReplicaTimeout);
        var context = new RepairContext(node.GetRequiredService<IIdSource>(), time, limits, clock, node.GetRequiredService<ILogger<RegionScrubber>>());
        var (supervisor, options) = (node.GetRequiredService<RegionSupervisor>(), node.GetRequiredService<SupervisorOptions>());
        var role = node.GetRequiredService<IOptions<NodeOptions>>().Value.Role;
        if (!role.HoldsLedgers())
            return new RegionScrubber(regions, supervisor, context, options);
        var ledgers = node.GetRequiredService<LedgerSettings>();
        var losses = new LossSearch(regions, context, SubscriberVerification.NewSearch(ledgers), new QuickLossCheck(ledgers));
        return new RegionScrubber(regions, supervisor, context, options, ViewOf(node), losses);
    }

    private static ClusterView ViewOf(IServiceProvider node) =>
        node.GetRequiredService<IOptions<NodeOptions>>().Value.Role == NodeRole.All ? AloneView(node.GetRequiredService<IIdSource>()) : MembershipView(node);

    // A node that is a cluster of its own has no peers, so any other process that is still listed was its predecessor.
    private static ClusterView AloneView(IIdSource ids) => new(ids.NextId().ToString("N"), HasJoined: static () => true, IsDead: static _ => true);

    private static ClusterView MembershipView(IServiceProvider node)
    {
        var self = node.GetRequiredService<ILocalSiloDetails>().SiloAddress;
        var membership = new Lazy<IClusterMembershipService>(node.GetRequiredService<IClusterMembershipService>);
        return new ClusterView(
            self.ToParsableString(),
            HasJoined: () => membership.Value.CurrentSnapshot.GetSiloStatus(self) == SiloStatus.Active,
            IsDead: name => membership.Value.CurrentSnapshot.Members.Values.Any(
                silo => silo.Status == SiloStatus.Dead && silo.SiloAddress.ToParsableString() == name));
    }

    private static OlderSilos NewOlderSilos(IServiceProvider node) => new(
        node.GetRequiredService<RegionSet>(),
        node.GetRequiredService<IIdSource>(),
        node.GetRequiredService<TimeProvider>(),
        node.GetRequiredService<IOptions<PimGrainsOptions>>().Value.Register);

    private static RegionSealer NewSealer(IServiceProvider node) => new(
        node.GetRequiredService<RegionSet>(),
        node.GetRequiredService<RegionSupervisor>(),
        node.GetRequiredService<IIdSource>(),
        node.GetRequiredService<TimeProvider>(),
        node.GetRequiredService<IOptions<PimGrainsOptions>>().Value.Register,
        node.GetRequiredService<ILogger<RegionSealer>>(),
        node.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping);

    private static RegionReplacer NewReplacer(IServiceProvider node) => new(
        node.GetRequiredService<RegionSet>(),
        node.GetRequiredService<RegionSupervisor>(),
        node.GetRequiredService<ConfiguredRegions>().Standby,
        node.GetRequiredService<IIdSource>(),
        node.GetRequiredService<TimeProvider>(),
        node.GetRequiredService<IOptions<PimGrainsOptions>>().Value.Register,
        node.GetRequiredService<ILogger<RegionReplacer>>(),
        node.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping);

    private static RegionResizer NewResizer(IServiceProvider node)
    {
        var (time, limits) = (node.GetRequiredService<TimeProvider>(), node.GetRequiredService<IOptions<PimGrainsOptions>>().Value.Register);
        var clock = new ReplicaClock(time, limits.ReplicaTimeout);
        return new RegionResizer(
            node.GetRequiredService<RegionSet>(),
            node.GetRequiredService<RegionSupervisor>(),
            node.GetRequiredService<SupervisorOptions>(),
            new RepairContext(node.GetRequiredService<IIdSource>(), time, limits, clock, node.GetRequiredService<ILogger<RegionResizer>>()),
            node.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping);
    }

    private static RegionRecoverer NewRecoverer(IServiceProvider node) => new(
        node.GetRequiredService<RegionSet>(),
        node.GetRequiredService<RegionSupervisor>(),
        node.GetRequiredService<IIdSource>(),
        node.GetRequiredService<TimeProvider>(),
        node.GetRequiredService<JobPacing>().Apply(node.GetRequiredService<IOptions<PimGrainsOptions>>().Value.Register),
        node.GetRequiredService<ILogger<RegionRecoverer>>(),
        node.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping);

    private static ReplicaAudit NewAudit(IServiceProvider node) => new(
        node.GetRequiredService<RegionSet>(),
        node.GetRequiredService<TimeProvider>(),
        node.GetRequiredService<IOptions<PimGrainsOptions>>().Value.Register);
}
