using Google.Protobuf;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Listing;
using OrleansPim.Replication.Repair.Progress;
using OrleansPim.Replication.Repair.Wire;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Tests.Replication.Repair.Rebuild;

/// <summary>Goal: silos share a rebuild, and no fault of the shared progress admits a store too early. Method: silos on a simulated clock.</summary>
public sealed class SharedRebuildTests(ITestOutputHelper output)
{
    /// <summary>Enough for three ranges.</summary>
    private const int Subscribers = 400;

    private static readonly BlobKey Progress = SharedRebuild.NameOf(RebuildWorld.Target).Key;

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Three_silos_rebuild_two_and_a_half_times_as_fast_with_a_tenth_more_requests_at_most()
    {
        var (one, three) = (await MeasureAsync(1), await MeasureAsync(3));

        Assert.InRange(one.Vote / three.Vote, 2.5, 3);
        Assert.InRange(one.End / three.End, 2.5, 3);
        Assert.InRange((double)three.Requests / one.Requests, 0.9, 1.1);

        async Task<(TimeSpan Vote, TimeSpan End, long Requests)> MeasureAsync(int count)
        {
            var world = await RebuildWorld.CreateAsync(subscribers: 20_000, photos: 2);
            var silos = world.StartAll(count);
            world.Wipe(silos[0]);
            var before = world.Requests;
            var vote = world.RunUntil(() => silos.All(silo => !silo.Votes)) + world.RunUntil(() => silos.Any(silo => silo.Votes));
            var end = vote + world.RunUntil(() => silos.Any(silo => silo.IsComplete));
            Assert.Equal(120_000, world.CountIn(0, [.. world.Ledgers, .. world.Bodies, .. world.Photos]));
            output.WriteLine($"{count} silos: vote after {vote.TotalSeconds:0.0} s, end after {end.TotalSeconds:0.0} s, {world.Requests - before} requests");
            return (vote, end, world.Requests - before);
        }
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public async Task Other_silos_help_with_a_rebuild_or_replacement_that_one_silo_was_ordered_to_run(bool replaces)
    {
        var world = await RebuildWorld.CreateAsync(Subscribers, photos: 0);
        var silos = world.StartAll(2, rebuildsByItself: false);
        var writers = new Dictionary<BlobKey, HashSet<string>>();
        world.OnRequest = request =>
        {
            if (request.Verb == "write" && request.Region == (replaces ? 3 : 0) && world.Ledgers.Contains(request.Key))
                writers[request.Key] = [.. writers.GetValueOrDefault(request.Key, []), request.Process];
        };

        if (!replaces)
            world.Wipe(silos[0]);
        Assert.Null(replaces
            ? world.Complete(() => silos[0].Replacer.OrderAsync(new RegionChange(RebuildWorld.Target, new RegionName("new")), CancellationToken.None))
            : silos[0].Supervisor.OrderRebuild(RebuildWorld.Target, admits: true));
        world.RunUntil(() => silos[1].Supervisor.Configuration!.LackingContent.Count > 0);

        Assert.Equal(world.Ledgers.Count, writers.Count);
        Assert.Equal(["silo0", "silo1"], writers.Values.Select(names => names.Single()).Distinct().Order());
    }

    [Theory]
    [InlineData(true), InlineData(false)]
    public async Task Range_of_a_dead_silo_is_taken_over_at_once_and_that_of_a_hanging_silo_after_its_lease(bool isDead)
    {
        var world = await RebuildWorld.CreateAsync(subscribers: 20, photos: 0);
        var silos = world.StartAll(2);
        string? owner = null;
        world.OnRequest = request => owner ??= request is { Verb: "write", Region: 0 } && world.Ledgers.Contains(request.Key) ? request.Process : null;
        world.Wipe(silos[0]);
        world.RunUntil(() => owner is not null);
        var (stopped, other) = (silos.Single(silo => silo.Gate.Name == owner), silos.Single(silo => silo.Gate.Name != owner));

        if (isDead)
            stopped.Gate.Kill();
        else
            stopped.Gate.Freeze();
        var took = world.RunUntil(() => other.Votes);

        Assert.Equal(isDead, took < SharedProgress.Lease / 2);
        Assert.Equal(world.Ledgers.Count, world.CountIn(0, world.Ledgers));
    }

    [Fact]
    public async Task Restarted_silo_does_not_read_the_finished_ranges_again()
    {
        var world = await RebuildWorld.CreateAsync(Subscribers, photos: 0);
        var first = world.StartAll(1)[0];
        world.Wipe(first);
        world.RunUntil(() => world.Stores[0].Peek(world.Ledgers[^1]) is not null);
        first.Gate.Kill();
        var reads = 0;
        world.OnRequest = request => reads += request.Key.Value.StartsWith(LedgerKeys.ExistencePrefix, StringComparison.Ordinal) ? 1 : 0;

        var next = world.Start();
        world.RunUntil(() => next.Votes);

        Assert.Equal((0, world.Ledgers.Count), (reads, world.CountIn(0, world.Ledgers)));
    }

    [Theory]
    [InlineData("of another incarnation"), InlineData("with a gap"), InlineData("unparsable"), InlineData("without a seal"), InlineData("damaged")]
    public async Task Wrong_progress_admits_no_store_early(string fault)
    {
        var world = await RebuildWorld.CreateAsync(subscribers: 5, photos: 1);
        var first = world.StartAll(1)[0];
        world.Wipe(first);
        world.RunUntil(() => world.Stores[0].Peek(StoreMarker.Key) is not null);
        first.Gate.Kill();
        var incarnation = StoreMarker.TryRead(world.Stores[0].Peek(StoreMarker.Key)!.Value.Content.Span)!.Incarnation.Value;
        var state = new RebuildState { Incarnation = ByteString.CopyFrom((fault == "of another incarnation" ? Guid.Empty : incarnation).ToByteArray()) };
        state.Passes.AddRange(Enum.GetValues<RebuildPass>().Select(pass => new PassState
        {
            Pass = (int)pass,
            IsFinished = true,
            Ranges = { new PassRange { IsDone = true, Last = fault == "with a gap" ? "a" : string.Empty } },
        }));
        await PlantAsync(world, fault, fault == "unparsable" ? [0xFF, 0xFF] : state.ToByteArray());

        var next = world.Start();
        world.RunUntil(() => next.Votes);

        Assert.Equal(world.Ledgers.Count, world.CountIn(0, world.Ledgers));
        world.RunUntil(() => next.IsComplete);
        Assert.Equal(world.Photos.Count, world.CountIn(0, world.Photos));
    }

    [Fact]
    public void Step_of_a_replaced_plan_leaves_no_gap()
    {
        var state = PassPlan.New(RebuildPass.FillAll, [new BlobKey("c"), new BlobKey("f")], keys: 0);
        var plan = new PassPlan(state);

        plan.Record(new PassStep(new KeyRange(new BlobKey("b"), new BlobKey("g")), Keys: 1, []));

        Assert.Equal([new KeyRange(null, new BlobKey("c")), new KeyRange(new BlobKey("g"), null)], plan.Unfinished.Select(one => one.Remaining));
        Assert.True(plan.IsWellFormed);
    }

    private static async Task PlantAsync(RebuildWorld world, string fault, byte[] value)
    {
        var cluster = world.Cluster;
        for (var region = 1; region <= 2; region++)
        {
            var ballot = Ballot.Zero.Next(new ProposerId(Guid.AllBitsSet));
            var record = new RegisterRecord(
                new RegisterName(Progress), 1, cluster.Regions.Regions[region].Standing.Incarnation, ballot, new AcceptedAt(ballot, 1), Guid.AllBitsSet, value);
            var bytes = RegisterRecordCodec.ToBytes(record, fault == "without a seal" ? null : cluster.Regions.Seals.Sealer);
            bytes[^1] ^= (byte)(fault == "damaged" ? 1 : 0);
            await cluster.Stores[region].TryWriteAsync(Progress, bytes, null, CancellationToken.None);
        }
    }
}
