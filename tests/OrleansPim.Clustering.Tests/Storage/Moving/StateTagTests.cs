using Microsoft.Extensions.Logging.Abstractions;
using Orleans.Storage;
using OrleansPim.Clustering.Storage;
using OrleansPim.Clustering.Storage.Moving;
using OrleansPim.Replication.Errors;
using OrleansPim.TestKit.Regions;
using OrleansPim.TestKit.Simulation;

namespace OrleansPim.Tests.Clustering.Storage.Moving;

/// <summary>
/// Goal: a tag counts for the storage that gave it and for no other, whatever the former one's look like. Method: a grain that migrates live, which takes its state and
/// tag along to another silo; there may be silos that know of the former storage only, of both, and of the regions only.
/// </summary>
public sealed class StateTagTests
{
    private const string State = "state";

    private readonly MoveWorld _world = new(seed: 3);

    /// <summary>
    /// Goal: a migration costs no write, and no older state is ever written over a newer one. Method: all steps of a move there and back; before each write all states that
    /// were current before try the same.
    /// </summary>
    [Theory, InlineData("{0}"), InlineData("{0}:{0}"), InlineData("63902{0:00000}"), InlineData("0{0}"), InlineData("\"0x{0:X}\"")]
    public void A_grain_writes_on_wherever_it_migrates_and_whoever_is_outdated_is_refused(string tags) => _world.Run(async () =>
    {
        _world.Former.TagFormat = tags;
        var (before, first, both, after) = (_world.Former, _world.NewSilo(GrainStateHome.Former), _world.NewSilo(GrainStateHome.Quorum), _world.NewQuorum());
        IGrainStorage[] silos = [before, before, first, before, first, first, both, first, both, both, after, both, after, after, first, first, before, first, both, both, after];
        var outdated = new List<GrainState<List<int>>>();
        var state = new GrainState<List<int>>([]);
        for (var step = 0; step < silos.Length; step++)
        {
            foreach (var old in outdated)
                Assert.True(await Record.ExceptionAsync(() => silos[step].WriteStateAsync(State, MoveWorld.Grain, Migrate(old))) is InconsistentStateException or CorruptReplicasException, $"{step}: {old.ETag}");
            outdated.Add(Migrate(state));
            state.State!.Add(step);
            await silos[step].WriteStateAsync(State, MoveWorld.Grain, state);
            Assert.Equal(Enumerable.Range(0, step + 1), (await MoveWorld.ReadAsync(silos[step])).State);
        }
    });

    /// <summary>Goal: what silos of the release before gave out goes on counting. Method: their tags, for a state in either storage that was in the other one as well, or not.</summary>
    [Theory, InlineData("{0}"), InlineData("\"0x{0:X}\"")]
    public void A_tag_of_the_release_before_still_counts(string tags) => _world.Run(async () =>
    {
        _world.Former.TagFormat = tags;
        foreach (var home in new[] { GrainStateHome.Former, GrainStateHome.Quorum })
        {
            // Never here: 0:TAG.
            var grain = GrainId.Create("cart", $"there-{home}");
            await DemandAsync(home, grain, $"0:{_world.Former.Store(State, grain, new BinaryData("[1]"))}");

            // Here from the beginning: 1, 2, 3.
            grain = GrainId.Create("cart", $"here-{home}");
            var state = await WriteHereAsync(grain);
            await DemandAsync(home, grain, state.ETag!);

            // Sent back unchanged since: still 1, 2, 3; and after a look 4:TAG.
            grain = GrainId.Create("cart", $"back-{home}");
            state = await WriteHereAsync(grain);
            await _world.NewSilo(GrainStateHome.Former).Sender.SendHomeAsync<List<int>>(State, grain, CancellationToken.None);
            await DemandAsync(home, grain, state.ETag!);
            grain = GrainId.Create("cart", $"read-{home}");
            await WriteHereAsync(grain);
            await _world.NewSilo(GrainStateHome.Former).Sender.SendHomeAsync<List<int>>(State, grain, CancellationToken.None);
            await _world.Former.ReadStateAsync(State, grain, state);
            await DemandAsync(home, grain, $"4:{state.ETag}");
        }

        async Task<GrainState<List<int>>> WriteHereAsync(GrainId grain)
        {
            var state = new GrainState<List<int>>([1]);
            for (var write = 0; write < 3; write++)
                await _world.NewQuorum().WriteStateAsync(State, grain, state);
            return state;
        }

        async Task DemandAsync(GrainStateHome home, GrainId grain, string tag)
        {
            var (storage, state) = (_world.NewSilo(home), new GrainState<List<int>>([1, 2], tag) { RecordExists = true });
            await storage.WriteStateAsync(State, grain, state);
            await storage.WriteStateAsync(State, grain, state);
            await Assert.ThrowsAsync<InconsistentStateException>(() => storage.WriteStateAsync(State, grain, new GrainState<List<int>>([3], tag) { RecordExists = true }));
            var read = new GrainState<List<int>>();
            await _world.NewSilo(home).ReadStateAsync(State, grain, read);
            Assert.Equal([1, 2], read.State);
        }
    });

    /// <summary>Goal: a grain that was read before its state was moved writes on once nobody knows the former storage any more.</summary>
    [Theory, InlineData("{0}"), InlineData("\"0x{0:X}\"")]
    public void A_tag_of_the_former_storage_counts_for_a_state_that_came_unchanged(string tags) => _world.Run(async () =>
    {
        _world.Former.TagFormat = tags;
        _world.Former.Store(State, MoveWorld.Grain, new BinaryData("[1]"));
        var both = _world.NewSilo(GrainStateHome.Quorum);
        var state = await MoveWorld.ReadAsync(both);
        var late = Migrate(state);
        Assert.True(await both.Sender.SendHomeAsync<List<int>>(State, MoveWorld.Grain, CancellationToken.None));

        state.State!.Add(2);
        await _world.NewQuorum().WriteStateAsync(State, MoveWorld.Grain, state);
        await Assert.ThrowsAsync<InconsistentStateException>(() => _world.NewQuorum().WriteStateAsync(State, MoveWorld.Grain, late));
        Assert.Equal([1, 2], (await MoveWorld.ReadAsync(_world.NewQuorum())).State);
    });

    [Fact]
    public void A_former_storage_without_tags_is_named() => _world.Run(async () =>
    {
        _world.Former.TagFormat = string.Empty;
        _world.Former.Store(State, MoveWorld.Grain, new BinaryData("[1]"));

        await Assert.ThrowsAsync<OrleansConfigurationException>(() => MoveWorld.ReadAsync(_world.NewSilo(GrainStateHome.Quorum)));
    });

    /// <summary>Goal: a move makes no write slower that is here already. Method: regions that would deny to have anything, if they were asked.</summary>
    [Fact]
    public async Task Whoever_has_written_a_state_here_writes_it_again_without_asking_whose_its_tag_is()
    {
        var silo = new StorageWorld(new SimulatedCluster(3, seed: 82));
        var former = new FormerStorage(TimeProvider.System, new SeededRandom(1)) { TagFormat = "{0}" };
        var storage = new MovingGrainStorage(former, silo.Storage, GrainStateHome.Quorum, NullLogger<MovingGrainStorage>.Instance);
        var state = new GrainState<List<int>>([1]);
        await silo.Cluster.DriveAsync(storage.WriteStateAsync(State, StorageWorld.Grain, state));
        foreach (var fault in silo.Cluster.Faults)
            fault.AnswersAbsent = true;

        state.State = [2];
        await silo.Cluster.DriveAsync(storage.WriteStateAsync(State, StorageWorld.Grain, state));

        foreach (var fault in silo.Cluster.Faults)
            fault.AnswersAbsent = false;
        Assert.Equal([2], (await silo.ReadAsync()).State);
    }

    /// <summary>A state as another silo gets it.</summary>
    private static GrainState<List<int>> Migrate(GrainState<List<int>> state) => new([.. state.State!], state.ETag) { RecordExists = state.RecordExists };
}
