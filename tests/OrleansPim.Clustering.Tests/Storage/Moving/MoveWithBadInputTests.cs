using Azure.Storage.Blobs;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Configuration;
using Orleans.Storage;
using OrleansPim.Clustering.Hosting;
using OrleansPim.Clustering.Storage;
using OrleansPim.Moving;
using OrleansPim.TestKit.Azurite;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Clustering.Clusters;

namespace OrleansPim.Tests.Clustering.Storage.Moving;

/// <summary>Goal: whatever is wrong while an application moves has a message that names the cause, and nothing is lost. Method: Orleans' storage in blobs on Azurite, and a real silo for each step.</summary>
[Trait("Category", "Slow")]
public sealed class MoveWithBadInputTests : IAsyncLifetime
{
    private const string Storage = "counters";
    private const string Before = "counters-before";

    private readonly SimulatedCluster _cluster = new(3, seed: 62, isFormed: false);
    private AzuriteProcess? _account;
    private bool _deletesCleared;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private BlobServiceClient Account => new(_account!.ConnectionString);

    public async ValueTask InitializeAsync()
    {
        Assert.SkipWhen(AzuriteProgram.Path is null, AzuriteProgram.Missing);
        _account = await AzuriteProcess.StartNewAsync(Stop);
    }

    public async ValueTask DisposeAsync()
    {
        if (_account is not null)
            await _account.DisposeAsync();
    }

    /// <summary>Goal: the old state stays for whoever can read it. Method: one that is cut off, and one whose value is of another type now.</summary>
    [Theory, InlineData("{\"Value\":"), InlineData("{\"Value\":\"many\"}")]
    public async Task An_old_state_that_cannot_be_read_is_named_and_moves_once_it_can_be(string body)
    {
        using (var before = await StartAsync(mayForm: true, silo => Former(silo, Storage)))
        {
            Assert.Equal(1, await Counter(before, "ann").AddAsync());
            Assert.Equal(1, await Counter(before, "bob").AddAsync());
            await before.StopAsync(Stop);
        }

        var blob = await FindAsync("ann");
        var whole = (await blob.DownloadContentAsync(Stop)).Value.Content;
        await blob.UploadAsync(new BinaryData(body), overwrite: true, Stop);

        using var host = await StartAsync(mayForm: false, Both);
        var refusal = await Assert.ThrowsAnyAsync<Exception>(() => Counter(host, "ann").GetAsync());
        Assert.Contains("State count of counter cannot be read from the former provider", refusal.ToString(), StringComparison.Ordinal);
        Assert.Equal(2, await Counter(host, "bob").AddAsync());
        var move = await MoveAsync(host);
        Assert.Equal((false, 1), (move.IsFinished, move.Failed));
        Assert.StartsWith(blob.Name, Assert.Single(move.Problems), StringComparison.Ordinal);
        Assert.Equal(body, (await blob.DownloadContentAsync(Stop)).Value.Content.ToString());

        await blob.UploadAsync(whole, overwrite: true, Stop);
        Assert.Equal(2, await Counter(host, "ann").AddAsync());
        Assert.True((await MoveAsync(host)).IsFinished);
        await host.StopAsync(Stop);
    }

    /// <summary>
    /// Goal: no state is taken for missing after half of a move. Method: some states come with a write, a move of the others breaks off in their middle, and then
    /// a silo starts that does not know of the former storage.
    /// </summary>
    [Fact]
    public async Task After_half_of_a_move_the_other_half_is_still_there_and_whoever_cannot_see_it_is_told()
    {
        string[] grains = [.. Enumerable.Range(0, 8).Select(grain => $"{grain}")];
        using (var before = await StartAsync(mayForm: true, silo => Former(silo, Storage)))
        {
            foreach (var grain in grains)
                Assert.Equal(1, await Counter(before, grain).AddAsync());
            await before.StopAsync(Stop);
        }

        var (written, others) = (grains[..4], grains[4..]);
        using (var half = await StartAsync(mayForm: false, silo => Both(silo.ConfigureServices(services => services.AddSingleton<IFormerStates>(new Listing(state => BreakAfter(others, state)))))))
        {
            foreach (var grain in written)
                Assert.Equal(2, await Counter(half, grain).AddAsync());
            await Assert.ThrowsAsync<IOException>(() => MoveAsync(half));
            await half.StopAsync(Stop);
        }

        using (var early = await StartAsync(mayForm: false, silo => silo.AddQuorumGrainStorage(Storage)))
        {
            foreach (var grain in written)
                Assert.Equal(2, await Counter(early, grain).GetAsync());
            foreach (var grain in others)
            {
                var count = 0;
                var refusal = await Record.ExceptionAsync(async () => count = await Counter(early, grain).GetAsync());
                Assert.True(count == 1 || refusal!.ToString().Contains("still being migrated", StringComparison.Ordinal), $"{count}, {refusal}");
            }

            Assert.Contains("still being migrated", $"{await Record.ExceptionAsync(() => Counter(early, "never").GetAsync())}", StringComparison.Ordinal);
            await early.StopAsync(Stop);
        }

        using (var both = await StartAsync(mayForm: false, Both))
        {
            Assert.True((await MoveAsync(both)).IsFinished);
            await both.StopAsync(Stop);
        }

        using var after = await StartAsync(mayForm: false, silo => silo.AddQuorumGrainStorage(Storage));
        foreach (var grain in grains)
            Assert.Equal(written.Contains(grain) ? 3 : 2, await Counter(after, grain).AddAsync());
        await after.StopAsync(Stop);
    }

    /// <summary>Goal: a grain that took its tag along from a silo of the release before writes on, and an outdated one is refused. Method: states read by the former storage itself.</summary>
    [Fact]
    public async Task A_tag_of_the_former_storage_counts_where_that_is_known_and_is_named_elsewhere()
    {
        var grain = GrainId.Create("counter", "ann");
        var stale = new GrainState<Count>();
        using (var both = await StartAsync(mayForm: true, Both))
        {
            var (former, storage) = (both.Services.GetRequiredKeyedService<IGrainStorage>(Before), both.Services.GetRequiredKeyedService<IGrainStorage>(Storage));
            await former.WriteStateAsync("count", grain, new GrainState<Count>(new Count { Value = 1 }), Stop);
            var state = new GrainState<Count>();
            await former.ReadStateAsync("count", grain, state, Stop);
            await former.ReadStateAsync("count", grain, stale, Stop);

            state.State!.Value = 2;
            await storage.WriteStateAsync("count", grain, state, Stop);
            await Assert.ThrowsAsync<InconsistentStateException>(() => storage.WriteStateAsync("count", grain, stale, Stop));
            Assert.Equal(2, await Counter(both, "ann").GetAsync());
            await both.StopAsync(Stop);
        }

        using var after = await StartAsync(mayForm: false, silo => silo.AddQuorumGrainStorage(Storage));
        var refusal = await Assert.ThrowsAsync<InconsistentStateException>(
            () => after.Services.GetRequiredKeyedService<IGrainStorage>(Storage).WriteStateAsync("count", grain, stale, Stop));
        Assert.Contains("another provider", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(2, await Counter(after, "ann").GetAsync());
        await after.StopAsync(Stop);
    }

    /// <summary>Goal: no grain is refused for ever because of a state that is nowhere. Method: one that began in the former storage, and was cleared before the others were moved.</summary>
    [Theory, InlineData(false), InlineData(true)]
    public async Task A_state_that_was_cleared_before_the_move_is_a_new_one_after_it(bool isDeleted)
    {
        _deletesCleared = isDeleted;
        using (var before = await StartAsync(mayForm: true, silo => Both(silo, GrainStateHome.Former)))
        {
            Assert.Equal(1, await Counter(before, "ann").AddAsync());
            await Counter(before, "ann").ClearAsync();
            await before.StopAsync(Stop);
        }

        using (var both = await StartAsync(mayForm: false, Both))
        {
            Assert.True((await MoveAsync(both)).IsFinished);
            await both.StopAsync(Stop);
        }

        using var after = await StartAsync(mayForm: false, silo => silo.AddQuorumGrainStorage(Storage));
        Assert.Equal(1, await Counter(after, "ann").AddAsync());
        await after.StopAsync(Stop);
    }

    /// <summary>Goal: what nobody can list never counts as moved. Method: containers that the application chooses itself.</summary>
    [Fact]
    public async Task Blobs_in_containers_that_a_factory_chooses_are_refused_before_anything_moves()
    {
        using var host = await StartAsync(mayForm: true, silo => Both(silo).ConfigureServices(services => services.Configure<AzureBlobStorageOptions>(
            Before, options => options.BuildContainerFactory = (_, _) => new OwnContainers())));
        await host.Services.GetRequiredKeyedService<IGrainStorage>(Before).WriteStateAsync("count", GrainId.Create("counter", "ann"), new GrainState<Count>(new Count { Value = 1 }), Stop);

        var refusal = await Assert.ThrowsAsync<OrleansConfigurationException>(() => MoveAsync(host));

        Assert.Contains(nameof(OwnContainers), refusal.Message, StringComparison.Ordinal);
        Assert.Equal(2, await Counter(host, "ann").AddAsync());
        await host.StopAsync(Stop);
    }

    /// <summary>Goal: a move ends although somebody undoes it. Method: a silo that was forgotten at the first step, and whose grain writes between any two rounds.</summary>
    [Fact]
    public async Task A_move_that_another_silo_undoes_ends_and_says_so()
    {
        using var forgotten = await StartAsync(mayForm: true, silo => Both(silo, GrainStateHome.Former));
        using var host = await StartAsync(mayForm: false, silo => Both(silo.ConfigureServices(
            services => services.AddSingleton<IFormerStates>(new Listing(state => WriteFirst(forgotten, state))))));

        var move = await MoveAsync(host);

        Assert.Equal((false, GrainStateMover.MaximumRounds), (move.IsFinished, move.Moved));
        Assert.Contains("the silo that runs with a different Home", Assert.Single(move.Problems), StringComparison.Ordinal);
        Assert.Equal(GrainStateMover.MaximumRounds, await Counter(host, "ann").GetAsync());
        await host.StopAsync(Stop);
        await forgotten.StopAsync(Stop);
    }

    private static async IAsyncEnumerable<FormerState> WriteFirst(IHost host, PersistedState state)
    {
        await Counter(host, "ann").AddAsync();
        yield return NewState(state, "ann");
    }

    private static async IAsyncEnumerable<FormerState> BreakAfter(string[] grains, PersistedState state)
    {
        foreach (var grain in grains)
            yield return NewState(state, grain);
        await Task.Yield();
        throw new IOException("The connection broke.");
    }

    private static FormerState NewState(PersistedState state, string grain) => new(grain, state, GrainId.Create(state.GrainType, grain));

    private static ICounterGrain Counter(IHost host, string grain) => host.Services.GetRequiredService<IGrainFactory>().GetGrain<ICounterGrain>(grain);

    private static Task<GrainStateMove> MoveAsync(IHost host) => host.Services.GetRequiredService<GrainStateMover>().RunAsync(Storage, Stop);

    private Task<IHost> StartAsync(bool mayForm, Func<ISiloBuilder, ISiloBuilder> configure) => ClusterHost.StartAsync(_cluster, mayForm, configure);

    private ISiloBuilder Former(ISiloBuilder silo, string name) => silo.AddAzureBlobGrainStorage(
        name, options => (options.BlobServiceClient, options.DeleteStateOnClear) = (Account, _deletesCleared));

    private ISiloBuilder Both(ISiloBuilder silo) => Both(silo, GrainStateHome.Quorum);

    private ISiloBuilder Both(ISiloBuilder silo, GrainStateHome home) =>
        Former(silo, Before).AddAzureFormerStates().AddQuorumGrainStorage(Storage, options => (options.MoveFrom, options.Home) = (Before, home));

    private async Task<BlobClient> FindAsync(string grain)
    {
        await foreach (var container in Account.GetBlobContainersAsync(cancellationToken: Stop))
        {
            var blobs = Account.GetBlobContainerClient(container.Name);
            await foreach (var blob in blobs.GetBlobsAsync(cancellationToken: Stop))
            {
                if (blob.Name.Contains(grain, StringComparison.Ordinal))
                    return blobs.GetBlobClient(blob.Name);
            }
        }

        throw new InvalidOperationException($"No blob has the state of {grain}.");
    }

    private sealed class OwnContainers : IBlobContainerFactory
    {
        private BlobContainerClient? _container;

        public BlobContainerClient GetBlobContainerClient(GrainId grainId) => _container!;

        public Task InitializeAsync(BlobServiceClient client)
        {
            _container = client.GetBlobContainerClient("own");
            return _container.CreateIfNotExistsAsync(cancellationToken: Stop);
        }
    }

    /// <summary>Lists in the place of Azure what a test wants.</summary>
    private sealed class Listing(Func<PersistedState, IAsyncEnumerable<FormerState>> list) : IFormerStates
    {
        public IAsyncEnumerable<FormerState> TryList(string storage, IReadOnlyList<PersistedState> known, CancellationToken cancellationToken) =>
            list(known.Single(state => state.Storage == Storage));
    }
}
