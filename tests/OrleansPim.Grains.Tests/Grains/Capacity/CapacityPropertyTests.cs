using OrleansPim.Contracts.Errors;
using OrleansPim.Grains.Capacity;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;

namespace OrleansPim.Tests.Grains.Capacity;

/// <summary>
/// Goal: the budget and the queue leak nothing, and serve a small subscriber whatever the others do. Method: seeded random loads, holds and long polls of
/// subscribers that never leave voluntarily, through the real admission, on a fake clock.
/// </summary>
public sealed class CapacityPropertyTests
{
    private const long Budget = 8 << 20;
    private const int OpenCapacity = 16;
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(50);

    private readonly SimulatedCluster _cluster = new(3, seed: 47);
    private readonly SiloCapacity _capacity;
    private readonly List<Subscriber> _subscribers = [];

    public CapacityPropertyTests() => _capacity = new SiloWorld(_cluster, Budget, OpenCapacity).Capacity;

    public static TheoryData<int> Seeds => SeedRows.UpTo(20);

    [Theory, MemberData(nameof(Seeds))]
    public Task Small_subscriber_is_always_served_and_nothing_leaks(int seed) => GrainScheduler.RunAsync(async () =>
    {
        var random = new Random(seed);
        var large = Enumerable.Range(0, 10).Select(_ => Add(Pin.None)).ToList();
        var (loads, small, revocations) = (new List<Task<bool>>(), new List<Task<bool>>(), new List<Task<bool>>());
        for (var step = 0; step < 1_000; step++)
        {
            if (large[random.Next(large.Count)] is { IsLoading: false } one && random.Next(3) == 0)
                loads.Add(one.LoadAsync(random.NextInt64(Budget / 16, 2 * Budget), (OpenPriority)random.Next(4), random.Next(40), random.Next(4) > 0));
            for (var count = random.Next(3); count > 0; count--)
                Add(random.Next(3) == 0 ? Pin.Hold : Pin.LongPoll).Residency.Touch();
            if (step % 10 == 0)
                small.Add(Add(Pin.None).LoadAsync(random.Next(150_000), random.Next(2) == 0 ? OpenPriority.Read : OpenPriority.Write, 2, isBusy: false));
            if (step % 100 == 50)
                revocations.Add(Add(Pin.None).LoadAsync(random.NextInt64(2 * Budget), OpenPriority.Revocation, 2, isBusy: false));
            await AdvanceAsync();
            Assert.InRange(_capacity.Queue.Running, 0, OpenCapacity + _capacity.Queue.MaximumUnits);
            if (revocations.TrueForAll(revocation => revocation.IsCompleted))
                Assert.InRange(_capacity.Memory.Charged, 0, Budget + (Budget / 10));
        }

        while (!loads.Concat(small).Concat(revocations).All(load => load.IsCompleted))
            await AdvanceAsync();
        Assert.DoesNotContain(false, await Task.WhenAll([.. small, .. revocations]));
        Assert.Equal(2, (await Task.WhenAll(loads)).Distinct().Count());
        _subscribers.ForEach(subscriber => subscriber.Residency.Dispose());
        Assert.Equal((0, 0, 0), (_capacity.Memory.Charged, _capacity.Queue.Running, _capacity.Queue.Length));

        // The shares are whole again too.
        Assert.True(_capacity.Memory.TryReserve(new MemoryBudget.Account(_ => { }), _capacity.Memory.LargeShare, OpenPriority.Read));
        Assert.All(Enumerable.Range(0, 3), _ => Assert.True(_capacity.Queue.TryEnter(OpenPriority.Read, OpenCapacity)!.Admitted.Task.IsCompleted));
    });

    private Subscriber Add(Pin pin)
    {
        _subscribers.Add(new Subscriber(_capacity, pin, _cluster.Time));
        return _subscribers[^1];
    }

    // All continuations run on this scheduler, so yielding lets them finish.
    private async Task AdvanceAsync()
    {
        _cluster.Time.Advance(Tick);
        for (var turn = 0; turn < 20; turn++)
            await Task.Yield();
    }

    private sealed class Subscriber
    {
        private readonly TimeProvider _time;
        private readonly SiloCapacity _capacity;
        private Admission? _admission;
        private Pin _pin;
        private long _bytes;
        private bool _isBusy;

        public Subscriber(SiloCapacity capacity, Pin pin, TimeProvider time)
        {
            (_capacity, _pin, _time) = (capacity, pin, time);
            Residency = new Residency(capacity, () => _bytes + (_admission?.Reserved ?? 0), () => _pin, cause => Task.FromResult(Evict(cause)));
        }

        public Residency Residency { get; }

        public bool IsLoading => _admission is not null;

        // Returns whether the load was admitted. A busy subscriber then declines every eviction until its next load.
        public async Task<bool> LoadAsync(long length, OpenPriority priority, int ticks, bool isBusy)
        {
            (_bytes, _isBusy) = (0, isBusy);
            Residency.Touch();
            _admission = Residency.Admit(priority);
            try
            {
                await _admission.BeforeHeadAsync();
                await _admission.BeforeLoadAsync(length);
                await Task.Delay(ticks * Tick, _time);
                _bytes = Math.Min(2 * length, _capacity.Memory.LargeShare - MemoryBudget.ActivationBytes);
                return true;
            }
            catch (UnavailableException)
            {
                return false;
            }
            finally
            {
                _admission.Dispose();
                _admission = null;
                Residency.Touch();
            }
        }

        private bool Evict(Eviction cause)
        {
            _pin = cause == Eviction.Forced ? Pin.None : _pin;
            if (IsLoading || _isBusy)
                return false;
            _bytes = 0;
            return _pin == Pin.None;
        }
    }
}
