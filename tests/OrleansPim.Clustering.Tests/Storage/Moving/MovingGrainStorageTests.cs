using Orleans.Storage;
using OrleansPim.Clustering.Storage;
using OrleansPim.Replication.Errors;
using OrleansPim.Tests.Clustering.Clusters;

namespace OrleansPim.Tests.Clustering.Storage.Moving;

/// <summary>Goal: an application changes its grain storage while it runs, and loses nothing. Method: silos of every kind at once, in orders that a seed chooses.</summary>
public sealed class MovingGrainStorageTests
{
    private const string State = "state";

    private readonly MoveWorld _world = new(seed: 1);

    /// <summary>
    /// Goal: no acknowledged write is lost or unseen, whoever moves what meanwhile. Method: activations that no silo knows to be two append to one list and clear it, and
    /// migrate; others move it to and fro, calls of the former storage fail before and after they are done, and silos fall asleep there.
    /// </summary>
    [Theory, InlineData(0, 60), InlineData(60, 400, Traits = ["Category", "Slow"])]
    public void What_was_acknowledged_is_in_every_later_read(int firstSeed, int endSeed)
    {
        for (var seed = firstSeed; seed < endSeed; seed++)
        {
            var world = new MoveWorld(seed);
            world.Former.Failures = seed % 3 == 0 ? 0 : 0.05;
            world.Former.Naps = seed % 2 == 0 ? 0 : 0.05;
            world.Former.KeepsCleared = seed % 5 < 2;
            if (seed % 4 < 2)
                world.Former.TagFormat = "{0}";
            var acknowledged = new HashSet<int>();
            var cleared = new HashSet<int>();
            var next = 0;
            world.Run(Enumerable.Range(0, 3).Select(_ => (Func<Task>)AppendAsync).Append(() => MoveAsync(world)).Append(() => MoveAsync(world)));
            (world.Former.Failures, world.Former.Naps) = (0, 0);

            var last = new List<int>();
            world.Run(async () => last = (await MoveWorld.ReadAsync(world.NewSilo(GrainStateHome.Quorum))).State!);
            Assert.True(Missing(acknowledged, last) is "", $"Seed {seed}: {Missing(acknowledged, last)} of {string.Join(' ', last)} are lost.");
            Assert.NotEmpty(acknowledged);

            // What was cleared was seen by whoever cleared it.
            string Missing(IEnumerable<int> known, List<int> found) => string.Join(' ', known.Except(found).Except(cleared));

            async Task AppendAsync()
            {
                var storage = world.NewSilo(HomeOf(world));
                for (var round = 0; round < 8; round++)
                {
                    try
                    {
                        var seen = acknowledged.ToList();
                        var state = await MoveWorld.ReadAsync(storage);
                        Assert.True(Missing(seen, state.State!) is "", $"Seed {seed}: {Missing(seen, state.State!)} are not seen.");
                        if (world.Random.Chance(0.2))
                        {
                            cleared.UnionWith(state.State!);
                            await storage.ClearStateAsync(State, MoveWorld.Grain, state);
                        }

                        for (var writes = world.Random.Next(3); writes >= 0; writes--)
                        {
                            var id = ++next;
                            state.State!.Add(id);
                            if (world.Random.Chance(0.2))
                                storage = world.NewSilo(HomeOf(world));
                            await storage.WriteStateAsync(State, MoveWorld.Grain, state);
                            acknowledged.Add(id);
                        }
                    }
                    catch (Exception exception) when (exception is OrleansException or TimeoutException or ReplicationException)
                    {
                        // As a grain that is activated anew.
                    }
                }
            }
        }
    }

    [Fact]
    public void A_state_is_read_where_it_was_and_comes_with_its_next_write() => _world.Run(async () =>
    {
        var before = await MoveWorld.ReadAsync(_world.Former);
        before.State = [1];
        await _world.Former.WriteStateAsync(State, MoveWorld.Grain, before);
        var storage = _world.NewSilo(GrainStateHome.Quorum);

        var state = await MoveWorld.ReadAsync(storage);
        Assert.True(state.RecordExists);
        Assert.Equal([1], state.State);
        state.State!.Add(2);
        await storage.WriteStateAsync(State, MoveWorld.Grain, state);
        state.State.Add(3);
        await storage.WriteStateAsync(State, MoveWorld.Grain, state);

        Assert.Equal([1, 2, 3], (await MoveWorld.ReadAsync(_world.NewQuorum())).State);
        Assert.Equal([1, 2], _world.Former.Find(State, MoveWorld.Grain));
    });

    [Fact]
    public void Until_all_silos_know_both_storages_nothing_leaves_the_former_one() => _world.Run(async () =>
    {
        var storage = _world.NewSilo(GrainStateHome.Former);
        var state = await MoveWorld.ReadAsync(storage);
        state.State = [1];
        await storage.WriteStateAsync(State, MoveWorld.Grain, state);

        // A silo of the release before, which knows the former storage only, goes on.
        var old = await MoveWorld.ReadAsync(_world.Former);
        Assert.Equal([1], old.State);
        old.State!.Add(2);
        await _world.Former.WriteStateAsync(State, MoveWorld.Grain, old);
        Assert.Equal([1, 2], (await MoveWorld.ReadAsync(storage)).State);
        await Assert.ThrowsAsync<InconsistentStateException>(() => storage.WriteStateAsync(State, MoveWorld.Grain, state));
    });

    [Theory, InlineData(GrainStateHome.Quorum, GrainStateHome.Former), InlineData(GrainStateHome.Former, GrainStateHome.Quorum)]
    public void A_grain_that_is_awake_writes_on_although_its_state_was_moved(GrainStateHome from, GrainStateHome to) => _world.Run(async () =>
    {
        var grain = _world.NewSilo(from);
        var state = await MoveWorld.ReadAsync(grain);
        state.State = [1];
        await grain.WriteStateAsync(State, MoveWorld.Grain, state);

        Assert.True(await _world.NewSilo(to).Sender.SendHomeAsync<List<int>>(State, MoveWorld.Grain, CancellationToken.None));
        Assert.False(await _world.NewSilo(to).Sender.SendHomeAsync<List<int>>(State, MoveWorld.Grain, CancellationToken.None));

        state.State.Add(2);
        await grain.WriteStateAsync(State, MoveWorld.Grain, state);
        Assert.Equal([1, 2], (await MoveWorld.ReadAsync(_world.NewSilo(to))).State);
    });

    [Theory, InlineData(GrainStateHome.Quorum), InlineData(GrainStateHome.Former)]
    public void What_was_cleared_stays_cleared_wherever_it_goes(GrainStateHome home) => _world.Run(async () =>
    {
        var storage = _world.NewSilo(home);
        var state = await MoveWorld.ReadAsync(storage);
        await storage.ClearStateAsync(State, MoveWorld.Grain, state);
        Assert.False(state.RecordExists);
        state.State = [1];
        await storage.WriteStateAsync(State, MoveWorld.Grain, state);
        var stale = await MoveWorld.ReadAsync(storage);
        await storage.ClearStateAsync(State, MoveWorld.Grain, state);
        Assert.Empty(state.State!);

        await Assert.ThrowsAsync<InconsistentStateException>(() => storage.WriteStateAsync(State, MoveWorld.Grain, stale));
        foreach (var other in new[] { GrainStateHome.Quorum, GrainStateHome.Former, GrainStateHome.Quorum })
        {
            await _world.NewSilo(other).Sender.SendHomeAsync<List<int>>(State, MoveWorld.Grain, CancellationToken.None);
            Assert.False((await MoveWorld.ReadAsync(_world.NewSilo(other))).RecordExists);
        }

        Assert.Null(_world.Former.Find(State, MoveWorld.Grain));
        state.State!.Add(2);
        await storage.WriteStateAsync(State, MoveWorld.Grain, state);
        Assert.Equal([2], (await MoveWorld.ReadAsync(_world.NewSilo(home))).State);
    });

    /// <summary>Goal: two activations do not clear what the other one wrote. Method: one that has cleared the state, and clears it again after the other one wrote it.</summary>
    [Theory, InlineData(GrainStateHome.Quorum), InlineData(GrainStateHome.Former)]
    public void Whoever_cleared_a_state_does_not_clear_a_newer_one(GrainStateHome home) => _world.Run(async () =>
    {
        _world.Former.KeepsCleared = true;
        _world.Former.Store(State, MoveWorld.Grain, new BinaryData("[1]"));
        var before = _world.NewSilo(GrainStateHome.Former);
        var stale = await MoveWorld.ReadAsync(before);
        await before.ClearStateAsync(State, MoveWorld.Grain, stale);
        var state = await MoveWorld.ReadAsync(before);
        state.State = [2];
        await before.WriteStateAsync(State, MoveWorld.Grain, state);

        await Assert.ThrowsAsync<InconsistentStateException>(() => _world.NewSilo(home).ClearStateAsync(State, MoveWorld.Grain, stale));
        Assert.Equal([2], (await MoveWorld.ReadAsync(before)).State);
    });

    /// <summary>Goal: nobody looks for ever for a state that is nowhere. Method: one that began in the former storage and was cleared there, before the rest was moved.</summary>
    [Theory, InlineData(true), InlineData(false)]
    public void A_state_that_was_cleared_before_it_could_move_is_a_new_one_afterwards(bool keepsCleared) => _world.Run(async () =>
    {
        _world.Former.KeepsCleared = keepsCleared;
        var before = _world.NewSilo(GrainStateHome.Former);
        var state = new GrainState<List<int>>([1]);
        await before.WriteStateAsync(State, MoveWorld.Grain, state);
        await before.ClearStateAsync(State, MoveWorld.Grain, state);

        var storage = _world.NewSilo(GrainStateHome.Quorum);
        await storage.NewSender(mayDropMembers: false, isLast: true).SendHomeAsync<List<int>>(State, MoveWorld.Grain, CancellationToken.None);
        await storage.Moves.FinishAsync(CancellationToken.None);
        Assert.False((await MoveWorld.ReadAsync(_world.NewQuorum())).RecordExists);

        state = await MoveWorld.ReadAsync(storage);
        state.State = [2];
        await storage.WriteStateAsync(State, MoveWorld.Grain, state);
        Assert.Equal([2], (await MoveWorld.ReadAsync(_world.NewQuorum())).State);
    });

    /// <summary>Goal: who leaves out the former storage too early is told. Method: a state that is still there, one that goes there, one that never was.</summary>
    [Fact]
    public void A_silo_that_does_not_know_of_the_former_storage_never_takes_a_state_for_missing() => _world.Run(async () =>
    {
        Assert.False((await MoveWorld.ReadAsync(_world.NewQuorum())).RecordExists);
        var storage = _world.NewSilo(GrainStateHome.Quorum);
        await MoveWorld.ReadAsync(storage);
        await Assert.ThrowsAsync<OrleansConfigurationException>(() => MoveWorld.ReadAsync(_world.NewQuorum()));
        await storage.Moves.FinishAsync(CancellationToken.None);
        Assert.False((await MoveWorld.ReadAsync(_world.NewQuorum())).RecordExists);

        await MoveWorld.ReadAsync(_world.NewSilo(GrainStateHome.Quorum));
        Assert.False((await MoveWorld.ReadAsync(_world.NewQuorum())).RecordExists);
        await MoveWorld.ReadAsync(_world.NewSilo(GrainStateHome.Former));
        await Assert.ThrowsAsync<OrleansConfigurationException>(() => MoveWorld.ReadAsync(_world.NewQuorum()));
    });

    /// <summary>
    /// Goal: who creates a state and sleeps through its deletion does not hear "written" of what nobody will ever read. Method: a silo that falls asleep between its
    /// look at the register and its first write in the former storage; meanwhile others create the state there, and clear it.
    /// </summary>
    [Theory, InlineData(GrainStateHome.Quorum), InlineData(GrainStateHome.Former)]
    public void A_first_write_that_arrives_after_a_deletion_is_read_or_not_acknowledged(GrainStateHome home) => _world.Run(async () =>
    {
        var sleeper = _world.NewSilo(home, isSleepy: true);
        var late = await MoveWorld.ReadAsync(sleeper);
        late.State = [1];
        var writing = sleeper.WriteStateAsync(State, MoveWorld.Grain, late);
        var other = _world.NewSilo(GrainStateHome.Former);
        var state = await MoveWorld.ReadAsync(other);
        state.State = [2];
        await other.WriteStateAsync(State, MoveWorld.Grain, state);
        await _world.NewSilo(GrainStateHome.Quorum).ClearStateAsync(State, MoveWorld.Grain, state);

        var refusal = await Record.ExceptionAsync(() => writing);

        var read = await MoveWorld.ReadAsync(_world.NewSilo(home));
        Assert.True(refusal is OutcomeUnknownException || read.State!.Contains(1), $"It was acknowledged ({refusal?.Message}), and is lost.");
    });

    [Fact]
    public void A_state_that_cannot_go_back_now_stays_written_and_the_log_says_why() => _world.Run(async () =>
    {
        var quorum = _world.NewSilo(GrainStateHome.Quorum);
        var state = await MoveWorld.ReadAsync(quorum);
        state.State = [1];
        await quorum.WriteStateAsync(State, MoveWorld.Grain, state);
        _world.Former.Refusal = new IOException("The account is gone.");

        state.State.Add(2);
        await _world.NewSilo(GrainStateHome.Former).WriteStateAsync(State, MoveWorld.Grain, state);

        Assert.Equal([1, 2], (await MoveWorld.ReadAsync(quorum)).State);
        Assert.Contains(_world.Log.Lines, line => line.Contains("The account is gone.", StringComparison.Ordinal));
    });

    /// <summary>Goal: a state is the same if all its values are. Method: one text twice, which the regions keep once and the former storage keeps twice.</summary>
    [Fact]
    public void A_state_that_names_the_same_text_twice_finds_its_way_back() => _world.Run(async () =>
    {
        var currency = new string('E', 3);
        var state = new GrainState<List<string>>([currency, currency]);
        await _world.NewSilo(GrainStateHome.Quorum).WriteStateAsync(State, MoveWorld.Grain, state);

        Assert.True(await _world.NewSilo(GrainStateHome.Former).Sender.SendHomeAsync<List<string>>(State, MoveWorld.Grain, CancellationToken.None));
    });

    /// <summary>
    /// Goal: a release that forgot a member does not drop it from every state by a move. Method: a state with one member more than its class, on both ways; another
    /// one that the class has and the state lacks is no fault.
    /// </summary>
    [Theory, InlineData(GrainStateHome.Quorum, false), InlineData(GrainStateHome.Former, false), InlineData(GrainStateHome.Quorum, true), InlineData(GrainStateHome.Former, true)]
    public void A_member_that_a_class_lost_is_named_and_not_dropped_unless_that_is_accepted(GrainStateHome home, bool isTextJson) => _world.Run(async () =>
    {
        _world.Serializer = FormerStorage.Json;
        if (isTextJson)
            _world.Former.Serializer = new TextJsonSerializer();
        foreach (var (body, isWhole) in new[] { ("{\"Value\":1}", true), ("{}", true), ("{\"Value\":1,\"Total\":0}", true), ("{\"Value\":1,\"Total\":5}", false) })
        {
            var grain = GrainId.Create("cart", body);
            if (home == GrainStateHome.Quorum)
                _world.Former.Store(State, grain, new BinaryData(body));
            else
                await _world.NewQuorum().RegisterOf(State, grain).TryWriteAsync(0, new StateFrame(StateKind.State, new BinaryData(body)), CancellationToken.None);
            var storage = _world.NewSilo(home);

            var refusal = await Record.ExceptionAsync(() => storage.Sender.SendHomeAsync<Count>(State, grain, CancellationToken.None));

            Assert.Equal(isWhole, refusal is null);
            if (refusal is not null)
                Assert.Contains("Total", refusal.Message, StringComparison.Ordinal);
            Assert.Equal(!isWhole, await storage.NewSender(mayDropMembers: true).SendHomeAsync<Count>(State, grain, CancellationToken.None));
        }
    });

    /// <summary>Goal: whatever the grains of an application can read can be moved. Method: a serializer of its own that refuses whatever else it is asked for, in its own way.</summary>
    [Fact]
    public void A_state_moves_of_which_only_its_own_serializer_knows_the_format() => _world.Run(async () =>
    {
        (_world.Serializer, _world.Former.Serializer) = (FormerStorage.Json, new PickySerializer());
        var state = new GrainState<Count>(new Count { Value = 3 });
        await _world.Former.WriteStateAsync(State, MoveWorld.Grain, state);

        Assert.True(await _world.NewSilo(GrainStateHome.Quorum).Sender.SendHomeAsync<Count>(State, MoveWorld.Grain, CancellationToken.None));
        await _world.NewQuorum().ReadStateAsync(State, MoveWorld.Grain, state);
        Assert.Equal(3, state.State!.Value);
    });

    /// <summary>Goal: what is unreadable is neither missing nor changed, and whoever reads it learns which state it is. Method: a state of another type in either storage.</summary>
    [Fact]
    public void A_state_of_another_type_is_named_and_stays_as_it_is() => _world.Run(async () =>
    {
        _world.Former.Store(State, MoveWorld.Grain, new BinaryData("{\"Total\":\"many\"}"));
        var storage = _world.NewSilo(GrainStateHome.Quorum);

        Demand(await Record.ExceptionAsync(() => MoveWorld.ReadAsync(storage)), "former provider");
        Demand(await Record.ExceptionAsync(() => storage.Sender.SendHomeAsync<List<int>>(State, MoveWorld.Grain, CancellationToken.None)), "former provider");
        _world.Former.Store(State, MoveWorld.Grain, new BinaryData("[1]"));
        Assert.Equal([1], (await MoveWorld.ReadAsync(storage)).State);

        await storage.WriteStateAsync("name", MoveWorld.Grain, new GrainState<string>("Ann"));
        Demand(await Record.ExceptionAsync(() => storage.ReadStateAsync("name", MoveWorld.Grain, new GrainState<List<int>>())), "regions");
        var name = new GrainState<string>();
        await storage.ReadStateAsync("name", MoveWorld.Grain, name);
        Assert.Equal("Ann", name.State);

        static void Demand(Exception? exception, string place)
        {
            Assert.IsType<OrleansException>(exception);
            Assert.Contains("of cart cannot be read", exception.Message, StringComparison.Ordinal);
            Assert.Contains(place, exception.Message, StringComparison.Ordinal);
        }
    });

    [Fact]
    public void A_tag_that_a_grain_took_along_from_a_silo_of_the_release_before_still_counts() => _world.Run(async () =>
    {
        var state = await MoveWorld.ReadAsync(_world.Former);
        state.State = [1];
        await _world.Former.WriteStateAsync(State, MoveWorld.Grain, state);
        var stale = await MoveWorld.ReadAsync(_world.Former);
        var storage = _world.NewSilo(GrainStateHome.Quorum);

        state.State.Add(2);
        await storage.WriteStateAsync(State, MoveWorld.Grain, state);
        Assert.Equal([1, 2], (await MoveWorld.ReadAsync(_world.NewQuorum())).State);
        await Assert.ThrowsAsync<InconsistentStateException>(() => storage.WriteStateAsync(State, MoveWorld.Grain, stale));
    });

    /// <summary>Goal: a state that no region takes goes on where it is. Method: one that grows beyond 1 MiB before it was moved, and a move of it.</summary>
    [Fact]
    public void A_state_that_is_too_long_for_a_region_stays_where_it_is() => _world.Run(async () =>
    {
        List<int> tooLong = [.. Enumerable.Repeat(int.MaxValue, QuorumGrainStorage.MaximumLength / 4)];
        var storage = _world.NewSilo(GrainStateHome.Quorum);
        var state = await MoveWorld.ReadAsync(storage);
        state.State = tooLong;
        await storage.WriteStateAsync(State, MoveWorld.Grain, state);

        await Assert.ThrowsAsync<ArgumentException>(() => storage.Sender.SendHomeAsync<List<int>>(State, MoveWorld.Grain, CancellationToken.None));
        Assert.Equal(tooLong, (await MoveWorld.ReadAsync(storage)).State);
        await Assert.ThrowsAsync<OrleansConfigurationException>(() => MoveWorld.ReadAsync(_world.NewQuorum()));

        state.State = [1];
        await storage.WriteStateAsync(State, MoveWorld.Grain, state);
        Assert.Equal([1], (await MoveWorld.ReadAsync(_world.NewQuorum())).State);
        state.State = tooLong;
        await Assert.ThrowsAsync<ArgumentException>(() => storage.WriteStateAsync(State, MoveWorld.Grain, state));
    });

    private static async Task MoveAsync(MoveWorld world)
    {
        for (var round = 0; round < 8; round++)
        {
            try
            {
                await world.NewSilo(HomeOf(world)).Sender.SendHomeAsync<List<int>>(State, MoveWorld.Grain, CancellationToken.None);
            }
            catch (Exception exception) when (exception is OrleansException or TimeoutException or ReplicationException)
            {
                // The next one goes on.
            }
        }
    }

    private static GrainStateHome HomeOf(MoveWorld world) => world.Random.Chance(0.5) ? GrainStateHome.Quorum : GrainStateHome.Former;

    private sealed class PickySerializer : IGrainStorageSerializer
    {
        public BinaryData Serialize<T>(T? input) => new([(byte)((Count)(object)input!).Value]);

        public T Deserialize<T>(BinaryData input) => typeof(T) == typeof(Count)
            ? (T)(object)new Count { Value = input.ToMemory().Span[0] }
            : throw new InvalidDataException($"Nobody has taught it {typeof(T)}.");
    }
}
