using OrleansPim.Replication.Stores;

namespace OrleansPim.Stores.Sqlite;

/// <summary>The base class of store requests: a task for the caller, and the cancellation of the caller's wait.</summary>
/// <typeparam name="TResult">What the caller receives.</typeparam>
/// <remarks><see cref="Confirm"/> and <see cref="Fail"/> may run continuations inline, so store threads use <see cref="AnswerRun"/>.</remarks>
internal abstract class StoreRequest<TResult> : TaskCompletionSource<TResult>, IStoreRequest
{
    private CancellationTokenRegistration _registration;
    private TResult? _result;

    /// <inheritdoc/>
    public virtual int Length => 0;

    /// <inheritdoc/>
    public virtual bool MayCreate => false;

    /// <inheritdoc/>
    public bool IsAbandoned => Task.IsCompleted;

    /// <summary>Queues the request.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled already; nothing was sent.</exception>
    public ValueTask<TResult> SendAsync(BoundedQueue queue, CancellationToken cancellationToken)
    {
        // Without this check, the serving thread could run the request before the cancellation takes effect.
        if (cancellationToken.IsCancellationRequested)
            return ValueTask.FromCanceled<TResult>(cancellationToken);

        // The registration comes before the queue: afterwards the request belongs to the serving thread.
        _registration = cancellationToken.UnsafeRegister(
            static (request, token) => ((StoreRequest<TResult>)request!).Abandon(token), this);
        if (queue.TryAdd(this) is { } refusal)
            Fail(new RegionUnavailableException(RegionFailure.Unreachable, refusal));
        return new ValueTask<TResult>(Task);
    }

    /// <inheritdoc/>
    public void Run(BlobTable table) => _result = Execute(table);

    /// <inheritdoc/>
    public void Confirm()
    {
        Release();
        TrySetResult(_result!);
    }

    /// <inheritdoc/>
    public void Fail(RegionUnavailableException failure)
    {
        Release();
        // Every caller gets an exception of its own: a batch fails many, and each rethrow writes into the object.
        TrySetException(new RegionUnavailableException(failure.Reason, failure.Message, failure));
    }

    // Completes on the thread pool, so that the canceling thread does not run the caller's continuation.
    private void Abandon(CancellationToken token) => ThreadPool.UnsafeQueueUserWorkItem(
        static abandoned => abandoned.Request.TrySetCanceled(abandoned.Token), (Request: this, Token: token), preferLocal: false);

    /// <summary>Does the work.</summary>
    protected abstract TResult Execute(BlobTable table);

    /// <summary>Releases the request's resources.</summary>
    protected virtual void Release() => _registration.Unregister();
}

/// <summary>A queued store operation, as the serving thread sees it.</summary>
/// <remarks>The serving thread runs it, then either confirms or fails it, exactly once.</remarks>
internal interface IStoreRequest
{
    /// <summary>Bytes of content that the request holds.</summary>
    int Length { get; }

    /// <summary>Whether the store may be made for this request if it is missing.</summary>
    bool MayCreate { get; }

    /// <summary>Whether the caller stopped waiting.</summary>
    bool IsAbandoned { get; }

    /// <summary>Executes the operation. The caller receives the result only on <see cref="Confirm"/>.</summary>
    /// <exception cref="RegionUnavailableException">It could not be done.</exception>
    void Run(BlobTable table);

    /// <summary>Gives the result of <see cref="Run"/> to the caller.</summary>
    void Confirm();

    /// <summary>Gives a failure to the caller, whether the work was done or not.</summary>
    void Fail(RegionUnavailableException failure);
}

/// <summary>Reads one blob.</summary>
internal sealed class ReadRequest(BlobKey key) : StoreRequest<Blob?>
{
    /// <inheritdoc/>
    protected override Blob? Execute(BlobTable table) => table.Read(key);
}

/// <summary>Writes one blob if it has the expected version.</summary>
/// <remarks>Reads the caller's own buffer when its turn comes, which may be after the caller stopped waiting.</remarks>
internal sealed class WriteRequest(BlobKey key, ReadOnlyMemory<byte> content, BlobVersion? expected) : StoreRequest<BlobVersion?>
{
    /// <inheritdoc/>
    public override int Length => content.Length;

    /// <inheritdoc/>
    protected override BlobVersion? Execute(BlobTable table)
    {
        var version = table.NextVersion();
        var written = expected is { } known
            ? VersionNumber.TryParse(known, out var number) && table.TryUpdate(key, content.Span, number, version)
            : table.TryInsert(key, content.Span, version);
        return written ? version.ToBlobVersion() : null;
    }
}

/// <summary>Deletes one blob if it has the expected version.</summary>
internal sealed class DeleteRequest(BlobKey key, BlobVersion expected) : StoreRequest<bool>
{
    /// <inheritdoc/>
    protected override bool Execute(BlobTable table) =>
        VersionNumber.TryParse(expected, out var number) && table.TryDelete(key, number);
}

/// <summary>Reads one page of a listing.</summary>
internal sealed class ListRequest(string prefix, BlobKey? after, int limit) : StoreRequest<BlobPage>
{
    /// <inheritdoc/>
    protected override BlobPage Execute(BlobTable table) => table.List(prefix, after, limit);
}

/// <summary>Creates the store if it is missing. The creation happens when the file is opened for this request.</summary>
internal sealed class CreateRequest : StoreRequest<bool>
{
    /// <inheritdoc/>
    public override bool MayCreate => true;

    /// <inheritdoc/>
    protected override bool Execute(BlobTable table) => true;
}
