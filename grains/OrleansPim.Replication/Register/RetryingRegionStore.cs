using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Register;

/// <summary>A region's store for long jobs. Each attempt has a timeout, and a policy decides which failed requests are repeated.</summary>
/// <remarks>
/// <para>A failed write may have landed. Every attempt names the same version, so the call is like one slow write, in each of these cases:</para>
/// <para>1. An attempt succeeds. Versions never recur, so no other lands. Only a must-not-exist write can, and it may always land late (rule V2a).</para>
/// <para>2. The first attempt loses its condition. Nothing was written.</para>
/// <para>
/// 3. A later attempt loses, and the store has the same bytes under a new version. A record names its ballot, so an earlier attempt wrote them (rule B2).
/// Where several writers send the same bytes, as for an immutable blob, it does not matter whose write landed.
/// </para>
/// <para>4. A later attempt loses, and the store has anything else. An earlier attempt may have been overwritten: see <see cref="NeedsExactOutcome"/>.</para>
/// </remarks>
internal sealed class RetryingRegionStore(IRegionStore store, IRetryPolicy policy, ReplicaClock clock) : IRegionStore
{
    /// <summary>A page of a listing may exceed the timeout, because the store may have to skip many versions or deleted blobs.</summary>
    private static readonly TimeSpan LongestPage = TimeSpan.FromMinutes(1);

    private readonly Silence? _silence;

    /// <summary>Creates the store for background work, with a <see cref="BoundedRetry"/>.</summary>
    public RetryingRegionStore(Region region, RepairContext context)
        : this(region.Store, new BoundedRetry(context, region.Silence), context.Clock) => _silence = region.Silence;

    public bool KeepsVersions => store.KeepsVersions;

    /// <summary>Whether the policy waits for a busy store. Failures are then not examined by extra requests, which would bypass the policy's window.</summary>
    public bool IsPaced { get; init; }

    /// <summary>Selects the blobs whose writer takes a lost race for "not written", as a leader does. Case 4 throws only for these blobs.</summary>
    public Predicate<BlobKey> NeedsExactOutcome { get; init; } = static _ => false;

    /// <summary>Whether a blob whose reads time out is checked for being unreadable too. In an outage, that costs another timeout for each read.</summary>
    public bool ChecksTimeouts { get; init; }

    /// <summary>Whether an unreadable blob is returned as damaged, with no content. Only for a caller that overwrites or reports damage.</summary>
    public bool ReturnsUnreadableAsDamaged { get; init; }

    /// <inheritdoc/>
    /// <remarks>If the store works but cannot return this one blob, the read fails with <see cref="RegionFailure.Unreadable"/>.</remarks>
    public async ValueTask<Blob?> ReadAsync(BlobKey key, CancellationToken cancellationToken)
    {
        try
        {
            return await SendReadAsync(key, cancellationToken);
        }
        catch (RegionUnavailableException failure) when (MayBeOfBlob(failure))
        {
            return await ReadAgainAsync(key, cancellationToken);
        }
    }

    public async ValueTask<BlobVersion?> TryWriteAsync(BlobKey key, ReadOnlyMemory<byte> content, BlobVersion? expected, CancellationToken cancellationToken)
    {
        // The caller may reuse the buffer of a record after a result, while an attempt that timed out still reads it.
        var bytes = key.EndsInHash ? content : content.ToArray();
        var (written, isRepeated) = await ChangeAsync(timed => timed.TryWriteAsync(key, bytes, expected, cancellationToken), cancellationToken);
        if (written is not null || !isRepeated)
            return written;
        if (await SendReadAsync(key, cancellationToken) is { } found && found.Version != expected && found.Content.Span.SequenceEqual(bytes.Span))
            return found.Version;
        return !NeedsExactOutcome(key) ? null : throw new RegionUnavailableException(
            RegionFailure.Unreachable, "A write failed, and another writer has changed the record since, so its outcome is unknown.");
    }

    public async ValueTask<bool> TryDeleteAsync(BlobKey key, BlobVersion expected, CancellationToken cancellationToken)
    {
        var (isDeleted, isRepeated) = await ChangeAsync(timed => timed.TryDeleteAsync(key, expected, cancellationToken), cancellationToken);
        return isDeleted || (isRepeated && await SendReadAsync(key, cancellationToken) is null);
    }

    public ValueTask<BlobPage> ListAsync(string prefix, BlobKey? after, int limit, CancellationToken cancellationToken) =>
        ListAsync(prefix, after, limit, new ListingCursor(), cancellationToken);

    public async ValueTask<BlobPage> ListAsync(string prefix, BlobKey? after, int limit, ListingCursor cursor, CancellationToken cancellationToken)
    {
        while (true)
        {
            var passed = cursor.EmptyPages;
            try
            {
                return await policy.SendAsync(
                    isWrite: false, timeout => ListOnceAsync(prefix, after, limit, cursor, timeout / 2, cancellationToken), cancellationToken);
            }
            catch (RegionUnavailableException failure) when (!IsPaced && failure.IsTransient && cursor.EmptyPages > passed)
            {
                // An empty page is a response too, so the listing resumes with new attempts. The store limits the empty pages, which ends this loop.
                _silence?.End();
            }
        }
    }

    // The probe that a cloud store runs at its creation has a timeout for each request, so a job that waits for busy stores sets none.
    public async ValueTask CreateAsync(CancellationToken cancellationToken) => await ChangeAsync(
        async timed =>
        {
            await (IsPaced ? store : timed).CreateAsync(cancellationToken);
            return true;
        },
        cancellationToken);

    private TimedRegionStore Timed(TimeSpan timeout) => new(store, new ReplicaClock(clock.Time, timeout));

    private ValueTask<Blob?> SendReadAsync(BlobKey key, CancellationToken cancellationToken) =>
        policy.SendAsync(isWrite: false, timeout => Timed(timeout).ReadAsync(key, cancellationToken), cancellationToken);

    private async ValueTask<(T Result, bool IsRepeated)> ChangeAsync<T>(Func<IRegionStore, ValueTask<T>> change, CancellationToken cancellationToken)
    {
        var attempts = 0;
        var result = await policy.SendAsync(isWrite: true, AttemptAsync, cancellationToken);
        return (result, attempts > 1);

        ValueTask<T> AttemptAsync(TimeSpan timeout)
        {
            attempts++;
            return change(Timed(timeout));
        }
    }

    private bool MayBeOfBlob(RegionUnavailableException failure) =>
        !IsPaced && (failure.MayConcernOneBlob || (ChecksTimeouts && failure is { Reason: RegionFailure.TimedOut, IsResponse: false }));

    private async Task<Blob?> ReadAgainAsync(BlobKey key, CancellationToken cancellationToken)
    {
        try
        {
            return await UnreadableBlobs.ReadAgainAsync(Timed(clock.ReplicaTimeout), key, MayBeOfBlob, cancellationToken);
        }
        catch (RegionUnavailableException failure) when (failure.Reason == RegionFailure.Unreadable)
        {
            _silence?.End();
            if (ReturnsUnreadableAsDamaged && failure.DamagedVersion is { } version)
                return new Blob(ReadOnlyMemory<byte>.Empty, version);
            throw;
        }
    }

    private async ValueTask<BlobPage> ListOnceAsync(
        string prefix, BlobKey? after, int limit, ListingCursor cursor, TimeSpan step, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var page = store.ListAsync(prefix, after, limit, cursor, stop.Token).AsTask();
        await (IsPaced ? clock.TryWaitAsync(page, LongestPage, cancellationToken) : WaitAsync(page, step, cancellationToken));
        try
        {
            if (!page.IsCompleted)
                stop.CancelHere();
            return await page;
        }
        catch (OperationCanceledException exception) when (!cancellationToken.IsCancellationRequested)
        {
            throw new RegionUnavailableException(RegionFailure.TimedOut, "The store timed out while listing its blobs.", exception);
        }
    }

    // Waits for a page as long as the store answers reads of its marker. A silent store ends the wait after two steps.
    private async Task WaitAsync(Task page, TimeSpan step, CancellationToken cancellationToken)
    {
        var beganAt = clock.Timestamp;
        do
            await clock.TryWaitAsync(page, step, cancellationToken);
        while (!page.IsCompleted && clock.ElapsedSince(beganAt) < LongestPage && await AnswersAsync(step, cancellationToken));
    }

    private async Task<bool> AnswersAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var deadline = new ReplicaDeadline(clock.Time, timeout, cancellationToken);
        try
        {
            await store.ReadAsync(StoreMarker.Key, deadline.Token);
            return true;
        }
        catch (Exception exception) when (exception is RegionUnavailableException or OperationCanceledException)
        {
            return false;
        }
    }
}

/// <summary>Decides when a request to a region is sent, and whether it is repeated.</summary>
internal interface IRetryPolicy
{
    /// <summary>Calls <paramref name="attempt"/> with a timeout until it succeeds or the policy gives up. The last failure is thrown.</summary>
    ValueTask<T> SendAsync<T>(bool isWrite, Func<TimeSpan, ValueTask<T>> attempt, CancellationToken cancellationToken);
}
