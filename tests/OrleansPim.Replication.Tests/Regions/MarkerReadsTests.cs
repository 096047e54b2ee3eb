using System.Threading.Channels;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Stores;
using OrleansPim.TestKit.Regions;

namespace OrleansPim.Tests.Replication.Regions;

/// <summary>Goal: concurrent callers share a marker read, but never one that began before their call. Method: a store whose responses are held.</summary>
public sealed class MarkerReadsTests
{
    private readonly SimulatedCluster _cluster = new(3, seed: 19);
    private readonly SlowStore _store;
    private readonly Region _region;

    public MarkerReadsTests()
    {
        _store = new SlowStore(_cluster.Stores[0]);
        _region = _cluster.NewProcess(_cluster.Seals, _ => _store).Regions[0];
    }

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_hundred_waiting_callers_share_one_read()
    {
        var callers = Ask(MarkerReads.MaximumInFlight + 100);

        for (var read = 0; read <= MarkerReads.MaximumInFlight; read++)
            (await _store.NextAsync()).SetResult();

        Assert.All(await Task.WhenAll(callers), Assert.True);
        Assert.Equal(MarkerReads.MaximumInFlight + 1, _store.Reads);
    }

    [Fact]
    public async Task A_caller_never_gets_a_read_that_began_before_its_call()
    {
        var before = Ask(MarkerReads.MaximumInFlight + 3);
        (await _store.NextAsync()).SetResult();
        var held = new List<TaskCompletionSource>();
        while (held.Count < MarkerReads.MaximumInFlight)
            held.Add(await _store.NextAsync());

        // All reads in flight, the shared one included, have seen the marker.
        _cluster.Wipe(0);
        var after = Ask(10);
        held.ForEach(read => read.SetResult());
        (await _store.NextAsync()).SetResult();

        Assert.All(await Task.WhenAll(before), Assert.True);
        Assert.All(await Task.WhenAll(after), Assert.False);
    }

    [Fact]
    public async Task A_failed_read_fails_its_callers_and_is_not_taken_for_a_missing_marker()
    {
        var callers = Ask(MarkerReads.MaximumInFlight + 5);

        for (var read = 0; read <= MarkerReads.MaximumInFlight; read++)
            (await _store.NextAsync()).SetException(new RegionUnavailableException(RegionFailure.Busy, "Busy."));

        foreach (var caller in callers)
            Assert.Equal(RegionFailure.Busy, (await Assert.ThrowsAsync<RegionUnavailableException>(() => caller)).Reason);
    }

    [Fact]
    public async Task Callers_that_give_up_leave_the_others_their_read_and_free_their_places()
    {
        using var queued = new CancellationTokenSource();
        using var reading = new CancellationTokenSource();
        var first = Ask(MarkerReads.MaximumInFlight);
        Task[] impatient = [HasMarkerAsync(queued.Token), HasMarkerAsync(reading.Token)];
        var patient = HasMarkerAsync(Stop);

        await queued.CancelAsync();
        for (var read = 0; read < MarkerReads.MaximumInFlight; read++)
            (await _store.NextAsync()).SetResult();
        await _store.NextAsync();
        await reading.CancelAsync();
        (await _store.NextAsync()).SetResult();

        Assert.True(await patient);
        await Task.WhenAll(first);
        foreach (var caller in impatient)
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => caller);
        var reads = _store.Reads;
        Assert.Equal(Ask(MarkerReads.MaximumInFlight).Length, _store.Reads - reads);
    }

    private Task<bool>[] Ask(int callers) => [.. Enumerable.Range(0, callers).Select(_ => HasMarkerAsync(Stop))];

    private Task<bool> HasMarkerAsync(CancellationToken cancellationToken) =>
        ReplicaReader.HasMarkerAsync(_region, _region.Standing, cancellationToken).AsTask();

    /// <summary>Reads at once, and responds when the test says so.</summary>
    private sealed class SlowStore(IRegionStore store) : IRegionStore
    {
        private readonly Channel<TaskCompletionSource> _held = Channel.CreateUnbounded<TaskCompletionSource>();
        private int _reads;

        public int Reads => Volatile.Read(ref _reads);

        public Task<TaskCompletionSource> NextAsync() => _held.Reader.ReadAsync(Stop).AsTask();

        public async ValueTask<Blob?> ReadAsync(BlobKey key, CancellationToken cancellationToken)
        {
            Interlocked.Increment(ref _reads);
            var blob = await store.ReadAsync(key, cancellationToken);
            var response = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _held.Writer.TryWrite(response);
            await response.Task.WaitAsync(cancellationToken);
            return blob;
        }

        public ValueTask<BlobVersion?> TryWriteAsync(BlobKey key, ReadOnlyMemory<byte> content, BlobVersion? expected, CancellationToken cancellationToken) =>
            store.TryWriteAsync(key, content, expected, cancellationToken);

        public ValueTask<bool> TryDeleteAsync(BlobKey key, BlobVersion expected, CancellationToken cancellationToken) =>
            store.TryDeleteAsync(key, expected, cancellationToken);

        public ValueTask<BlobPage> ListAsync(string prefix, BlobKey? after, int limit, CancellationToken cancellationToken) =>
            store.ListAsync(prefix, after, limit, cancellationToken);

        public ValueTask CreateAsync(CancellationToken cancellationToken) => store.CreateAsync(cancellationToken);
    }
}
