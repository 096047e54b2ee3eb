using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Messaging;
using OrleansPim.Clustering.Documents;
using OrleansPim.Clustering.Membership;
using OrleansPim.Replication.Regions;

namespace OrleansPim.Clustering.Hosting;

/// <summary>Registers cluster membership and the clients' gateway list on the quorum register.</summary>
public static class PimMembershipExtensions
{
    /// <summary>
    /// Stores cluster membership in the regions. The service container must provide a <see cref="RegionSet"/> whose standings are kept up to date.
    /// </summary>
    /// <remarks>Orleans' own loops keep running if the system clock is set back. Grains and their timers keep their <see cref="TimeProvider"/>.</remarks>
    /// <param name="silo">The silo builder.</param>
    /// <param name="configure">Configures the options, which are validated at startup.</param>
    public static ISiloBuilder UsePimMembership(this ISiloBuilder silo, Action<PimMembershipOptions>? configure = null)
    {
        silo.Services.AddMembershipRegister(configure);
        silo.Services.AddOptions<ClusterMembershipOptions>()
            .Configure<IOptions<PimMembershipOptions>>((orleans, pim) => pim.Value.Apply(orleans));
        silo.Services.AddSingleton(provider => new JoinPatience(
            provider.GetRequiredService<TimeProvider>(),
            provider.GetRequiredService<ILogger<JoinPatience>>(),
            provider.GetService<IHostApplicationLifetime>()?.ApplicationStopping ?? CancellationToken.None));
        silo.Services.AddSingleton<WarmUpGrace>();
        silo.Services.AddSingleton<IMembershipTable>(provider => ActivatorUtilities.CreateInstance<QuorumMembershipTable>(
            provider, provider.GetRequiredService<ILocalSiloDetails>().SiloAddress));
        return silo.UseSteadyClocks();
    }

    /// <summary>
    /// Reads the list of gateway silos from the regions. The service container must provide a <see cref="RegionSet"/> whose standings are kept up to date.
    /// </summary>
    /// <param name="client">The client builder.</param>
    /// <param name="configure">Configures the options, which are validated at startup.</param>
    public static IClientBuilder UsePimGatewayList(this IClientBuilder client, Action<PimMembershipOptions>? configure = null)
    {
        client.Services.AddMembershipRegister(configure);
        client.Services.AddOptions<GatewayOptions>()
            .Configure<IOptions<PimMembershipOptions>>((orleans, pim) => orleans.GatewayListRefreshPeriod = pim.Value.GatewayListRefresh);
        client.Services.AddSingleton<IGatewayListProvider, QuorumGatewayList>();
        return client;
    }

    private static void AddMembershipRegister(this IServiceCollection services, Action<PimMembershipOptions>? configure)
    {
        var options = services.AddOptions<PimMembershipOptions>().ValidateOnStart();
        if (configure is not null)
            options.Configure(configure);
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IValidateOptions<PimMembershipOptions>, PimMembershipOptionsValidator>());
        services.AddDocuments();
        services.TryAddSingleton(provider => new MembershipRegister(
            provider.GetRequiredService<IOptions<ClusterOptions>>().Value.ClusterId, provider.GetRequiredService<DocumentPool>()));
    }
}
