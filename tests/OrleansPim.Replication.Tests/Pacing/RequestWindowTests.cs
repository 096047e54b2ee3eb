using OrleansPim.Replication.Pacing;

namespace OrleansPim.Tests.Replication.Pacing;

public sealed class RequestWindowTests
{
    [Fact]
    public async Task Window_grows_while_blobs_are_as_quick_as_ever_and_shrinks_once_they_queue()
    {
        var window = RequestWindow.ForBackground();
        await RunAsync(window, blobs: 2_000, milliseconds: 10);
        Assert.Equal(RequestWindow.BackgroundMaximum, window.Size);

        await RunAsync(window, blobs: 1_000, milliseconds: 100);
        Assert.Equal(RequestWindow.BackgroundMinimum, window.Size);

        await RunAsync(window, blobs: 2_000, milliseconds: 10);
        Assert.Equal(RequestWindow.BackgroundMaximum, window.Size);
    }

    [Fact]
    public async Task No_more_are_under_way_than_the_window_holds()
    {
        var window = RequestWindow.ForBackground();
        await RunAsync(window, blobs: 2_000, milliseconds: 10);
        await RunAsync(window, blobs: 1_000, milliseconds: 100);
        for (var count = 0; count < window.Size; count++)
            Assert.True(window.EnterAsync(CancellationToken.None).IsCompletedSuccessfully);

        var next = window.EnterAsync(CancellationToken.None);
        Assert.False(next.IsCompleted);

        window.CountLatency(TimeSpan.FromMilliseconds(100));
        window.Leave();
        await next;
    }

    /// <summary>An item that succeeds between two checks of the loop must not count as a failure, or the remaining items would be skipped.</summary>
    [Fact]
    public async Task Nothing_is_left_out_however_many_end_at_the_same_moment()
    {
        var window = RequestWindow.ForBackground();
        var items = Enumerable.Range(0, 200).ToList();
        for (var round = 0; round < 200; round++)
        {
            var done = 0;
            await window.ForEachAsync(items, TimeProvider.System, _ => Task.Run(() => Interlocked.Increment(ref done)), CancellationToken.None);
            Assert.Equal(items.Count, done);
        }
    }

    [Fact]
    public async Task Nothing_new_is_begun_after_a_failure_and_the_failure_is_told()
    {
        var window = RequestWindow.ForBackground();
        var begun = 0;

        await Assert.ThrowsAsync<InvalidOperationException>(() => window.ForEachAsync(
            Enumerable.Range(0, 1_000).ToList(),
            TimeProvider.System,
            item => Interlocked.Increment(ref begun) == 1 ? Task.FromException(new InvalidOperationException()) : Task.CompletedTask,
            CancellationToken.None));

        Assert.Equal(1, begun);
    }

    private static async Task RunAsync(RequestWindow window, int blobs, int milliseconds)
    {
        for (var blob = 0; blob < blobs; blob++)
        {
            await window.EnterAsync(CancellationToken.None);
            window.CountLatency(TimeSpan.FromMilliseconds(milliseconds));
            window.Leave();
        }
    }
}
