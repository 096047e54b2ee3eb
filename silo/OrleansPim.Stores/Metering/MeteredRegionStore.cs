using System.Runtime.CompilerServices;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Stores.Metering;

/// <summary>Measures every operation on a region store, without changing its behaviour.</summary>
/// <param name="inner">The store that is measured.</param>
/// <param name="region">The value of the label <c>region</c>.</param>
/// <param name="instruments">The instruments that record the metrics.</param>
/// <param name="time">The time provider for measuring durations.</param>
/// <remarks>Thread-safe if <paramref name="inner"/> is. Continues off the caller's scheduler, so that a busy grain does not count as a slow store.</remarks>
public sealed class MeteredRegionStore(IRegionStore inner, RegionName region, ReplicaInstruments instruments, TimeProvider time)
    : IRegionStore, IAsyncDisposable
{
    private readonly OperationGauge _reads = new(instruments, time, region.Value, "read");
    private readonly OperationGauge _writes = new(instruments, time, region.Value, "write");
    private readonly OperationGauge _deletions = new(instruments, time, region.Value, "delete");
    private readonly OperationGauge _listings = new(instruments, time, region.Value, "list");
    private readonly ByteGauge _bytesRead = new(instruments, region.Value, "read");
    private readonly ByteGauge _bytesWritten = new(instruments, region.Value, "write");
    private readonly ByteGauge _bytesListed = new(instruments, region.Value, "list");

    /// <summary>Gets the failures and the latency of the store.</summary>
    public StoreHealth Health { get; } = new(time);

    /// <inheritdoc/>
    public bool KeepsVersions => inner.KeepsVersions;

    /// <inheritdoc/>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<Blob?> ReadAsync(BlobKey key, CancellationToken cancellationToken)
    {
        var start = _reads.Start();
        var outcome = ReplicaOutcome.Unavailable;
        try
        {
            var blob = await inner.ReadAsync(key, cancellationToken).ConfigureAwait(false);
            outcome = ReplicaOutcome.Ok;
            _bytesRead.Add(key.Value, blob?.Content.Length ?? 0);
            return blob;
        }
        catch (Exception exception)
        {
            outcome = Judge(exception);
            throw;
        }
        finally
        {
            Answer(_reads.Stop(start, outcome), outcome);
        }
    }

    /// <inheritdoc/>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<BlobVersion?> TryWriteAsync(
        BlobKey key, ReadOnlyMemory<byte> content, BlobVersion? expected, CancellationToken cancellationToken)
    {
        var start = _writes.Start();
        var outcome = ReplicaOutcome.Unavailable;
        try
        {
            var version = await inner.TryWriteAsync(key, content, expected, cancellationToken).ConfigureAwait(false);
            outcome = version is null ? ReplicaOutcome.Lost : ReplicaOutcome.Ok;
            _bytesWritten.Add(key.Value, content.Length);
            return version;
        }
        catch (Exception exception)
        {
            outcome = Judge(exception);
            throw;
        }
        finally
        {
            Answer(_writes.Stop(start, outcome), outcome);
        }
    }

    /// <inheritdoc/>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<bool> TryDeleteAsync(BlobKey key, BlobVersion expected, CancellationToken cancellationToken)
    {
        var start = _deletions.Start();
        var outcome = ReplicaOutcome.Unavailable;
        try
        {
            var deleted = await inner.TryDeleteAsync(key, expected, cancellationToken).ConfigureAwait(false);
            outcome = deleted ? ReplicaOutcome.Ok : ReplicaOutcome.Lost;
            return deleted;
        }
        catch (Exception exception)
        {
            outcome = Judge(exception);
            throw;
        }
        finally
        {
            _deletions.Stop(start, outcome);
        }
    }

    /// <inheritdoc/>
    public ValueTask<BlobPage> ListAsync(string prefix, BlobKey? after, int limit, CancellationToken cancellationToken) =>
        ListAsync(prefix, after, limit, new ListingCursor(), cancellationToken);

    /// <inheritdoc/>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<BlobPage> ListAsync(string prefix, BlobKey? after, int limit, ListingCursor cursor, CancellationToken cancellationToken)
    {
        var start = _listings.Start();
        var outcome = ReplicaOutcome.Unavailable;
        try
        {
            var page = await inner.ListAsync(prefix, after, limit, cursor, cancellationToken).ConfigureAwait(false);
            outcome = ReplicaOutcome.Ok;
            _bytesListed.Add(prefix, page.Blobs.Sum(blob => blob.Key.Value.Length));
            return page;
        }
        catch (Exception exception)
        {
            outcome = Judge(exception);
            throw;
        }
        finally
        {
            _listings.Stop(start, outcome);
        }
    }

    /// <inheritdoc/>
    public ValueTask CreateAsync(CancellationToken cancellationToken) => inner.CreateAsync(cancellationToken);

    // Only reads and writes count toward the store's latency. The duration of listings and deletions depends on their size.
    private void Answer(TimeSpan duration, ReplicaOutcome outcome)
    {
        if (outcome is ReplicaOutcome.Ok or ReplicaOutcome.Lost or ReplicaOutcome.Canceled)
            Health.Answer(duration);
    }

    private ReplicaOutcome Judge(Exception exception)
    {
        if (exception is RegionUnavailableException failure)
            Health.Fail(failure);
        return OutcomeOf(exception);
    }

    private static ReplicaOutcome OutcomeOf(Exception exception) => exception switch
    {
        OperationCanceledException => ReplicaOutcome.Canceled,
        RegionUnavailableException { Reason: RegionFailure.Full } => ReplicaOutcome.Full,
        RegionUnavailableException { Reason: RegionFailure.Denied } => ReplicaOutcome.Denied,
        RegionUnavailableException { Reason: RegionFailure.ReadOnly } => ReplicaOutcome.ReadOnly,
        _ => ReplicaOutcome.Unavailable,
    };

    /// <summary>Disposes the measured store, if it can be disposed.</summary>
    public async ValueTask DisposeAsync()
    {
        if (inner is IAsyncDisposable asynchronous)
            await asynchronous.DisposeAsync().ConfigureAwait(false);
        else
            (inner as IDisposable)?.Dispose();
    }
}
