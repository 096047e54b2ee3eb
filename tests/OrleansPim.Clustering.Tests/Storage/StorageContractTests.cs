using Orleans.Storage;
using OrleansPim.Clustering.Storage;
using OrleansPim.Tests.Clustering.Storage.Moving;

namespace OrleansPim.Tests.Clustering.Storage;

/// <summary>Goal: Orleans finds what it expects of every grain storage, also while an application moves. Method: the same demands on the storage, on the way in, and before it.</summary>
public sealed class StorageContractTests
{
    private const string State = "state";

    private readonly MoveWorld _world = new(seed: 2);

    [Theory, InlineData(null), InlineData(GrainStateHome.Quorum), InlineData(GrainStateHome.Former)]
    public void Reading_or_clearing_what_never_was_leaves_nothing_of_what_the_caller_had(GrainStateHome? home) => _world.Run(async () =>
    {
        var storage = NewStorage(home);
        foreach (var call in new Func<string, GrainId, IGrainState<List<int>>, Task>[] { storage.ReadStateAsync, storage.ClearStateAsync })
        {
            var state = new GrainState<List<int>>([7]) { RecordExists = true };
            await call(State, MoveWorld.Grain, state);

            Assert.False(state.RecordExists);
            Assert.Null(state.ETag);
            Assert.Empty(state.State!);
        }
    });

    [Theory, InlineData(null), InlineData(GrainStateHome.Quorum), InlineData(GrainStateHome.Former)]
    public void A_state_can_be_cleared_again_and_written_again_under_a_new_tag_each_time(GrainStateHome? home) => _world.Run(async () =>
    {
        var storage = NewStorage(home);
        var state = new GrainState<List<int>>([1]);
        await storage.WriteStateAsync(State, MoveWorld.Grain, state);
        var first = state.ETag;
        await storage.WriteStateAsync(State, MoveWorld.Grain, state);
        var second = state.ETag;
        Assert.NotEqual(first, second);

        await storage.ClearStateAsync(State, MoveWorld.Grain, state);
        Assert.NotEqual(second, state.ETag);
        await storage.ClearStateAsync(State, MoveWorld.Grain, state);
        Assert.False(state.RecordExists);
        Assert.Empty(state.State!);

        // A new activation knows the tag, and nothing else.
        var next = new GrainState<List<int>>([2], (await MoveWorld.ReadAsync(storage)).ETag);
        await storage.WriteStateAsync(State, MoveWorld.Grain, next);
        var read = await MoveWorld.ReadAsync(storage);
        Assert.Equal((next.ETag, true), (read.ETag, read.RecordExists));
        Assert.Equal([2], read.State);
    });

    [Theory, InlineData(null), InlineData(GrainStateHome.Quorum), InlineData(GrainStateHome.Former)]
    public void Whoever_has_an_old_tag_or_none_neither_writes_nor_clears(GrainStateHome? home) => _world.Run(async () =>
    {
        var storage = NewStorage(home);
        var state = new GrainState<List<int>>([1]);
        await storage.WriteStateAsync(State, MoveWorld.Grain, state);
        string?[] tags = [state.ETag, null];
        state.State = [2];
        await storage.WriteStateAsync(State, MoveWorld.Grain, state);

        foreach (var tag in tags)
        {
            var stale = new GrainState<List<int>>([3], tag) { RecordExists = true };
            await Assert.ThrowsAsync<InconsistentStateException>(() => storage.WriteStateAsync(State, MoveWorld.Grain, stale));
            await Assert.ThrowsAsync<InconsistentStateException>(() => storage.ClearStateAsync(State, MoveWorld.Grain, stale));
        }

        var read = await MoveWorld.ReadAsync(storage);
        Assert.Equal((state.ETag, true), (read.ETag, read.RecordExists));
        Assert.Equal([2], read.State);
    });

    [Theory, InlineData(null), InlineData(GrainStateHome.Quorum), InlineData(GrainStateHome.Former)]
    public void Many_grains_write_at_once_and_each_reads_its_own(GrainStateHome? home) => _world.Run(async () =>
    {
        var storage = NewStorage(home);
        await Task.WhenAll(Enumerable.Range(0, 100).Select(async grain =>
        {
            var id = GrainId.Create("cart", $"{grain}");
            var state = new GrainState<List<int>>([grain]);
            for (var write = 0; write < 5; write++)
            {
                state.State!.Add(write);
                await storage.WriteStateAsync(State, id, state);
                var read = new GrainState<List<int>>();
                await storage.ReadStateAsync(State, id, read);
                Assert.Equal(state.ETag, read.ETag);
                Assert.Equal(state.State, read.State);
            }
        }));
    });

    private IGrainStorage NewStorage(GrainStateHome? home) => home is { } moving ? _world.NewSilo(moving) : _world.NewQuorum();
}
