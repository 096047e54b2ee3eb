using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Register;

/// <summary>A region store as those use it who have much to ask: what fails in passing is asked again.</summary>
/// <param name="region">Whose store it is; all who ask it share their <see cref="Region.Silence"/>.</param>
/// <param name="context">The clock, the ids and the delays.</param>
/// <remarks>
/// <para>
/// Not for the records that decide: a promise or an acceptance is sent once, and judged by the quorum. A write that is sent again here goes out under the
/// same version, so at most one of them lands, and one that comes too late finds the other. Whether it was our own is asked then (rule B2).
/// </para>
/// <para>
/// A page of a listing may take longer than a replica timeout, where many versions or deleted blobs lie between those that are there: asked for anew it would take as long
/// again. So it is waited for as long as the store answers a small question beside it. Content is not to be reused, even after a result.
/// A listing that is interrupted within a run of empty pages resumes from its cursor, for as long as it advances.
/// </para>
/// </remarks>
internal sealed class PatientRegionStore(Region region, RepairContext context) : IRegionStore
{
    /// <summary>How long one page of a listing may take.</summary>
    public static readonly TimeSpan LongestPage = TimeSpan.FromMinutes(1);

    private readonly Patience _patience = new(region.Silence);

    public bool KeepsVersions => region.Store.KeepsVersions;

    /// <summary>Whether a blob whose reads time out is checked for being unreadable too. In an outage, that costs another timeout for each read.</summary>
    public bool ChecksTimeouts { get; init; }

    /// <summary>Whether an unreadable blob is returned as damaged, with no content. Only for a caller that overwrites or reports damage.</summary>
    public bool ReturnsUnreadableAsDamaged { get; init; }

    /// <inheritdoc/>
    /// <remarks>A blob that alone cannot be read fails with <see cref="RegionFailure.Unreadable"/>.</remarks>
    public async ValueTask<Blob?> ReadAsync(BlobKey key, CancellationToken cancellationToken)
    {
        try
        {
            return await AskAsync((store, _) => store.ReadAsync(key, cancellationToken), cancellationToken);
        }
        catch (RegionUnavailableException failure) when (MayBeOfBlob(failure))
        {
            return await ReadAgainAsync(key, cancellationToken);
        }
    }

    public ValueTask<BlobVersion?> TryWriteAsync(
        BlobKey key, ReadOnlyMemory<byte> content, BlobVersion? expected, CancellationToken cancellationToken) => AskAsync(
        async (store, isFirst) =>
        {
            if (await store.TryWriteAsync(key, content, expected, cancellationToken) is { } written)
                return written;
            return !isFirst && await store.ReadAsync(key, cancellationToken) is { } found && found.Content.Span.SequenceEqual(content.Span)
                ? found.Version
                : default(BlobVersion?);
        },
        cancellationToken);

    public ValueTask<bool> TryDeleteAsync(BlobKey key, BlobVersion expected, CancellationToken cancellationToken) => AskAsync(
        async (store, isFirst) => await store.TryDeleteAsync(key, expected, cancellationToken)
            || (!isFirst && await store.ReadAsync(key, cancellationToken) is null),
        cancellationToken);

    public async ValueTask<BlobPage> ListAsync(string prefix, BlobKey? after, int limit, CancellationToken cancellationToken)
    {
        var cursor = new ListingCursor();
        while (true)
        {
            var passed = cursor.EmptyPages;
            try
            {
                return await _patience.AskAsync(
                    attempt => ListOnceAsync(prefix, after, limit, cursor, attempt.Timeout / 2, cancellationToken), context, cancellationToken);
            }
            catch (RegionUnavailableException exception) when (cursor.EmptyPages > passed && Patience.MayPass(exception))
            {
                // An empty page is a response too. The store limits their number, which ends this loop.
                region.Silence.End();
            }
        }
    }

    public async ValueTask CreateAsync(CancellationToken cancellationToken) => await AskAsync(
        async (store, _) =>
        {
            await store.CreateAsync(cancellationToken);
            return true;
        },
        cancellationToken);

    private bool MayBeOfBlob(RegionUnavailableException failure) =>
        failure.MayConcernOneBlob || (ChecksTimeouts && failure is { Reason: RegionFailure.TimedOut, IsResponse: false });

    private async Task<Blob?> ReadAgainAsync(BlobKey key, CancellationToken cancellationToken)
    {
        try
        {
            return await UnreadableBlobs.ReadAgainAsync(new TimedRegionStore(region.Store, context.Clock), key, MayBeOfBlob, cancellationToken);
        }
        catch (RegionUnavailableException failure) when (failure.Reason == RegionFailure.Unreadable)
        {
            region.Silence.End();
            if (ReturnsUnreadableAsDamaged && failure.DamagedVersion is { } version)
                return new Blob(ReadOnlyMemory<byte>.Empty, version);
            throw;
        }
    }

    private ValueTask<T> AskAsync<T>(Func<TimedRegionStore, bool, ValueTask<T>> ask, CancellationToken cancellationToken) => _patience.AskAsync(
        attempt => ask(new TimedRegionStore(region.Store, new ReplicaClock(context.Time, attempt.Timeout)), attempt.IsFirst), context, cancellationToken);

    private async ValueTask<BlobPage> ListOnceAsync(
        string prefix, BlobKey? after, int limit, ListingCursor cursor, TimeSpan step, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var page = region.Store.ListAsync(prefix, after, limit, cursor, stop.Token).AsTask();
        await WaitAsync(page, step, cancellationToken);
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

    // Where nothing is answered, this ends after two steps.
    private async Task WaitAsync(Task page, TimeSpan step, CancellationToken cancellationToken)
    {
        var beganAt = context.Clock.Timestamp;
        do
            await context.Clock.TryWaitAsync(page, step, cancellationToken);
        while (!page.IsCompleted && context.Clock.ElapsedSince(beganAt) < LongestPage && await AnswersAsync(step, cancellationToken));
    }

    private async Task<bool> AnswersAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var deadline = new ReplicaDeadline(context.Time, timeout, cancellationToken);
        try
        {
            await region.Store.ReadAsync(StoreMarker.Key, deadline.Token);
            return true;
        }
        catch (Exception exception) when (exception is RegionUnavailableException or OperationCanceledException)
        {
            return false;
        }
    }
}
