using Orleans.Configuration;
using OrleansPim.Silo.Rollouts.Decisions;
using OrleansPim.Silo.Rollouts.Gateways;
using OrleansPim.Silo.Rollouts.Observing;
using OrleansPim.Silo.Rollouts.Repair;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Rollouts;

/// <summary>Adds staged rollouts to the silos and gateways of a cluster.</summary>
internal static class RolloutServiceCollectionExtensions
{
    public static void AddSiloRollouts(this IServiceCollection services, NodeSettings settings)
    {
        services.PostConfigure<SiloOptions>(silo => silo.SiloName = SiloVersion.ToName(silo.SiloName, settings.Version));
        services.AddSingleton<RolloutStore>().AddSingleton<RolloutControl>().AddSingleton<RolloutInstruments>();
        services.AddSingleton<RequestRepair>();
        services.AddHostedService(node => node.GetRequiredService<RolloutInstruments>());
        services.AddSingleton<CallSampler>().AddSingleton<IIncomingGrainCallFilter>(node => node.GetRequiredService<CallSampler>());
        services.AddSingleton<DecisionTrials>();
        services.AddPeriodicJob<RolloutWatch>().AddPeriodicJob<OwnCheckWatch>().AddPeriodicJob<DecisionComparison>();
    }

    public static void AddGatewayRollouts(this IServiceCollection services)
    {
        // A call that a trial stops was never sent, so the observer must not see it.
        services.AddSingleton<IOutgoingGrainCallFilter, TrialFilter>();
        services.AddSingleton<CallObserver>().AddSingleton<IOutgoingGrainCallFilter>(node => node.GetRequiredService<CallObserver>());
        services.AddSingleton<RequestObserver>().AddSingleton<ReceiptQueue>().AddSingleton<ReadSampler>();
        services.AddSingleton<OwnPeer>().AddSingleton<PeerClient>().AddSingleton<TrialRunner>().AddSingleton<RequestComparison>();
        services.AddSingleton<CohortRouter>();
    }
}
