using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Stores;
using OrleansPim.Stores.Sqlite;

namespace OrleansPim.Stores.Faults;

/// <summary>A region store that supports fault injection, and then behaves like a real store with that fault.</summary>
/// <param name="inner">The underlying store.</param>
/// <param name="time">The time provider for delays.</param>
/// <remarks>
/// Thread-safe. It is used only if an operator has enabled fault injection. Without a fault, every call passes through unchanged. It never invents data, never
/// returns a version that the underlying store did not issue, and never reports success for an operation that the store did not perform.
/// </remarks>
public sealed class FaultInjectionStore(IRegionStore inner, TimeProvider time) : IRegionStore, IAsyncDisposable
{
    private const string ClusterPrefix = "cluster/";

    private readonly RottenBlobs _rotten = new();
    private readonly RestoredVersions _restored = new();
    private volatile RunningFault? _running;

    /// <summary>Gets the function that creates the content with which <see cref="FaultKind.Forgery"/> replaces a blob.</summary>
    public Func<BlobKey, ReadOnlyMemory<byte>, byte[]>? Forge { get; init; }

    /// <summary>Gets the active fault, or <see langword="null"/> if there is none.</summary>
    public Fault? Fault => _running?.Fault;

    /// <summary>Gets the number of blobs that the fault damaged.</summary>
    public long DamagedBlobs => _rotten.Damaged;

    /// <summary>Gets the number of blobs that are still damaged.</summary>
    public int RemainingBlobs => _rotten.Remaining;

    /// <summary>Gets the number of reads of damaged blobs.</summary>
    public long DamagedReads => _rotten.Reads;

    /// <summary>
    /// Injects a fault, which lasts until <see cref="Heal"/> is called. The task completes when the fault is in effect; for a rollback, that is after its age.
    /// </summary>
    /// <param name="fault">The fault to inject.</param>
    /// <param name="cancellationToken">Cancels the injection before anything is permanently damaged.</param>
    /// <exception cref="InvalidOperationException">Another fault is active, the fault was healed before it took effect, or it cannot be injected.</exception>
    /// <exception cref="RegionUnavailableException">The underlying store failed during the injection.</exception>
    public async Task InjectAsync(Fault fault, CancellationToken cancellationToken)
    {
        var running = new RunningFault(fault, time);
        if (Interlocked.CompareExchange(ref _running, running, null) is not null)
            throw new InvalidOperationException("Another fault is active in this region.");
        try
        {
            await BeginAsync(running, cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            Heal();
            throw;
        }
        finally
        {
            running.IsBeingSwapped = false;
        }
    }

    /// <summary>Ends the fault. Data that was really deleted or rolled back stays so until the region is rebuilt.</summary>
    public void Heal()
    {
        if (Interlocked.Exchange(ref _running, null) is not { } running)
            return;
        _rotten.Clear();
        (inner as SqliteRegionStore)?.FailDisk(false);
        running.Stop();
    }

    /// <inheritdoc/>
    public bool KeepsVersions => inner.KeepsVersions;

    /// <inheritdoc/>
    public async ValueTask<Blob?> ReadAsync(BlobKey key, CancellationToken cancellationToken)
    {
        var isAnswerLost = await SetOutAsync(isChange: false, cancellationToken).ConfigureAwait(false);
        if (await inner.ReadAsync(key, cancellationToken).ConfigureAwait(false) is not { } blob)
        {
            _rotten.Remove(key);
            return isAnswerLost ? throw RunningFault.AnswerLost() : null;
        }

        blob = _rotten.Read(key, blob);
        return isAnswerLost ? throw RunningFault.AnswerLost() : blob with { Version = _restored.Show(key, blob.Version) };
    }

    /// <inheritdoc/>
    public async ValueTask<BlobVersion?> TryWriteAsync(
        BlobKey key, ReadOnlyMemory<byte> content, BlobVersion? expected, CancellationToken cancellationToken)
    {
        var isAnswerLost = await SetOutAsync(isChange: true, cancellationToken).ConfigureAwait(false);
        var actual = expected is { } shown ? _restored.Find(key, shown) : (BlobVersion?)null;
        var version = await inner.TryWriteAsync(key, content, actual, cancellationToken).ConfigureAwait(false);
        if (version is not null)
            _rotten.Remove(key);
        return isAnswerLost ? throw RunningFault.AnswerLost() : version;
    }

    /// <inheritdoc/>
    public async ValueTask<bool> TryDeleteAsync(BlobKey key, BlobVersion expected, CancellationToken cancellationToken)
    {
        var isAnswerLost = await SetOutAsync(isChange: true, cancellationToken).ConfigureAwait(false);
        var isDeleted = await inner.TryDeleteAsync(key, _restored.Find(key, expected), cancellationToken).ConfigureAwait(false);
        if (isDeleted)
            _rotten.Remove(key);
        return isAnswerLost ? throw RunningFault.AnswerLost() : isDeleted;
    }

    /// <inheritdoc/>
    public ValueTask<BlobPage> ListAsync(string prefix, BlobKey? after, int limit, CancellationToken cancellationToken) =>
        ListAsync(prefix, after, limit, new ListingCursor(), cancellationToken);

    /// <inheritdoc/>
    public async ValueTask<BlobPage> ListAsync(string prefix, BlobKey? after, int limit, ListingCursor cursor, CancellationToken cancellationToken)
    {
        var isAnswerLost = await SetOutAsync(isChange: false, cancellationToken).ConfigureAwait(false);
        var page = await inner.ListAsync(prefix, after, limit, cursor, cancellationToken).ConfigureAwait(false);
        foreach (var blob in page.Blobs)
            _rotten.See(blob.Key, blob.Version);
        return isAnswerLost
            ? throw RunningFault.AnswerLost()
            : page with { Blobs = [.. page.Blobs.Select(blob => blob with { Version = _restored.Show(blob.Key, blob.Version) })] };
    }

    /// <inheritdoc/>
    public async ValueTask CreateAsync(CancellationToken cancellationToken)
    {
        await SetOutAsync(isChange: true, cancellationToken).ConfigureAwait(false);
        await inner.CreateAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Ends the fault, and disposes the underlying store.</summary>
    public async ValueTask DisposeAsync()
    {
        Heal();
        if (inner is IAsyncDisposable asynchronous)
            await asynchronous.DisposeAsync().ConfigureAwait(false);
        else
            (inner as IDisposable)?.Dispose();
    }

    private ValueTask<bool> SetOutAsync(bool isChange, CancellationToken cancellationToken) =>
        _running is { } running ? running.SetOutAsync(isChange, cancellationToken) : ValueTask.FromResult(false);

    private async Task BeginAsync(RunningFault running, CancellationToken cancellationToken)
    {
        var copy = new StoreCopy(inner, _restored);
        switch (running.Fault.Kind)
        {
            case FaultKind.Corruption or FaultKind.Forgery:
                _rotten.Become(running.Fault.Kind == FaultKind.Forgery ? Forge : null);
                await RotAsync(copy, running.Fault.Blobs, cancellationToken).ConfigureAwait(false);
                break;
            case FaultKind.Fsync:
                // Injected at the file level, so that the store must recover as from a real failure.
                (inner as SqliteRegionStore)?.FailDisk(true);
                break;
            case FaultKind.Wipe or FaultKind.Loss:
                running.IsBeingSwapped = true;
                await copy.WipeAsync(cancellationToken).ConfigureAwait(false);
                break;
            case FaultKind.Rollback:
                await copy.TakeAsync(cancellationToken).ConfigureAwait(false);
                await Task.WhenAny(running.End, Task.Delay(running.Fault.Age, time, cancellationToken)).ConfigureAwait(false);
                cancellationToken.ThrowIfCancellationRequested();
                if (running.End.IsCompleted)
                    throw new InvalidOperationException("The fault was healed before the rollback took effect.");

                // Not cancelable from here: a partial rollback would be a different fault from the requested one.
                running.IsBeingSwapped = true;
                await copy.RestoreAsync(CancellationToken.None).ConfigureAwait(false);
                break;
            default:
                break;
        }
    }

    private async Task RotAsync(StoreCopy copy, int blobs, CancellationToken cancellationToken)
    {
        // Spreads the damage evenly over the blobs, except the store's marker and the cluster records.
        var keys = (await copy.ListAsync(cancellationToken).ConfigureAwait(false))
            .Where(key => key != StoreMarker.Key && !key.Value.StartsWith(ClusterPrefix, StringComparison.Ordinal)).ToList();
        var count = Math.Min(blobs, keys.Count);
        for (var index = 0; index < count; index++)
        {
            var key = keys[(int)((long)index * keys.Count / count)];
            if (await inner.ReadAsync(key, cancellationToken).ConfigureAwait(false) is { Content.IsEmpty: false } blob)
                _rotten.Add(key, blob.Version);
        }
    }
}
