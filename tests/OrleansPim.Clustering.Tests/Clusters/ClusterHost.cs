using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;
using OrleansPim.Clustering.Hosting;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Seals;
using OrleansPim.TestKit.Programs;
using OrleansPim.TestKit.Regions;

namespace OrleansPim.Tests.Clustering.Clusters;

/// <summary>Begins a host of some application, with regions as docs/build/orleans-providers.md shows.</summary>
internal static class ClusterHost
{
    /// <summary>A host on the regions of a simulated cluster, which it watches itself.</summary>
    public static HostApplicationBuilder NewBuilder(SimulatedCluster cluster, bool mayForm, RecordKey? key = null)
    {
        var builder = Host.CreateApplicationBuilder();
        builder.Logging.ClearProviders();
        builder.Services.Configure<RegisterOptions>(options => options.ReplicaTimeout = PatientTimeouts.Replica);
        builder.Services.AddQuorumRegions(regions =>
        {
            regions.MayForm = mayForm;
            if (key is not null)
                regions.RecordKeys.Add(key);
            for (var index = 0; index < cluster.Faults.Count; index++)
            {
                var store = cluster.Faults[index];
                regions.Add($"r{index}", _ => store);
            }
        });
        return builder;
    }

    /// <summary>Starts a silo of the application "shop", which is a cluster by itself.</summary>
    public static async Task<IHost> StartAsync(SimulatedCluster cluster, bool mayForm, Func<ISiloBuilder, ISiloBuilder> configure, RecordKey? key = null)
    {
        var builder = NewBuilder(cluster, mayForm, key);
        builder.UseOrleans(silo => configure(silo.UseLocalhostClustering(FreePort.Take(), FreePort.Take())
            .Configure<ClusterOptions>(options => options.ServiceId = "shop")));
        var host = builder.Build();
        await host.StartAsync(TestContext.Current.CancellationToken);
        return host;
    }
}
