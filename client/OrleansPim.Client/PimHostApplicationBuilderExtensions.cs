using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Messaging;

namespace OrleansPim.Client;

/// <summary>Connects an application to OrleansPim.</summary>
public static class PimHostApplicationBuilderExtensions
{
    private const string Name = "OrleansPim";

    /// <summary>
    /// Registers <see cref="IPimClient"/>, its Orleans client, and a health check named <c>OrleansPim</c>. The host starts without waiting for a silo. Until
    /// one responds, the health check fails and calls throw <see cref="UnavailableException"/>.
    /// </summary>
    /// <remarks>
    /// The configuration section <c>OrleansPim</c> supplies <see cref="PimClientOptions"/>, <c>Silos</c> (addresses of the form <c>host:port</c>, by default
    /// <c>127.0.0.1:30000</c>) and, for a cluster, <c>ClusterId</c>. A host that already has an Orleans client or silo calls
    /// <see cref="PimClientServiceCollectionExtensions.AddOrleansPimClient"/> instead.
    /// </remarks>
    public static IHostApplicationBuilder AddOrleansPim(this IHostApplicationBuilder builder) => builder.AddOrleansPim(static _ => { });

    /// <inheritdoc cref="AddOrleansPim(IHostApplicationBuilder)"/>
    /// <param name="builder">The host's builder.</param>
    /// <param name="configureOrleans">
    /// Adjusts the Orleans client, for example to use TLS or to discover silos through the regions. Hosted services that it adds start in the background too.
    /// </param>
    public static IHostApplicationBuilder AddOrleansPim(this IHostApplicationBuilder builder, Action<IClientBuilder> configureOrleans)
    {
        var (services, section) = (builder.Services, builder.Configuration.GetSection(Name));
        if (services.Any(service => service.ServiceType == typeof(IGrainFactory)))
            throw new InvalidOperationException("This host already has an Orleans client or silo. Call AddOrleansPim only once, or use AddOrleansPimClient.");
        var existing = services.ToHashSet();
        builder.UseOrleansClient(client =>
        {
            UseConfiguredSilos(client, section);
            configureOrleans(client);
        });
        foreach (var hosted in services.Where(service => service.ServiceType == typeof(IHostedService) && !existing.Contains(service)).ToList())
        {
            services.Remove(hosted);
            services.AddKeyedSingleton<IHostedService>(SiloConnection.ServiceKey, (provider, _) => hosted.Create<IHostedService>(provider));
        }

        services.AddSingleton<SiloConnection>().AddHostedService(provider => provider.GetRequiredService<SiloConnection>());
        services.AddSingleton(provider => new CallPolicy(
            provider.GetRequiredService<IOptions<PimClientOptions>>(), provider.GetRequiredService<SiloLosses>(), provider.GetRequiredService<TimeProvider>())
        {
            Connection = provider.GetRequiredService<SiloConnection>(),
        });
        services.AddOrleansPimClient(section.Bind).AddHealthChecks().AddCheck<PimHealthCheck>(Name);
        return builder;
    }

    private static void UseConfiguredSilos(IClientBuilder client, IConfigurationSection section)
    {
        // A single node has the cluster id that this call sets. The list of silos is replaced below.
        client.UseLocalhostClustering();
        client.Services.Configure<ClusterOptions>(cluster =>
        {
            if (section["ClusterId"] is { Length: > 0 } id)
                (cluster.ClusterId, cluster.ServiceId) = (id, Name);
        });
        client.Services.Configure<GatewayOptions>(gateways => gateways.GatewayListRefreshPeriod = ConfiguredSilos.RefreshPeriod);
        client.Services.AddSingleton<IGatewayListProvider>(_ => new ConfiguredSilos(section.GetSection("Silos")));
        client.Services.AddSingleton<IClientConnectionRetryFilter>(provider => provider.GetRequiredService<SiloConnection>());
    }
}
