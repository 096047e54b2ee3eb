using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Collections;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Items;
using OrleansPim.Contracts.Sync;
using OrleansPim.Grains.Subscribers;
using OrleansPim.Silo.Rollouts.Judging;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Grains.State;
using OrleansPim.Tests.Grains.Subscribers;

namespace OrleansPim.Tests.Silo.Rollouts;

/// <summary>Goal: an old silo finds every wrong response, and never a right one. Method: a real grain's responses, on simulated regions.</summary>
public sealed class ReadComparisonTests : IAsyncDisposable
{
    private static readonly CollectionId Folder = new(CollectionKind.Photos, "trip");
    private static readonly ItemName[] Names = [new("a"), new("b")];
    private static readonly ListRequest List = new() { Collection = CollectionId.Contacts, WithBodies = true };

    private readonly SimulatedCluster _cluster = new(regions: 3, seed: 82);
    private readonly SubscriberWorld _world;
    private readonly SubscriberGrain _grain;

    public ReadComparisonTests()
    {
        _world = new SubscriberWorld(_cluster);
        _grain = new SubscriberGrain(_world.Ledger.Id, _world.Ledger.Settings, _world.Ledger.Instruments, new NoWitness(), _world.Silos);
    }

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public Task Right_responses_never_differ_despite_later_changes_resyncs_and_a_lost_region() => GrainScheduler.RunAsync(async () =>
    {
        await _cluster.DriveAsync(_world.ProvisionAsync());
        _cluster.Lose(0);
        var (random, tokens) = (new Random(82), new Dictionary<CollectionId, SyncRequest>());
        for (var round = 0; round < 20; round++)
        {
            var samples = new List<ReadSample>();
            for (var turn = 0; turn < 16; turn++)
            {
                await (random.Next(20) == 0 ? (Task)_cluster.DriveAsync(_grain.ResyncAsync(ResyncTags.Renew, Stop)) : ChangeAsync(NewChange(random)));
                samples.Add(await ReadAsync(random, tokens));
            }

            Assert.Equal((samples.Count, 0), await CompareAsync([.. samples]));
        }
    });

    [Theory, InlineData(CallContext.NoFolders), InlineData("other"), InlineData(CallContext.AllFolders + "trip")]
    public Task List_of_collections_with_only_some_photo_folders_does_not_differ(string folderPath) => GrainScheduler.RunAsync(async () =>
    {
        await _cluster.DriveAsync(_world.ProvisionAsync());
        await ChangeAsync(new CreateCollection { Collection = Folder }, new CreateCollection { Collection = Folder with { Name = "other" } });
        CallContext.SetFolderPath(folderPath);
        var listed = await _cluster.DriveAsync(_grain.GetCollectionsAsync(Stop));

        var right = ReadSample.Of("ann", Stop, null, listed, folderPath)!;
        var wrong = ReadSample.Of("ann", Stop, null, listed.Skip(1).ToList(), folderPath)!;

        Assert.Equal((1, 1), await CompareAsync(right, wrong));
    });

    [Fact]
    public void Read_of_a_photo_that_may_have_another_spelling_is_no_sample() =>
        Assert.Null(ReadSample.Of("ann", Folder, new ItemName[] { new("Zoe\u0308.jpg") }, new Item?[] { null }));

    [Fact]
    public Task Each_wrong_response_differs_and_the_writer_keeps_its_leadership() => GrainScheduler.RunAsync(async () =>
    {
        await _cluster.DriveAsync(_world.ProvisionAsync());
        await ChangeAsync(StateWorld.NewContact("a"), StateWorld.NewContact("b"));
        _cluster.Time.Advance(TimeSpan.FromHours(2));
        var sync = new SyncRequest { Collection = CollectionId.Contacts, Since = 0 };
        var (page, delta) = ((await _cluster.DriveAsync(_grain.ListAsync(List, Stop)))!, (await _cluster.DriveAsync(_grain.SyncAsync(sync, Stop)))!);
        var (items, all) = (page.Items, await _cluster.DriveAsync(_grain.GetCollectionsAsync(Stop)));
        await ChangeAsync(StateWorld.NewContact("c"));
        var head = _world.Ledger.Blobs.Keys.Head.Key.Value;
        var promised = _cluster.RecordAt(0, head)!.Promised;
        (object First, object? Result)[] wrong =
        [
            (List, null),
            (List, page with { Items = [items[0]] }),
            (List, page with { Items = [items[0], items[1] with { Body = "BEGIN:VCAR?"u8.ToArray() }] }),
            (sync, null),
            (sync, delta with { Changes = [delta.Changes[0], delta.Changes[1] with { Info = null }] }),
            (sync, delta with { Changes = [delta.Changes[0]] }),
            (sync, delta with { Sequence = delta.Sequence + 1 }),
            (sync, delta with { Token = SyncTokenState.TooOld }),
            (CollectionId.Contacts, new[] { items[0], null }),
            (CollectionId.Contacts, new[] { items[0], items[1] with { Info = items[1].Info with { ETag = new ETag(new string('0', ETag.Length)) } } }),
            (Stop, all.Skip(1).ToList()),
        ];

        Assert.Equal((4, 0), await CompareAsync(Sample(List, page), Sample(sync, delta), Sample(CollectionId.Contacts, items), Sample(Stop, all)));
        foreach (var (first, result) in wrong)
            Assert.Equal((0, 1), await CompareAsync(Sample(first, result)));
        Assert.Equal(promised, _cluster.RecordAt(0, head)!.Promised);
    });

    [Fact]
    public Task Response_from_before_a_burst_of_changes_is_left_undecided() => GrainScheduler.RunAsync(async () =>
    {
        await _cluster.DriveAsync(_world.ProvisionAsync());
        var sample = Sample(CollectionId.Contacts, await _cluster.DriveAsync(_grain.GetItemsAsync(CollectionId.Contacts, Names, Stop)));
        await _cluster.DriveAsync(Task.WhenAll(Enumerable.Range(0, ReadComparison.MaximumEntries + 5)
            .Select(number => _grain.ChangeAsync(NewRequest(StateWorld.NewContact("a", body: $"{number}")), Stop))));

        Assert.Equal((0, 0), await CompareAsync(sample));
    });

    [Fact]
    public Task Comparisons_stop_when_their_budget_is_spent() => GrainScheduler.RunAsync(async () =>
    {
        await _cluster.DriveAsync(_world.ProvisionAsync());
        ReadSample[] samples = [Sample(List, await _cluster.DriveAsync(_grain.ListAsync(List, Stop)))];
        var comparison = new ReadComparison(_world.Ledger.Settings);

        var results = await _cluster.DriveAsync(
            Task.WhenAll(Enumerable.Range(0, 200).Select(_ => comparison.RunAsync(RolloutPlanTests.Running, samples, Stop))));

        Assert.InRange(results.Sum(result => result.Same), 1, 128);
    });

    public ValueTask DisposeAsync() => _grain.DisposeAsync();

    private static ReadSample Sample(object first, object? result) => ReadSample.Of("ann", first, Names, result)!;

    private static Change NewChange(Random random) => random.Next(8) switch
    {
        0 => new DeleteItem { Collection = CollectionId.Contacts, Name = Names[random.Next(2)] },
        1 => new CreateCollection { Collection = Folder },
        2 => new DeleteCollection { Collection = Folder },
        3 => new PutItem { Collection = Folder, Name = Names[random.Next(2)], ContentType = "image/jpeg", Body = [(byte)random.Next(256)] },
        _ => StateWorld.NewContact($"{(char)('a' + random.Next(5))}", body: new string('x', random.Next(1, 4_000))),
    };

    private async Task<ReadSample> ReadAsync(Random random, Dictionary<CollectionId, SyncRequest> tokens)
    {
        var collection = new[] { CollectionId.Contacts, CollectionId.Contacts, CollectionId.Photos, Folder }[random.Next(4)];
        var list = new ListRequest { Collection = collection, Limit = random.Next(1, 6), WithBodies = random.Next(2) == 0 };
        switch (random.Next(4))
        {
            case 0:
                return Sample(list, await _cluster.DriveAsync(_grain.ListAsync(list, Stop)));
            case 1:
                return Sample(collection, await _cluster.DriveAsync(_grain.GetItemsAsync(collection, Names, Stop)));
            case 2:
                IReadOnlyList<CollectionInfo> all = await _cluster.DriveAsync(_grain.GetCollectionsAsync(Stop));
                return Sample(Stop, all);
            default:
                var sync = tokens.GetValueOrDefault(collection) ?? new SyncRequest { Collection = collection, Since = 0, Limit = 2 };
                var page = await _cluster.DriveAsync(_grain.SyncAsync(sync, Stop));
                tokens[collection] = page is null ? sync : sync.After(page);
                return Sample(sync, page);
        }
    }

    private ChangeRequest NewRequest(params Change[] changes) =>
        new() { RequestId = new RequestId(_cluster.Ids.NextId()), Device = SubscriberWorld.Device, Changes = changes };

    private Task<ChangeResult> ChangeAsync(params Change[] changes) => _cluster.DriveAsync(_grain.ChangeAsync(NewRequest(changes), Stop));

    private async Task<(int Same, int Different)> CompareAsync(params ReadSample[] samples)
    {
        var comparison = new ReadComparison(_world.Ledger.Settings with { Regions = _cluster.NewProcess() });
        var found = await _cluster.DriveAsync(comparison.RunAsync(RolloutPlanTests.Running with { Version = "1.0" }, samples, Stop));
        Assert.Equal(found.Different > 0, found.Fault is not null);
        return (found.Same, found.Different);
    }
}
