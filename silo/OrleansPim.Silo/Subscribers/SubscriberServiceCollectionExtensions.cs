using Microsoft.Extensions.Options;
using OrleansPim.Client;
using OrleansPim.Gateway;
using OrleansPim.Grains.Access;
using OrleansPim.Grains.Holds;
using OrleansPim.Grains.Verification;
using OrleansPim.Replication;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Silo.Monitoring.Metrics;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.Subscribers.Accounts;
using OrleansPim.Silo.Subscribers.Garbage;
using OrleansPim.Silo.Subscribers.Names;
using OrleansPim.Silo.Subscribers.Search;

namespace OrleansPim.Silo.Subscribers;

/// <summary>Adds the services with which operators list, search and check subscribers.</summary>
internal static class SubscriberServiceCollectionExtensions
{
    public static void AddSubscribers(this IServiceCollection services, NodeRole role)
    {
        services.AddSingleton<SubscriberListing>();
        services.AddSingleton<HeadListing>();
        services.AddSingleton<SubscriberRound>();
        services.AddSingleton(node => new ProfileSource(NewSettings(node), node.GetRequiredService<PimClient>()));
        services.AddSingleton<SubscriberIndex>();
        services.AddSingleton<SubscriberSearch>();
        services.AddSingleton<ImpactSurvey>();
        services.AddSingleton<RecoveryRound>();
        services.AddSingleton<MissingDataRound>();
        if (role != NodeRole.Vault)
        {
            services.AddPeriodicJob<AccountControl>().AddSingleton<AccountNumbers>().AddSingleton<SuspensionList>().AddSingleton<ActionUndo>();
            services.AddSingleton<StaffLinks>();
            services.AddSingleton(node => new NumberAssignment(node.GetRequiredService<PimClient>(), new NameRecords(NewSettings(node))));
        }

        // A gateway holds no ledgers.
        if (!role.HoldsLedgers())
            return;
        services.AddSingleton(node => SubscriberVerification.ForLiveLedgers(node.GetRequiredService<LedgerSettings>()));
        services.AddSingleton<VerificationFollowUp>();
        services.AddSingleton<EmailDirectory>();
        services.AddSingleton<NameDirectory>().AddSingleton<NameRebuild>();
        services.AddSingleton<WriterPauses>();
        services.AddSingleton(node => new SubscriberGarbage(
            node.GetRequiredService<LedgerSettings>() with { PauseWriterAsync = node.GetRequiredService<WriterPauses>().RequestAsync })
        {
            HistoryLimit = node.GetRequiredService<IOptions<GatewayOptions>>().Value.SubscriberQuota,
            ReadsOneCopy = true,
        });
        services.AddSingleton<GarbageSweep>();
    }

    /// <summary>Adds what tells a silo's status of paused devices. It starts after the regions and before the silo.</summary>
    public static void AddPauseSurvey(this IServiceCollection services, NodeRole role)
    {
        if (role.HoldsLedgers())
            services.AddSingleton<PausedAccounts>().AddPeriodicJob<PauseSurvey>();
    }

    /// <summary>Adds the metrics of the garbage collection, and its schedule on a single node. The silos of a cluster never delete by themselves.</summary>
    public static void AddGarbageJobs(this IServiceCollection services, NodeSettings settings)
    {
        if (settings.Node.Role.HoldsLedgers())
            services.AddPeriodicJob<GarbageWatch>();
        if (settings.Node.Role == NodeRole.All && settings.Replication.AutomaticGc)
            services.AddPeriodicJob<GarbageJob>();
    }

    /// <summary>Passes on the services that the admin API needs.</summary>
    public static void ShareSubscribers(this SharedServices shared, NodeRole role)
    {
        shared.Share<SubscriberRound>();
        if (role != NodeRole.Vault)
        {
            shared.Share<PimClient>().Share<IGrainFactory>().Share<SubscriberListing>().Share<SubscriberSearch>().Share<ImpactSurvey>();
            shared.Share<AccountControl>().Share<AccountNumbers>().Share<SuspensionList>().Share<ActionUndo>().Share<StaffLinks>().Share<NumberAssignment>();
        }

        if (!role.HoldsLedgers())
            return;
        shared.Share<RecoveryRound>().Share<SubscriberVerification>().Share<SubscriberGarbage>().Share<GarbageSweep>().Share<MissingDataRound>();
        shared.Share<VerificationFollowUp>();
    }

    // These services get their own LedgerSettings, because a gateway registers none. They write no entries, so WriterRelease is empty.
    private static LedgerSettings NewSettings(IServiceProvider node)
    {
        var register = new RegisterOptions();
        node.GetRequiredService<IOptions<ReplicationOptions>>().Value.Apply(register);
        return new LedgerSettings(
            node.GetRequiredService<RegionSet>(), node.GetRequiredService<IIdSource>(), node.GetRequiredService<TimeProvider>(), register,
            new LedgerOptions(), WriterRelease: string.Empty, node.GetRequiredService<ILogger<ProfileSource>>());
    }
}
