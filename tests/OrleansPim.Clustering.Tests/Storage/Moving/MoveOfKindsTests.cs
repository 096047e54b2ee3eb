using Azure.Data.Tables;
using Azure.Storage.Blobs;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Providers;
using Orleans.Storage;
using OrleansPim.Clustering.Hosting;
using OrleansPim.Clustering.Storage;
using OrleansPim.Moving;
using OrleansPim.TestKit.Azurite;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Clustering.Clusters;
using OrleansPim.Tests.Clustering.Storage.Moving.Kinds;

namespace OrleansPim.Tests.Clustering.Storage.Moving;

/// <summary>
/// Goal: whatever keeps its state in a grain storage moves, and nothing counts as moved that was not understood. Method: Orleans' packages for streams, transactions and
/// event sourcing on Azurite, and a real silo for each step.
/// </summary>
[Trait("Category", "Slow")]
public sealed class MoveOfKindsTests : IAsyncDisposable
{
    private const string Storage = ProviderConstants.DEFAULT_PUBSUB_PROVIDER_NAME;
    private const string Before = "before";

    private static readonly string[] Kinds = ["tally-stream", "tally-transactions", "tally-events", "tally-log"];

    private readonly SimulatedCluster _cluster = new(3, seed: 63, isFormed: false);
    private AzuriteProcess? _account;
    private bool _isFormed;
    private bool _isTable;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public async ValueTask DisposeAsync()
    {
        if (_account is not null)
            await _account.DisposeAsync();
    }

    [Theory, InlineData("blobs"), InlineData("table")]
    public async Task Subscriptions_transactions_and_events_go_there_and_back(string place)
    {
        await StartAccountAsync(place);

        await RunAsync(silo => Former(silo, Storage), host => AddAsync(host, 1));
        await RunAsync(silo => Both(silo, GrainStateHome.Quorum), MoveAsync);
        await RunAsync(silo => silo.AddQuorumGrainStorage(Storage), host => AddAsync(host, 2));
        await RunAsync(silo => Both(silo, GrainStateHome.Former), MoveAsync);
        await RunAsync(silo => Former(silo, Storage), host => AddAsync(host, 3));
    }

    /// <summary>Goal: nobody leaves a storage in which something is left that only its writer understands. Method: a state that no grain class tells of.</summary>
    [Fact]
    public async Task A_state_that_nobody_understands_keeps_a_move_from_being_finished_until_it_is_declared_or_named()
    {
        await StartAccountAsync("blobs");
        var ann = GrainId.Create("own", "ann");
        await RunAsync(silo => Former(silo, Storage), host => StorageOf(host).WriteStateAsync("mine", ann, new GrainState<Tally>(new Tally { Value = 7 }), Stop));

        await RunAsync(silo => Both(silo, GrainStateHome.Quorum), async host =>
        {
            var mover = host.Services.GetRequiredService<GrainStateMover>();
            var move = await mover.RunAsync(Storage, acceptUnclear: true, Stop);
            Assert.Equal((false, 1), (move.IsFinished, move.Unclear));
            Assert.StartsWith("mine-own/ann.json: ", Assert.Single(move.Problems), StringComparison.Ordinal);
            Assert.False((await mover.RunAsync(Storage, acceptUnclear: true, unneeded: ["mine-other/"], Stop)).IsFinished);
        });
        await RunAsync(silo => Both(silo, GrainStateHome.Quorum).AddPersistedState<Tally>(Storage, "own", "mine"), MoveAsync);
        await RunAsync(silo => silo.AddQuorumGrainStorage(Storage), async host =>
        {
            var state = new GrainState<Tally>();
            await StorageOf(host).ReadStateAsync("mine", ann, state, Stop);
            Assert.Equal(7, state.State!.Value);
        });
    }

    private static IGrainStorage StorageOf(IHost host) => host.Services.GetRequiredKeyedService<IGrainStorage>(Storage);

    private static async Task AddAsync(IHost host, int expected)
    {
        foreach (var kind in Kinds)
            Assert.Equal((kind, expected), (kind, await host.Services.GetRequiredService<IGrainFactory>().GetGrain<ITallyGrain>(GrainId.Create(kind, "ann")).AddAsync()));
    }

    private static async Task MoveAsync(IHost host)
    {
        var move = await host.Services.GetRequiredService<GrainStateMover>().RunAsync(Storage, Stop);

        Assert.True(move.IsFinished, $"{move} {string.Join(' ', move.Problems)}");
    }

    private async Task StartAccountAsync(string place)
    {
        Assert.SkipWhen(AzuriteProgram.Path is null, AzuriteProgram.Missing);
        _account = place == "blobs" ? await AzuriteProcess.StartNewAsync(Stop) : await AzuriteProcess.StartNewForTablesAsync(FreePort.Take(), Stop);
        _isTable = place == "table";
    }

    private async Task RunAsync(Func<ISiloBuilder, ISiloBuilder> configure, Func<IHost, Task> work)
    {
        using var host = await ClusterHost.StartAsync(_cluster, mayForm: !_isFormed, silo => configure(silo)
            .UseTransactions().AddMemoryStreams("letters").AddLogStorageBasedLogConsistencyProvider("log"));
        _isFormed = true;
        await work(host);
        await host.StopAsync(Stop);
    }

    private ISiloBuilder Both(ISiloBuilder silo, GrainStateHome home) =>
        Former(silo, Before).AddAzureFormerStates().AddQuorumGrainStorage(Storage, options => (options.MoveFrom, options.Home) = (Before, home));

    private ISiloBuilder Former(ISiloBuilder silo, string name) => _isTable
        ? silo.AddAzureTableGrainStorage(name, options => options.TableServiceClient = new TableServiceClient(_account!.ConnectionString))
        : silo.AddAzureBlobGrainStorage(name, options => options.BlobServiceClient = new BlobServiceClient(_account!.ConnectionString));
}
