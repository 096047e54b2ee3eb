using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansPim.Replication;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair;

namespace OrleansPim.Clustering.Hosting;

/// <summary>Registers the regions of an application that uses only the quorum register of OrleansPim.</summary>
public static class QuorumRegionsServiceCollectionExtensions
{
    /// <summary>Adds regions that are monitored, scrubbed and rebuilt while the host runs.</summary>
    /// <param name="services">The service collection.</param>
    /// <param name="configure">Configures the regions.</param>
    public static IServiceCollection AddQuorumRegions(this IServiceCollection services, Action<QuorumRegionsOptions> configure)
    {
        var options = new QuorumRegionsOptions();
        configure(options);
        services.AddDocuments();

        // Membership and grain state are registers and need no blob format, so older releases of the library can use unencrypted regions.
        services.TryAddSingleton(provider =>
        {
            var encrypts = QuorumEncryption.IsWanted(provider);
            return new SupervisorOptions
            {
                RebuildsByItself = options.MayRepair,
                KeepsKeyRing = options.MayRepair,
                FormsFinalized = encrypts,
                FormsEncrypted = encrypts,
            };
        });
        services.AddSingleton(provider => new QuorumRegions(options, provider));
        services.AddSingleton(provider => provider.GetRequiredService<QuorumRegions>().Set);
        services.AddSingleton(provider => new RegionSupervisor(
            provider.GetRequiredService<RegionSet>(),
            provider.GetRequiredService<IIdSource>(),
            provider.GetRequiredService<TimeProvider>(),
            provider.GetRequiredService<IOptions<RegisterOptions>>().Value,
            provider.GetRequiredService<SupervisorOptions>(),
            provider.GetRequiredService<ILogger<RegionSupervisor>>()));
        services.AddSingleton(provider => new RegionScrubber(
            provider.GetRequiredService<RegionSet>(),
            provider.GetRequiredService<RegionSupervisor>(),
            provider.GetRequiredService<IIdSource>(),
            provider.GetRequiredService<TimeProvider>(),
            provider.GetRequiredService<IOptions<RegisterOptions>>().Value,
            provider.GetRequiredService<SupervisorOptions>(),
            provider.GetRequiredService<ILogger<RegionScrubber>>()));

        // Inserted first, so that it starts before the silo or client in any order of registration. Those need regions that vote.
        services.Insert(0, ServiceDescriptor.Singleton<IHostedService>(provider => new QuorumRegionsWatch(
            options,
            provider.GetRequiredService<RegionSupervisor>(),
            provider.GetRequiredService<RegionScrubber>(),
            provider.GetRequiredService<TimeProvider>(),
            provider.GetRequiredService<ILogger<QuorumRegionsWatch>>())
        {
            Probed = provider.GetRequiredService<QuorumRegions>().Probed,
        }));
        services.AddHostedService<QuorumEncryption>();
        return services;
    }
}
