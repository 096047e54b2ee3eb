using OrleansPim.Replication.Repair.Rebuild;

namespace OrleansPim.Tests.Replication.Repair.Rebuild;

public sealed class RebuildPaceTests
{
    [Fact]
    public async Task Window_grows_while_blobs_are_as_quick_as_ever_and_shrinks_once_they_queue()
    {
        using var pace = new RebuildPace();
        await RunAsync(pace, blobs: 2_000, milliseconds: 10);
        Assert.Equal(RebuildPace.Maximum, pace.Window);

        await RunAsync(pace, blobs: 1_000, milliseconds: 100);
        Assert.Equal(RebuildPace.Minimum, pace.Window);

        await RunAsync(pace, blobs: 2_000, milliseconds: 10);
        Assert.Equal(RebuildPace.Maximum, pace.Window);
    }

    [Fact]
    public async Task No_more_are_under_way_than_the_window_holds()
    {
        using var pace = new RebuildPace();
        await RunAsync(pace, blobs: 2_000, milliseconds: 10);
        await RunAsync(pace, blobs: 1_000, milliseconds: 100);
        for (var count = 0; count < pace.Window; count++)
            Assert.True(pace.EnterAsync().IsCompletedSuccessfully);

        var next = pace.EnterAsync();
        Assert.False(next.IsCompleted);

        pace.Leave(TimeSpan.FromMilliseconds(100));
        await next;
    }

    /// <summary>
    /// Found by measuring a rebuild: a blob that ended well between two looks of the loop was taken for a failure, and the rest was left out
    /// without a word. A region voted with blanks in the place of a seventh of its records, and a region that left kept records that a sleeper could count.
    /// </summary>
    [Fact]
    public async Task Nothing_is_left_out_however_many_end_at_the_same_moment()
    {
        using var pace = new RebuildPace();
        var items = Enumerable.Range(0, 200).ToList();
        for (var round = 0; round < 200; round++)
        {
            var done = 0;
            await pace.ForEachAsync(items, TimeProvider.System, _ => Task.Run(() => Interlocked.Increment(ref done)), CancellationToken.None);
            Assert.Equal(items.Count, done);
        }
    }

    [Fact]
    public async Task Nothing_new_is_begun_after_a_failure_and_the_failure_is_told()
    {
        using var pace = new RebuildPace();
        var begun = 0;

        await Assert.ThrowsAsync<InvalidOperationException>(() => pace.ForEachAsync(
            Enumerable.Range(0, 1_000).ToList(),
            TimeProvider.System,
            item => Interlocked.Increment(ref begun) == 1 ? Task.FromException(new InvalidOperationException()) : Task.CompletedTask,
            CancellationToken.None));

        Assert.Equal(1, begun);
    }

    private static async Task RunAsync(RebuildPace pace, int blobs, int milliseconds)
    {
        for (var blob = 0; blob < blobs; blob++)
        {
            await pace.EnterAsync();
            pace.Leave(TimeSpan.FromMilliseconds(milliseconds));
        }
    }
}
