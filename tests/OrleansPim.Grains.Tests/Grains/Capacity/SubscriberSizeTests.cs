using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Grains.State;
using OrleansPim.Grains.Subscribers;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Grains.Access;
using OrleansPim.Tests.Grains.State;

namespace OrleansPim.Tests.Grains.Capacity;

/// <summary>Goal: what a silo acknowledges it can load, and deleting data makes loading cheaper. Method: real grains that grow to a small budget.</summary>
public sealed class SubscriberSizeTests
{
    private const long Budget = 1 << 20;
    private static readonly CancellationToken Never = CancellationToken.None;
    private static readonly CollectionId Old = new(CollectionKind.AddressBook, "old");

    private readonly SimulatedCluster _cluster = new(3, seed: 45);
    private readonly SiloWorld _silo;

    public SubscriberSizeTests() => _silo = new SiloWorld(_cluster, Budget);

    // Names outside ASCII are never packed.
    [Theory, InlineData("a"), InlineData("ü")]
    public Task Write_that_would_make_the_subscriber_unloadable_is_refused_and_the_rest_can_be_read(string prefix) => GrainScheduler.RunAsync(async () =>
    {
        await _silo.FillAsync(contacts: 0);
        var grain = _silo.Activate();

        var (stored, refusal) = await GrowAsync(_silo, grain, CollectionId.Contacts, prefix, 2_000);

        Assert.Equal((LimitKind.Memory, Budget / 2), (refusal?.Limit?.Kind, refusal?.Limit?.Maximum));
        Assert.InRange(stored, 400, 500);
        foreach (var number in Enumerable.Range(0, stored))
        {
            Assert.True((await _silo.ChangeAsync(grain, Contact(CollectionId.Contacts, prefix, number))).IsCommitted);
            if (number % 50 == 0)
                Assert.Equal(stored, await CountColdAsync());
        }
    });

    [Fact]
    public Task Overwrite_that_could_not_be_read_back_is_refused_although_the_index_loads() => GrainScheduler.RunAsync(async () =>
    {
        await new SiloWorld(_cluster).FillAsync(contacts: 1_500);
        await Assert.ThrowsAsync<UnavailableException>(CountColdAsync);

        Assert.Equal(LimitKind.Memory, (await _silo.ChangeAsync(_silo.Activate(), SiloWorld.NewContact(1))).Refusal?.Limit?.Kind);
    });

    [Fact]
    public Task Copy_of_a_collection_counts_with_all_its_items() => GrainScheduler.RunAsync(async () =>
    {
        await _silo.FillAsync(contacts: 300);
        var copy = new TransferCollection { Collection = CollectionId.Contacts, Destination = Old, Copy = true };

        Assert.Equal(LimitKind.Memory, (await _silo.ChangeAsync(_silo.Activate(), copy)).Refusal?.Limit?.Kind);
    });

    [Fact]
    public Task Subscriber_cannot_restore_more_than_can_be_loaded() => GrainScheduler.RunAsync(async () =>
    {
        await _silo.FillAsync(contacts: 0);
        var grain = _silo.Activate();
        await _silo.ChangeAsync(grain, new CreateCollection { Collection = Old });
        await GrowAsync(_silo, grain, Old, "a", 400);
        var before = (await _silo.ChangeAsync(grain, new DeleteCollection { Collection = Old })).Sequence - 1;
        await GrowAsync(_silo, grain, CollectionId.Contacts, "b", 400);
        var phone = await CredentialWorld.CredentialAsync(grain, new DeviceId("phone"));

        var both = new RestoreRequest { Sequence = before, OnlyMissing = true };
        Assert.Equal(InvalidReason.MemoryLimit, await CredentialWorld.RefusalAsync(phone, () => grain.RestoreAsync(both, Never)));

        await CredentialWorld.CallAsync(phone, () => grain.RestoreAsync(new RestoreRequest { Sequence = before }, Never));
        Assert.Equal(400, (await grain.GetCollectionsAsync(Never)).Sum(collection => collection.ItemCount));
    });

    [Theory, InlineData("a"), InlineData("ü")]
    public Task Subscriber_above_the_budget_can_revoke_and_delete_and_is_then_readable(string prefix) => GrainScheduler.RunAsync(async () =>
    {
        var larger = new SiloWorld(_cluster);
        await larger.FillAsync(contacts: 10);
        var grown = larger.Activate();
        var stolen = (await grown.AddDeviceAsync(new RequestId(_cluster.Ids.NextId()), new DeviceId("stolen"), Never)).Credential!;
        await larger.ChangeAsync(grown, new CreateCollection { Collection = Old });
        await GrowAsync(larger, grown, Old, prefix, 1_500);
        await grown.OnDeactivateAsync(default, Never);
        await Assert.ThrowsAsync<UnavailableException>(CountColdAsync);

        Assert.Equal(2, (await RunColdAsync(grain => grain.GetAccessAsync(Never))).Devices.Count);
        Assert.True(await RunColdAsync(grain => grain.RevokeDeviceAsync(new RequestId(_cluster.Ids.NextId()), stolen.Device, Never)));
        Assert.Null((await RunColdAsync(grain => grain.AuthenticateAsync(stolen.Password, Never))).Device);
        Assert.True((await RunColdAsync(grain => _silo.ChangeAsync(grain, new DeleteCollection { Collection = Old }))).IsCommitted);

        Assert.Equal(10, await CountColdAsync());
    });

    [Theory, InlineData(1), InlineData(2)]
    public void Stored_length_bounds_the_snapshot_and_is_the_same_for_a_packed_state(int seed)
    {
        foreach (var state in (SubscriberState[])[StateWorld.WithEveryMutation(seed).State, StateWorld.WithTransfers(seed).State])
        {
            var unlisted = state.Stored.CalculateSize() + state.Devices.Values.Sum(one => one.CalculateSize())
                + state.Deletions.All.Sum(one => one.CalculateSize());
            var (length, packed) = (StateWorld.RecordsOf(state).Sum(record => record.Length), StateWorld.Pack(state).Build());

            Assert.InRange(state.StoredLength + unlisted, length, 2 * length);
            Assert.Equal(state.StoredLength - state.Requests.StoredLength, packed.StoredLength - packed.Requests.StoredLength);
        }
    }

    private static PutItem Contact(CollectionId collection, string prefix, int number) =>
        SiloWorld.NewContact(number) with { Collection = collection, Name = new ItemName($"{prefix}{number}") };

    private static async Task<(int Stored, ChangeRefusal? Refusal)> GrowAsync(SiloWorld silo, SubscriberGrain grain, CollectionId id, string prefix, int count)
    {
        for (var stored = 0; stored < count; stored += 10)
        {
            var result = await silo.ChangeAsync(grain, [.. Enumerable.Range(stored, 10).Select(number => Contact(id, prefix, number))]);
            if (result.Refusal is { } refusal)
                return (stored, refusal);
        }

        return (count, null);
    }

    // On a silo of its own, and without upkeep by the writer.
    private Task<int> CountColdAsync() => SiloWorld.CountAsync(new SiloWorld(_cluster, Budget).Activate());

    private async Task<T> RunColdAsync<T>(Func<SubscriberGrain, Task<T>> call)
    {
        await using var grain = _silo.Activate();
        var result = await call(grain);
        await grain.OnDeactivateAsync(default, Never);
        return result;
    }
}
