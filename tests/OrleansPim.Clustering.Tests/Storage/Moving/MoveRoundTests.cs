using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Clustering.Storage;
using OrleansPim.Clustering.Storage.Moving;
using OrleansPim.TestKit.Regions;
using OrleansPim.TestKit.Simulation;

namespace OrleansPim.Tests.Clustering.Storage.Moving;

/// <summary>Goal: whoever moves a storage learns what became of everything in it. Method: a listing with one of each kind.</summary>
public sealed class MoveRoundTests
{
    private const string State = "state";

    private static readonly GrainType Cart = GrainType.Create("cart");
    private static readonly PersistedState Known = new TypedState<List<int>>("orders", Cart, State);

    private readonly FormerStorage _former = new(TimeProvider.System, new SeededRandom(1));
    private readonly StorageWorld _silo = new(new SimulatedCluster(3, seed: 81));

    [Fact]
    public async Task Each_state_is_counted_and_whatever_stays_is_named_with_the_reason()
    {
        var storage = NewStorage();
        await StoreAsync("small", [1]);
        await StoreAsync("long", [.. Enumerable.Repeat(int.MaxValue, QuorumGrainStorage.MaximumLength / 4)]);
        var round = new MoveRound("orders", storage.Sender, []);

        await _silo.Cluster.DriveAsync(round.RunAsync(
            new FormerState[]
            {
                new("small.json", Known, Grain("small")),
                new("gone.json", Known, Grain("gone")),
                new("long.json", Known, Grain("long")),
                new("letter.txt", null, default),
                new("other.json", new TypedState<string>("letters", Cart, State), Grain("other")),
            }.ToAsyncEnumerable(),
            TestContext.Current.CancellationToken));

        var result = round.Result;
        Assert.Equal((1, 1, 1, 1), (result.Moved, result.Settled, result.Unclear, result.Failed));
        Assert.Contains(result.Problems, problem => problem.StartsWith("letter.txt: no grain class", StringComparison.Ordinal));
        Assert.Contains(
            result.Problems,
            problem => problem.StartsWith("long.json: ", StringComparison.Ordinal) && problem.Contains("the limit is", StringComparison.Ordinal));
        Assert.Equal([1], (await _silo.ReadAsync(Grain("small"))).State);
        Assert.NotNull(_former.Find(State, Grain("long")));
    }

    /// <summary>Goal: one state that a storage gives up does not end the move of all others. Method: a timeout as Azure's client reports it, which looks like a stop.</summary>
    [Fact]
    public async Task A_call_that_the_former_storage_gives_up_counts_as_failed_and_stops_nothing()
    {
        _former.Refusal = new TaskCanceledException("The operation was cancelled because it exceeded the configured timeout.");
        var round = new MoveRound("orders", NewStorage().Sender, []);

        await _silo.Cluster.DriveAsync(round.RunAsync(
            new FormerState[] { new("one.json", Known, Grain("one")), new("two.json", Known, Grain("two")) }.ToAsyncEnumerable(), TestContext.Current.CancellationToken));

        Assert.Equal(2, round.Result.Failed);
        Assert.All(round.Result.Problems, problem => Assert.Contains("timeout", problem, StringComparison.Ordinal));
    }

    /// <summary>Goal: nobody leaves the regions while a state is still there. Method: a grain whose id is so long that the state's name does not tell it.</summary>
    [Fact]
    public async Task A_state_whose_name_does_not_tell_its_grain_is_listed_with_the_reason()
    {
        var (plain, far) = (Grain("ann"), Grain(new string('/', 100)));
        await _silo.WriteAsync(new GrainState<List<int>>(), [1], plain);
        await _silo.WriteAsync(new GrainState<List<int>>(), [1], far);

        var listed = await _silo.Cluster.DriveAsync(QuorumStates.ListAsync(
            _silo.Cluster.NewProcess(), "shop", "orders", [Known], TestContext.Current.CancellationToken).ToListAsync(TestContext.Current.CancellationToken).AsTask());

        Assert.Equal(2, listed.Count);
        Assert.Same(Known, Assert.Single(listed, state => state.GrainId == plain).State);
        Assert.Contains("next write", Assert.Single(listed, state => state.State is null).Doubt, StringComparison.Ordinal);
    }

    private MovingGrainStorage NewStorage() => new(_former, _silo.Storage, GrainStateHome.Quorum, NullLogger<MovingGrainStorage>.Instance);

    private static GrainId Grain(string key) => GrainId.Create(Cart, key);

    private Task StoreAsync(string grain, List<int> value) => _former.WriteStateAsync(State, Grain(grain), new GrainState<List<int>>(value));
}
