using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Sync;
using OrleansPim.Grains.Subscribers;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Grains.Subscribers;

namespace OrleansPim.Tests.Silo.Rollouts;

/// <summary>Goal: a stop moves held subscribers too, and the move lifts no hold. Method: two real grains, and the context of a migration.</summary>
public sealed class MovedHoldTests
{
    [Fact]
    public Task Subscriber_whose_device_has_seen_lost_entries_is_still_on_hold_after_a_move() => GrainScheduler.RunAsync(async () =>
    {
        var (cluster, stop, migration) = (new SimulatedCluster(regions: 3, seed: 54), TestContext.Current.CancellationToken, new Migration());
        var world = new SubscriberWorld(cluster);
        await cluster.DriveAsync(world.ProvisionAsync());
        var seen = await cluster.DriveAsync(world.SightingAsync(sequence: 9));
        await using var before = NewGrain();
        await using var after = NewGrain();
        var sync = new SyncRequest { Collection = CollectionId.Contacts, Epoch = seen.Epoch, Since = seen.Sequence };
        await Assert.ThrowsAsync<UnavailableException>(() => cluster.DriveAsync(before.SyncAsync(sync, stop)));

        before.OnDehydrate(migration);
        after.OnRehydrate(migration);

        Assert.True((await Assert.ThrowsAsync<UnavailableException>(() => cluster.DriveAsync(after.GetCollectionsAsync(stop)))).IsOnHold);

        SubscriberGrain NewGrain() => new(world.Ledger.Id, world.Ledger.Settings, world.Ledger.Instruments, new NoWitness(), world.Silos);
    });

    private sealed class Migration : IDehydrationContext, IRehydrationContext
    {
        private readonly Dictionary<string, byte[]> _values = [];

        public IEnumerable<string> Keys => _values.Keys;

        public void AddBytes(string key, ReadOnlySpan<byte> value) => _values.Add(key, value.ToArray());

        public bool TryGetBytes(string key, out ReadOnlySequence<byte> value)
        {
            value = new ReadOnlySequence<byte>(_values.GetValueOrDefault(key, []));
            return _values.ContainsKey(key);
        }

        public void AddBytes<T>(string key, Action<T, IBufferWriter<byte>> valueWriter, T value) => throw new NotSupportedException();

        public bool TryAddValue<T>(string key, T? value) => throw new NotSupportedException();

        public bool TryGetValue<T>(string key, [NotNullWhen(true)] out T? value) => throw new NotSupportedException();
    }
}
