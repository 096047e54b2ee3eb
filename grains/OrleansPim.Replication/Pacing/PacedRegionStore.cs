using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Pacing;

/// <summary>A region's store for a full restore or a repair: requests wait for their turn, and are repeated while the store is busy.</summary>
/// <remarks>
/// <para>Each attempt has its own timeout, which starts when it is sent. Callers must set none: see <see cref="RegionPacing"/>. Thread-safe.</para>
/// <para>A failed write may have landed. Every attempt names the same version, so the call is like one slow write, in each of these cases:</para>
/// <para>1. An attempt succeeds. Versions never recur, so no other lands. Only a must-not-exist write can, and it may always land late (rule V2a).</para>
/// <para>2. The first attempt loses its condition. Nothing was written.</para>
/// <para>
/// 3. A later attempt loses, and the store has the same bytes under a new version. A record names its ballot, so an earlier attempt wrote them (rule B2).
/// Where several writers send the same bytes, as for an immutable blob, it does not matter whose write landed.
/// </para>
/// <para>4. A later attempt loses, and the store has anything else. An earlier attempt may have been overwritten, so the outcome is reported as unknown.</para>
/// </remarks>
internal sealed class PacedRegionStore(IRegionStore store, StorePace pace, TimeProvider time, TimeSpan timeout) : IRegionStore
{
    private readonly TimedRegionStore _timed = new(store, new ReplicaClock(time, timeout));

    /// <summary>The name of the store's settings, for the message of a misconfiguration.</summary>
    public string? Setting { get; init; }

    public bool KeepsVersions => store.KeepsVersions;

    public async ValueTask<Blob?> ReadAsync(BlobKey key, CancellationToken cancellationToken) =>
        await SendAsync(isWrite: false, () => _timed.ReadAsync(key, cancellationToken), cancellationToken);

    public async ValueTask<BlobVersion?> TryWriteAsync(BlobKey key, ReadOnlyMemory<byte> content, BlobVersion? expected, CancellationToken cancellationToken)
    {
        // The caller reuses the buffer of a record after a result, while an attempt that timed out may still read it.
        var (isImmutable, attempts) = (LedgerKeys.IsImmutable(key), 0);
        var bytes = key.EndsInHash ? content : content.ToArray();
        var written = await SendAsync(isWrite: true, AttemptAsync, cancellationToken);
        if (written is not null || attempts == 1)
            return written;
        if (await ReadAsync(key, cancellationToken) is { } found && found.Version != expected && found.Content.Span.SequenceEqual(bytes.Span))
            return found.Version;

        // The writer of an immutable blob takes a lost race only as the reason to read it.
        return isImmutable ? null : throw new RegionUnavailableException(
            RegionFailure.Unreachable, "A write failed, and another writer has changed the record since, so its outcome is unknown.");

        ValueTask<BlobVersion?> AttemptAsync()
        {
            attempts++;
            return _timed.TryWriteAsync(key, bytes, expected, cancellationToken);
        }
    }

    /// <inheritdoc/>
    /// <remarks>It is sent once, because a repetition could not tell which call deleted the blob. Neither a restore nor a repair deletes.</remarks>
    public ValueTask<bool> TryDeleteAsync(BlobKey key, BlobVersion expected, CancellationToken cancellationToken) =>
        _timed.TryDeleteAsync(key, expected, cancellationToken);

    public ValueTask<BlobPage> ListAsync(string prefix, BlobKey? after, int limit, CancellationToken cancellationToken) =>
        ListAsync(prefix, after, limit, new ListingCursor(), cancellationToken);

    public async ValueTask<BlobPage> ListAsync(string prefix, BlobKey? after, int limit, ListingCursor cursor, CancellationToken cancellationToken) =>
        await SendAsync(isWrite: false, () => ListOnceAsync(prefix, after, limit, cursor, cancellationToken), cancellationToken);

    /// <inheritdoc/>
    /// <remarks>It has no timeout here, because a cloud store also probes its server, with a timeout for each request.</remarks>
    public async ValueTask CreateAsync(CancellationToken cancellationToken) => await SendAsync(
        isWrite: true,
        async () =>
        {
            await store.CreateAsync(cancellationToken);
            return true;
        },
        cancellationToken);

    private async ValueTask<BlobPage> ListOnceAsync(string prefix, BlobKey? after, int limit, ListingCursor cursor, CancellationToken cancellationToken)
    {
        using var deadline = new ReplicaDeadline(time, PatientRegionStore.LongestPage, cancellationToken);
        try
        {
            return await store.ListAsync(prefix, after, limit, cursor, deadline.Token);
        }
        catch (OperationCanceledException exception) when (!cancellationToken.IsCancellationRequested)
        {
            throw new RegionUnavailableException(RegionFailure.TimedOut, "The store timed out while listing its blobs.", exception);
        }
    }

    private async Task<T> SendAsync<T>(bool isWrite, Func<ValueTask<T>> attempt, CancellationToken cancellationToken)
    {
        try
        {
            return await pace.SendAsync(isWrite, () => attempt().AsTask(), Classify, cancellationToken);
        }
        catch (RegionUnavailableException failure) when (Describe(failure) != failure.Message)
        {
            throw new RegionUnavailableException(failure.Reason, Describe(failure), failure);
        }
    }

    private StoreFailure? Classify(Exception exception) =>
        exception is RegionUnavailableException failure ? new StoreFailure(failure.Answer, Describe(failure), failure.RetryAfter) : null;

    private string Describe(RegionUnavailableException failure) =>
        failure is { Reason: RegionFailure.Denied or RegionFailure.Missing, IsClockSkew: false } && Setting is not null
            ? $"{failure.Message} Check {Setting}."
            : failure.Message;
}
