using OrleansPim.Silo.Diagnoses;
using OrleansPim.Silo.Faults.Drills;
using OrleansPim.Silo.Monitoring;
using OrleansPim.Silo.Monitoring.Health;
using OrleansPim.Silo.Monitoring.Metrics;
using OrleansPim.Silo.Regions;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Security;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.StatusPage;
using OrleansPim.Silo.Subscribers;

namespace OrleansPim.Silo.Hosting;

/// <summary>Registers the admin listener and the services behind it.</summary>
internal static class AdministrationServiceCollectionExtensions
{
    public static void AddAdministration(this IServiceCollection services, NodeSettings settings)
    {
        services.AddSingleton(_ => settings.Administration.Token is { Length: > 0 } token
            ? new BearerToken(token)
            : BearerToken.InFile(NodeFiles.AdministrationToken(settings.Node)));
        services.AddSecurity(settings.Node);
        services.AddSingleton<Readiness>();
        services.AddSingleton<SignReader>();
        services.AddPeriodicJob<DiagnosisWatch>();
        services.AddPeriodicJob<AccountWatch>();
        services.AddSingleton<RegionReporter>();
        services.AddSubscribers(settings.Node.Role);
        services.AddSingleton<DrillRecord>();
        services.AddSingleton<AdministrationServer>();
        services.AddHostedService(node => node.GetRequiredService<AdministrationServer>());
        services.AddSingleton<CommitMeter>();
        services.AddSingleton<StatusReader>();
        services.AddPeriodicJob<NodeHistory>();
        if (settings.Node.Role.HoldsLedgers())
            services.AddPeriodicJob<FolderCompaction>();
    }
}
