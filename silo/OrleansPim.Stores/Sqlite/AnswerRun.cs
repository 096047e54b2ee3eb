using OrleansPim.Replication.Stores;

namespace OrleansPim.Stores.Sqlite;

/// <summary>A thread pool work item that completes the requests of one batch.</summary>
/// <param name="requests">The requests to complete, in order.</param>
/// <param name="failure">What went wrong; <see langword="null"/> if nothing did.</param>
/// <remarks>
/// One work item serves many callers, because waking a thread for each is a large part of a small commit's cost. Continuations run inline
/// unless the caller has its own scheduler, as a grain does. So each work item is kept small, and several may run concurrently.
/// </remarks>
internal sealed class AnswerRun(IStoreRequest[] requests, RegionUnavailableException? failure) : IThreadPoolWorkItem
{
    /// <summary>The maximum number of requests per work item.</summary>
    public const int MaximumRequests = 32;

    /// <summary>Queues the completion of all the requests.</summary>
    public static void Start(IReadOnlyList<IStoreRequest> answered, RegionUnavailableException? failure)
    {
        foreach (var run in answered.Chunk(MaximumRequests))
            ThreadPool.UnsafeQueueUserWorkItem(new AnswerRun(run, failure), preferLocal: false);
    }

    /// <inheritdoc/>
    public void Execute()
    {
        foreach (var request in requests)
        {
            if (failure is null)
                request.Confirm();
            else
                request.Fail(failure);
        }
    }
}
