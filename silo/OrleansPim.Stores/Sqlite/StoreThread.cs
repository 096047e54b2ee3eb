namespace OrleansPim.Stores.Sqlite;

/// <summary>A dedicated thread whose end can be awaited.</summary>
/// <remarks>SQLite blocks its caller during disk I/O, so it must not run on the thread pool.</remarks>
internal sealed class StoreThread
{
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private StoreThread()
    {
    }

    /// <summary>Completes when the thread has ended; never fails.</summary>
    public Task Ended => _ended.Task;

    /// <summary>Starts a thread.</summary>
    /// <param name="name">The thread's name.</param>
    /// <param name="work">The thread's body, which must not throw.</param>
    public static StoreThread Start(string name, Action work)
    {
        var started = new StoreThread();
        var thread = new Thread(() =>
        {
            work();
            started._ended.SetResult();
        })
        { IsBackground = true, Name = name };
        thread.UnsafeStart();
        return started;
    }
}
