using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Providers;
using Orleans.Storage;
using OrleansPim.Clustering.Hosting;
using OrleansPim.Clustering.Storage;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Clustering.Clusters;

namespace OrleansPim.Tests.Clustering.Storage;

/// <summary>
/// Goal: an Orleans application uses the storage as docs/build/orleans-providers.md shows.
/// Method: a real silo, on regions that it forms itself.
/// </summary>
public sealed class StorageInClusterTests
{
    [Fact]
    public async Task A_grain_finds_its_state_again_in_another_activation_and_in_another_process()
    {
        var cluster = new SimulatedCluster(3, seed: 45, isFormed: false);
        using (var host = await StartAsync(cluster, mayForm: true))
        {
            var grain = host.Services.GetRequiredService<IGrainFactory>().GetGrain<ICounterGrain>("ann");
            Assert.False(await grain.ExistsAsync());
            Assert.Equal(1, await grain.AddAsync());
            Assert.Equal(2, await grain.AddAsync());
            await grain.LeaveAsync();
            Assert.Equal(3, await grain.AddAsync());
            await host.StopAsync(TestContext.Current.CancellationToken);
        }

        cluster.Lose(1);
        using (var host = await StartAsync(cluster, mayForm: false))
        {
            var grain = host.Services.GetRequiredService<IGrainFactory>().GetGrain<ICounterGrain>("ann");
            Assert.Equal(3, await grain.GetAsync());
            await grain.ClearAsync();
            Assert.False(await grain.ExistsAsync());
            Assert.Equal(1, await grain.AddAsync());
            await host.StopAsync(TestContext.Current.CancellationToken);
        }
    }

    /// <summary>Goal: the storage is added as Orleans' own are. Method: one that only the configuration names, and one for states that ask for none by name.</summary>
    [Fact]
    public async Task A_storage_is_named_by_the_configuration_or_serves_who_asks_for_none()
    {
        var builder = ClusterHost.NewBuilder(new SimulatedCluster(3, seed: 46, isFormed: false), mayForm: true);
        builder.Configuration["Orleans:GrainStorage:counters:ProviderType"] = "Quorum";
        builder.UseOrleans(silo => silo.UseLocalhostClustering(FreePort.Take(), FreePort.Take()).AddQuorumGrainStorageAsDefault());
        using var host = builder.Build();
        await host.StartAsync(TestContext.Current.CancellationToken);

        Assert.Equal(1, await host.Services.GetRequiredService<IGrainFactory>().GetGrain<ICounterGrain>("ann").AddAsync());
        Assert.IsType<QuorumGrainStorage>(host.Services.GetRequiredKeyedService<IGrainStorage>(ProviderConstants.DEFAULT_STORAGE_PROVIDER_NAME));
        Assert.IsType<QuorumGrainStorage>(host.Services.GetRequiredKeyedService<IGrainStorage>("counters"));
        await host.StopAsync(TestContext.Current.CancellationToken);
    }

    [Fact]
    public async Task A_reminder_that_a_grain_has_set_is_there_in_the_next_process()
    {
        var cluster = new SimulatedCluster(3, seed: 47, isFormed: false);
        foreach (var isFirst in new[] { true, false })
        {
            using var host = await ClusterHost.StartAsync(cluster, mayForm: isFirst, silo => silo.AddQuorumGrainStorage("counters").UseQuorumReminderService());
            var grain = host.Services.GetRequiredService<IGrainFactory>().GetGrain<ICounterGrain>("ann");
            if (isFirst)
                await grain.RemindAsync("tea");
            Assert.Equal(["tea"], await grain.RemindersAsync());
            await host.StopAsync(TestContext.Current.CancellationToken);
        }
    }

    private static async Task<IHost> StartAsync(SimulatedCluster cluster, bool mayForm)
    {
        var builder = ClusterHost.NewBuilder(cluster, mayForm);
        builder.UseOrleans(silo => silo.UseLocalhostClustering(FreePort.Take(), FreePort.Take()).AddQuorumGrainStorage("counters"));
        var host = builder.Build();
        await host.StartAsync(TestContext.Current.CancellationToken);
        return host;
    }
}
