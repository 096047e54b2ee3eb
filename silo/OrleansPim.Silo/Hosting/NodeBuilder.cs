using Microsoft.Extensions.Configuration.Memory;
using Microsoft.Extensions.Logging.Console;
using Microsoft.Extensions.Options;
using OrleansPim.Client;
using OrleansPim.Grains.Hosting;
using OrleansPim.Outbound.Push;
using OrleansPim.Silo.AdminApi.Debugging;
using OrleansPim.Silo.Faults;
using OrleansPim.Silo.Hosting.Demo;
using OrleansPim.Silo.Hosting.Doctor;
using OrleansPim.Silo.Monitoring.Capacity;
using OrleansPim.Silo.Monitoring.Logs;
using OrleansPim.Silo.Monitoring.Metrics;
using OrleansPim.Silo.Monitoring.Traces;
using OrleansPim.Silo.Regions;
using OrleansPim.Silo.Regions.Start;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.Settings.Certificates;
using OrleansPim.Silo.Subscribers;
using OrleansPim.Silo.Subscribers.Scheduling;
using OrleansPim.Silo.Subscribers.Webhooks;
using OrleansPim.Silo.Vault;

namespace OrleansPim.Silo.Hosting;

/// <summary>Puts the parts of the node together, in the order in which they start.</summary>
internal static class NodeBuilder
{
    /// <summary>When the graceful stop of the services is cancelled. Most then end within the rest of <see cref="StopLimit.ShutdownTimeout"/>.</summary>
    public static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(22);

    /// <summary>Creates a builder with the configuration from the defaults, the file beside the program, the environment and the arguments.</summary>
    public static WebApplicationBuilder Create(string[] arguments)
    {
        // The settings file is beside the program, not in the working directory.
        var builder = WebApplication.CreateBuilder(new WebApplicationOptions { Args = arguments, ContentRootPath = AppContext.BaseDirectory });
        if (NodeSettings.NamesSilos(builder.Configuration))
            return builder;
        var defaults = NodeSettings.DefaultRegions.Select((name, index) => KeyValuePair.Create<string, string?>($"Pim:Regions:{index}:Name", name));
        ((IConfigurationBuilder)builder.Configuration).Sources.Insert(0, new MemoryConfigurationSource { InitialData = defaults });
        return builder;
    }

    /// <summary>
    /// Adds the services of the role. Hosted services start in this order and stop in reverse. The gateway's listener starts last.
    /// </summary>
    public static void AddNode(this WebApplicationBuilder builder, NodeSettings settings)
    {
        var role = settings.Node.Role;
        TimeZoneFile.Load(settings.Node);
        if (builder.NeedsFolder(settings))
            DataFolder.Create(settings.Node.DataPath);
        var services = builder.Services;
        services.AddNodeOptions(builder.Configuration);
        services.Configure<HostOptions>(host => host.ShutdownTimeout = DrainTimeout);
        services.AddClock();
        builder.Logging.AddConsoleFormatter<TracedLogFormatter, ConsoleFormatterOptions>();
        services.AddNodeLogs().AddSingleton<IAdminListener>(node => node.GetRequiredService<AdministrationServer>()).AddDebugging();
        services.AddSingleton<NodeStop>();
        ServiceWatch.AddTo(services);
        services.AddNodeMetrics();
        services.AddNodeTraces(settings.Traces);
        services.AddCertificates(settings);
        builder.AddListener(settings);
        services.AddSingleton(settings);
        services.Configure<PimGrainsOptions>(grains => grains.WriterRelease = settings.Version);
        services.AddOptions<PimClientOptions>().PostConfigure<IOptions<ReplicationOptions>>(LetRegionsBeWaitedFor);
        if (!settings.KnowsRegions)
        {
            builder.AddGatewayAlone(settings);
            return;
        }

        if (!role.RunsOnce())
            services.AddAdministration(settings);
        services.AddRegions(settings);
        services.AddSingleton<RegionStart>().AddSingleton<StartKeys>();
        services.AddSingleton<RegionInit>();
        services.AddSingleton<TotalLossInit>();
        builder.AddDoctor(settings);
        if (role.HoldsLedgers())
            services.AddFaults();

        // The vault stops after the silo and before the regions, so that it backs up the last changes.
        services.AddVault(settings);
        services.AddWitness(settings.Node);
        services.AddPauseSurvey(role);
        if (role is NodeRole.All or NodeRole.Silo)
            builder.AddSiloWithWebhooks(settings);
        else if (role is NodeRole.Gateway)
            builder.AddOrleansClient(settings);
        else if (role is NodeRole.Restore or NodeRole.Vault)
            services.AddVaultRestores(settings);
        if (role.ServesPhones())
            services.AddGateway(settings);
        else
            services.AddOrleansPimClient();
        if (role is NodeRole.Silo)
            services.AddPimPush();
        if (role is NodeRole.All or NodeRole.Silo)
            services.AddScheduling();
        services.AddSingleton<DemoSubscriber>();
        services.AddProcessWatches(settings);
        services.AddCapacity(settings);
        services.AddGarbageJobs(settings);
        services.AddVaultContact(settings);
    }

    private static void AddSiloWithWebhooks(this WebApplicationBuilder builder, NodeSettings settings)
    {
        builder.Services.AddWebhooks(settings);
        builder.AddSilo(settings);
        builder.Services.AddWebhookCatchUp(settings);
    }

    // A process of a cluster whose settings contain all its secrets stores no files, and may run on a read-only disk.
    // But a vault in a folder must be remembered, because its disk may be unmounted at the next start.
    private static bool NeedsFolder(this WebApplicationBuilder builder, NodeSettings settings) =>
        settings.Node.Role is NodeRole.All or NodeRole.Init or NodeRole.Restore
        || (settings.Node.Role == NodeRole.Vault && settings.Vault.IsFolder)
        || (!settings.Node.Role.RunsOnce() && settings.KnowsRegions && string.IsNullOrEmpty(settings.Administration.Token))
        || (settings.Node.Role == NodeRole.Gateway && string.IsNullOrEmpty(builder.Configuration[$"{GatewayEndpointOptions.Section}:SyncTokenKey"]));

    // A grain needs a replica timeout to report that its regions do not respond. The client must not repeat the call before then.
    private static void LetRegionsBeWaitedFor(PimClientOptions client, IOptions<ReplicationOptions> replication)
    {
        var needed = 1.5 * replication.Value.ReplicaTimeout;
        if (client.AnswerPatience < needed)
            client.AnswerPatience = needed < PimClientOptions.LongestPatience ? needed : PimClientOptions.LongestPatience;
    }
}
