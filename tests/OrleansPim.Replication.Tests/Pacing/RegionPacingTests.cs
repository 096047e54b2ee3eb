using OrleansPim.Replication.Pacing;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Stores;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Simulation;
using OrleansPim.TestKit.Stores;

namespace OrleansPim.Tests.Replication.Pacing;

/// <summary>Goal: a repeated write has a true outcome, and the concurrency follows the store. Method: a throttle on a simulated clock.</summary>
public sealed class RegionPacingTests
{
    private static readonly BlobKey Key = new("heads/ann");

    private readonly SimulatedRun _run = new();
    private readonly SimulatedRegionStore _store = SimulatedRegionStore.CreateEmpty();
    private readonly Throttle _writes;
    private readonly IRegionStore _paced;

    public RegionPacingTests()
    {
        _writes = _run.NewThrottle();
        _paced = new RegionPacing(_run.Time, new SeededIdSource(70), TimeSpan.FromSeconds(5))
            .Add(new RegionName("r0"), new ThrottledRegionStore(_store, _run.NewThrottle(), _writes));
    }

    private static CancellationToken Stop => CancellationToken.None;

    [Theory, InlineData(RegionFailure.Busy), InlineData(RegionFailure.TimedOut), InlineData(RegionFailure.Unreachable)]
    public void Write_that_landed_although_it_failed_is_a_success(RegionFailure failure) => _run.Run(async () =>
    {
        var writing = WriteWithLostResponseAsync(failure);
        await Task.Delay(TimeSpan.FromMilliseconds(30), _run.Time);
        _writes.Share = 0;

        Assert.Equal((await _store.ReadAsync(Key, Stop))!.Value.Version, await writing);
    });

    [Fact]
    public void Write_that_landed_and_was_overwritten_is_never_reported_as_not_written() => _run.Run(async () =>
    {
        var writing = WriteWithLostResponseAsync(RegionFailure.Busy);
        await Task.Delay(TimeSpan.FromMilliseconds(30), _run.Time);
        await _store.TryWriteAsync(Key, new byte[] { 2 }, (await _store.ReadAsync(Key, Stop))!.Value.Version, Stop);
        _writes.Share = 0;

        await Assert.ThrowsAsync<RegionUnavailableException>(() => writing);
    });

    [Fact]
    public void First_attempt_that_loses_is_a_lost_race() => _run.Run(async () =>
    {
        await _store.TryWriteAsync(Key, new byte[] { 1 }, expected: null, Stop);

        Assert.Null(await _paced.TryWriteAsync(Key, new byte[] { 1 }, expected: null, Stop));
    });

    /// <summary>Otherwise a restore would give up a second, busy region, and be left without a quorum.</summary>
    [Fact]
    public void Store_that_refuses_its_credential_is_not_reliable() => _run.Run(async () =>
    {
        var pace = new StorePace("Region r0", _run.Time, new SeededIdSource(70), static message => new IOException(message));
        await pace.SendAsync(isWrite: true, static () => Task.FromResult(0), static _ => null, Stop);
        Assert.True(pace.IsReliable);

        await Assert.ThrowsAsync<IOException>(() => pace.SendAsync<int>(
            isWrite: true, static () => throw new IOException(), static _ => new StoreFailure(StoreAnswer.Misconfigured, "403", null), Stop));

        Assert.False(pace.IsReliable);
    });

    [Fact]
    public void Window_halves_under_overload_and_grows_slowly_although_a_fifth_is_still_refused() => _run.Run(async () =>
    {
        var window = RequestWindow.ForStore();
        await SendRoundsAsync(window, rounds: 3, refusedOfFive: 5);
        Assert.Equal(RequestWindow.MaximumSize / 8, window.Size);

        await SendRoundsAsync(window, rounds: 4, refusedOfFive: 1);
        Assert.InRange(window.Size, 33, 40);

        await SendRoundsAsync(window, rounds: 200, refusedOfFive: 1);
        Assert.Equal(RequestWindow.MaximumSize, window.Size);
    });

    [Fact]
    public void Canceled_wait_takes_no_place_in_the_window() => _run.Run(async () =>
    {
        var window = RequestWindow.ForStore();
        await Task.WhenAll(Enumerable.Range(0, RequestWindow.MaximumSize).Select(_ => window.EnterAsync(Stop)));
        using var stop = new CancellationTokenSource(TimeSpan.FromSeconds(1), _run.Time);
        var (canceled, next) = (window.EnterAsync(stop.Token), window.EnterAsync(Stop));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => canceled);
        Assert.False(next.IsCompleted);

        window.Leave();

        await next;
    });

    // Each round fills the window.
    private static async Task SendRoundsAsync(RequestWindow window, int rounds, int refusedOfFive)
    {
        for (var round = 0; round < rounds; round++)
        {
            var tickets = await Task.WhenAll(Enumerable.Range(0, window.Size).Select(_ => window.EnterAsync(Stop)));
            foreach (var (index, ticket) in tickets.Index())
            {
                window.Count(ticket, isRefused: index % 5 < refusedOfFive);
                window.Leave();
            }
        }
    }

    private Task<BlobVersion?> WriteWithLostResponseAsync(RegionFailure failure)
    {
        (_writes.Share, _writes.LandedShare, _writes.Failure) = (1, 1, failure);
        return _paced.TryWriteAsync(Key, new byte[] { 1 }, expected: null, Stop).AsTask();
    }
}
