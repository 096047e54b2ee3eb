using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Storage;
using OrleansPim.Clustering.Hosting;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Seals;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Clustering.Clusters;

namespace OrleansPim.Tests.Clustering.Storage;

/// <summary>Goal: one option encrypts another application's states. Method: a real silo, and a search in the stored bytes.</summary>
public sealed class EncryptedStorageTests
{
    private const string Secret = "a secret order";
    private static readonly RecordKey Key = new("the integrity key of the application shop");
    private static readonly GrainId Ann = GrainId.Create("cart", "ann");

    private readonly SimulatedCluster _cluster = new(3, seed: 56, isFormed: false);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private bool IsReadable =>
        _cluster.Stores.SelectMany(store => store.TakeSnapshot()!.Values).Any(blob => blob.Content.Span.IndexOf("a secret order"u8) >= 0);

    [Fact]
    public async Task New_regions_are_encrypted_from_the_first_state()
    {
        using var host = await StartAsync(encrypts: true, Key);

        await StorageOf(host).WriteStateAsync("cart", Ann, new GrainState<string>(Secret), Stop);

        Assert.False(IsReadable);
        Assert.Equal(Secret, await ReadAsync(host));
        await host.StopAsync(Stop);
    }

    [Fact, Trait("Category", "Slow")]
    public async Task Existing_unsealed_states_are_converted_while_they_are_served()
    {
        using (var before = await StartAsync(encrypts: false, key: null))
        {
            await StorageOf(before).WriteStateAsync("cart", Ann, new GrainState<string>(Secret), Stop);
            await before.StopAsync(Stop);
        }

        Assert.True(IsReadable);
        using var host = await StartAsync(encrypts: true, Key);

        await Eventually.HoldsAsync("the conversion is finished", async () =>
        {
            Assert.Equal(Secret, await ReadAsync(host));
            return host.Services.GetRequiredService<RegionSet>().Seals.DataKeys.Ring is { IsConverted: true };
        });
        Assert.False(IsReadable);
        await host.StopAsync(Stop);
    }

    [Fact]
    public async Task Silo_without_an_integrity_key_does_not_start()
    {
        var refusal = await Assert.ThrowsAsync<OrleansConfigurationException>(() => StartAsync(encrypts: true, key: null));

        Assert.Contains("RecordKeys", refusal.Message, StringComparison.Ordinal);
    }

    private static IGrainStorage StorageOf(IHost host) => host.Services.GetRequiredKeyedService<IGrainStorage>("orders");

    private static async Task<string?> ReadAsync(IHost host)
    {
        var state = new GrainState<string>();
        await StorageOf(host).ReadStateAsync("cart", Ann, state, Stop);
        return state.State;
    }

    private Task<IHost> StartAsync(bool encrypts, RecordKey? key) =>
        ClusterHost.StartAsync(_cluster, mayForm: true, silo => silo.AddQuorumGrainStorage("orders", options => options.Encrypt = encrypts), key);
}
