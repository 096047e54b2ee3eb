using System.Collections.Concurrent;
using Azure.Data.Tables;
using Azure.Storage.Blobs;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Serialization;
using Orleans.Storage;
using OrleansPim.Clustering.Hosting;
using OrleansPim.Clustering.Storage;
using OrleansPim.Moving;
using OrleansPim.TestKit.Azurite;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Clustering.Clusters;

namespace OrleansPim.Tests.Clustering.Storage.Moving;

/// <summary>Goal: an application leaves Orleans' storages in Azure while its grains work, and can go back. Method: the real packages on Azurite, and a real silo for each step.</summary>
[Trait("Category", "Slow")]
public sealed class MoveFromAzureTests : IAsyncDisposable
{
    private const string Storage = "counters";
    private const string Before = "counters-before";
    private const int Grains = 24;

    private readonly SimulatedCluster _cluster = new(3, seed: 61, isFormed: false);
    private readonly ConcurrentDictionary<int, int> _counted = new();
    private AzuriteProcess? _account;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public async ValueTask DisposeAsync()
    {
        if (_account is not null)
            await _account.DisposeAsync();
    }

    [Theory, InlineData("blobs", false), InlineData("table", true)]
    public async Task Every_count_goes_there_and_back_while_grains_count(string kind, bool isBinary)
    {
        Assert.SkipWhen(AzuriteProgram.Path is null, AzuriteProgram.Missing);
        _account = kind == "blobs" ? await AzuriteProcess.StartNewAsync(Stop) : await AzuriteProcess.StartNewForTablesAsync(FreePort.Take(), Stop);

        await RunAsync(silo => Former(silo, Storage), _ => Task.CompletedTask);
        await RunAsync(silo => Both(silo, GrainStateHome.Quorum), MoveAsync);
        await RunAsync(silo => silo.AddQuorumGrainStorage(Storage, Serialize), _ => Task.CompletedTask);
        await RunAsync(silo => Both(silo, GrainStateHome.Former), MoveAsync);
        await RunAsync(silo => Former(silo, Storage), _ => Task.CompletedTask);

        ISiloBuilder Both(ISiloBuilder silo, GrainStateHome home) => Former(silo, Before).AddAzureFormerStates().AddQuorumGrainStorage(Storage, options =>
        {
            (options.MoveFrom, options.Home) = (Before, home);
            Serialize(options);
        });

        ISiloBuilder Former(ISiloBuilder silo, string name) => kind == "blobs"
            ? silo.AddAzureBlobGrainStorage(name, options =>
            {
                options.BlobServiceClient = new BlobServiceClient(_account.ConnectionString);
                Serialize(options);
            })
            : silo.AddAzureTableGrainStorage(name, options =>
            {
                options.TableServiceClient = new TableServiceClient(_account.ConnectionString);
                Serialize(options);
            });

        void Serialize(IStorageProviderSerializerOptions options)
        {
            if (isBinary)
                options.GrainStorageSerializer = new OrleansGrainStorageSerializer(Serializer);
        }
    }

    private static Serializer Serializer { get; } = new ServiceCollection().AddSerializer().BuildServiceProvider().GetRequiredService<Serializer>();

    private static async Task MoveAsync(IHost host)
    {
        var move = await host.Services.GetRequiredService<GrainStateMover>().RunAsync(Storage, Stop);

        Assert.True(move.IsFinished, $"{move} {string.Join(' ', move.Problems)}");
        Assert.InRange(move.Moved + move.Settled, Grains, 3 * Grains);
    }

    /// <summary>Counts in every grain, before, while and after something is done; each count is one more than the one that was acknowledged before it.</summary>
    private async Task RunAsync(Func<ISiloBuilder, ISiloBuilder> configure, Func<IHost, Task> work)
    {
        using var host = await ClusterHost.StartAsync(_cluster, mayForm: _counted.IsEmpty, configure);
        using var done = CancellationTokenSource.CreateLinkedTokenSource(Stop);

        // Half of the grains write again only after the move.
        var counting = Enumerable.Range(0, Grains / 2).Select(grain => CountAsync(host, grain, done.Token)).ToList();
        await work(host);
        await done.CancelAsync();
        await Task.WhenAll(counting);
        foreach (var grain in Enumerable.Range(0, Grains))
            await CountAsync(host, grain);
        await host.StopAsync(Stop);
    }

    private async Task CountAsync(IHost host, int grain, CancellationToken done)
    {
        while (!done.IsCancellationRequested)
        {
            await CountAsync(host, grain);

            // Regions in memory never wait. The counts would stay in the thread pool's local queues, and starve Azure's responses in the global one.
            await Task.Yield();
        }
    }

    private async Task CountAsync(IHost host, int grain)
    {
        var count = await host.Services.GetRequiredService<IGrainFactory>().GetGrain<ICounterGrain>($"{grain}").AddAsync();
        Assert.Equal(_counted.GetValueOrDefault(grain) + 1, count);
        _counted[grain] = count;
    }
}
