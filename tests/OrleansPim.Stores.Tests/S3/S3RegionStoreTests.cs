using OrleansPim.Replication.Stores;
using OrleansPim.Stores.S3;
using OrleansPim.TestKit.S3;

namespace OrleansPim.Tests.Stores.S3;

/// <summary>Goal: an S3 bucket is a region store. Method: the contract, on a real SeaweedFS.</summary>
[Trait("Category", "Slow")]
public sealed class S3RegionStoreTests(S3Fixture s3) : RegionStoreContract
{
    private readonly List<S3RegionStore> _stores = [];
    private S3Process _server = null!;

    protected override int IncrementsPerWriter => 2;

    // SeaweedFS may admit only one racer after each of its growing pauses (see RaceSize), so the last of 32 would come close to the network timeout.
    protected override int Racers => 8;

    public override async ValueTask InitializeAsync()
    {
        _server = await s3.GetAsync();
        await base.InitializeAsync();
    }

    public override async ValueTask DisposeAsync()
    {
        foreach (var store in _stores)
            store.Dispose();
        await base.DisposeAsync();
    }

    // SeaweedFS makes the losers of a race sleep for seconds, so these probes have a single racer. S3ProbeTests runs the race.
    protected override IRegionStore NewMissingStore()
    {
        var options = S3Fixture.OptionsOf(_server.Endpoint, s3.NewName());
        (options.AccessKey, options.MayCreateBucket) = (S3Process.AdminKey, true);
        var store = new S3RegionStore(options, transport: null, new PatientClock(), racers: 1);
        _stores.Add(store);
        return store;
    }

    // A writer may lose SeaweedFS's lock to all others in turn. That can exceed a minute, which is the longest timeout that the options allow.
    private sealed class PatientClock : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, dueTime >= TimeSpan.FromMinutes(1) ? 5 * dueTime : dueTime, period);
    }
}
