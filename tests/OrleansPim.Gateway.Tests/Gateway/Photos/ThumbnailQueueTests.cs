using OrleansPim.Contracts.Limits;
using OrleansPim.Gateway.Photos;
using OrleansPim.Gateway.Requests.Limits;
using OrleansPim.TestKit;

namespace OrleansPim.Tests.Gateway.Photos;

/// <summary>Goal: subscribers take turns at decoders that fit into memory. Method: jobs that the test releases, and sizes of real containers.</summary>
public sealed class ThumbnailQueueTests
{
    private readonly CpuShares _shares = new(new TestClock(), processors: 2);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Job_of_another_subscriber_goes_ahead_of_a_backlog()
    {
        var workers = new CpuWorkers(workers: 1);
        var (first, started) = (new TaskCompletionSource<int>(), 0);
        var running = RunAsync(workers, "eve", () => first.Task, Stop);
        var backlog = Enumerable.Range(0, 100).Select(_ => RunAsync(workers, "eve", CountAsync, Stop)).ToList();
        var other = RunAsync(workers, "ann", CountAsync, Stop);
        Assert.Equal(0, started);

        first.SetResult(0);

        Assert.Equal(1, await other);
        Assert.Equal(101, (await Task.WhenAll([running, .. backlog])).Max());

        Task<int> CountAsync() => Task.FromResult(Interlocked.Increment(ref started));
    }

    [Fact]
    public async Task Cancelled_and_failed_jobs_give_their_turns_back()
    {
        var workers = new CpuWorkers(workers: 1);
        using var gone = new CancellationTokenSource();
        var first = new TaskCompletionSource<int>();
        var failing = RunAsync(workers, "eve", () => first.Task, Stop);
        var cancelled = Task.WhenAll(RunAsync(workers, "eve", () => first.Task, gone.Token), RunAsync(workers, "ann", () => first.Task, gone.Token));

        await gone.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        first.SetException(new PictureException("The photo is damaged."));
        await Assert.ThrowsAsync<PictureException>(() => failing);

        Assert.Equal(1, await RunAsync(workers, "eve", () => Task.FromResult(1), Stop));
        Assert.Equal(2, await RunAsync(workers, "ann", () => Task.FromResult(2), Stop));
    }

    [Theory, InlineData(256, 32, 1), InlineData(1_536, 32, 1), InlineData(6_144, 32, 5), InlineData(65_536, 32, 16), InlineData(65_536, 1, 1)]
    public void Number_of_decoders_follows_from_memory_and_processors(long heapMiB, int processors, int expected) =>
        Assert.Equal(expected, ThumbnailLimits.Decoders(heapMiB * 1024 * 1024, processors));

    // Each job takes 30 ms.
    private async Task<int> RunAsync(CpuWorkers workers, string subscriber, Func<Task<int>> job, CancellationToken cancellationToken)
    {
        using var use = _shares.Begin();
        use.Payer = new CpuPayer(subscriber, CpuPayerKind.Photos);
        return await workers.RunAsync(
            () =>
            {
                use.Add(TimeSpan.FromMilliseconds(30));
                return job();
            },
            cancellationToken);
    }
}
