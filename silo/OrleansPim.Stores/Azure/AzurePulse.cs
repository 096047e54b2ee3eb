using System.Buffers.Binary;
using Azure;
using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Models;
using Azure.Storage.Blobs.Specialized;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Stores.Azure;

/// <summary>Stores <see cref="IRegionStore.Pulse"/>, a rollback detection counter, as a page blob, whose in-place writes create no versions.</summary>
/// <param name="container">The container.</param>
/// <remarks>
/// <para>
/// A point-in-time restore reverts block blobs but not page blobs, so the pulse alone would not reveal it. The pulse is therefore valid only while
/// a guard block blob has an infinite lease. A restore fails if its range has a leased blob, so an operator must break the lease first.
/// The pulse then reads as absent, which marks the store as rolled back.
/// </para>
/// <para>
/// Neither blob's name maps to a key, so no version lists them.
/// Sources: Microsoft, "Blob versioning", "Point-in-time restore for block blobs", "Lease Blob".
/// </para>
/// </remarks>
internal sealed class AzurePulse(BlobContainerClient container)
{
    private const string PagesName = "cluster/pulse.pages";
    private const string GuardName = "cluster/pulse.guard";

    /// <summary>A fixed id, because the lease belongs to the region rather than to a process.</summary>
    private const string LeaseId = "70696d20-7075-6c73-6520-677561726400";

    private const int PageLength = 512;
    private const int Length = 16 * PageLength;
    private const int ContentAt = sizeof(int);

    private readonly BlockBlobClient _guard = container.GetBlockBlobClient(GuardName);
    private readonly PageBlobClient _pages = container.GetPageBlobClient(PagesName);

    /// <summary>Reads it.</summary>
    /// <returns><see langword="null"/> if the pulse is absent, incomplete or unguarded.</returns>
    /// <exception cref="RequestFailedException">It could not be read.</exception>
    public async Task<Blob?> ReadAsync(CancellationToken cancellationToken)
    {
        return await ReadPagesAsync(cancellationToken).ConfigureAwait(false) is { } pages && await CountsAsync(pages, cancellationToken).ConfigureAwait(false)
            ? pages with { Content = pages.Content.Slice(ContentAt, LengthIn(pages)) }
            : null;
    }

    /// <summary>Writes it under a condition.</summary>
    /// <returns><see langword="null"/> if another writer came first, or the account refuses page blobs.</returns>
    /// <exception cref="RequestFailedException">The write failed, or its outcome is unknown.</exception>
    public async Task<BlobVersion?> TryWriteAsync(ReadOnlyMemory<byte> content, BlobVersion? expected, CancellationToken cancellationToken)
    {
        try
        {
            if ((expected ?? await PrepareAsync(cancellationToken).ConfigureAwait(false)) is not { } version)
                return null;
            return await WritePagesAsync(content, version, cancellationToken).ConfigureAwait(false);
        }
        catch (RequestFailedException failure) when (AzureFailure.IsLostRace(failure) || IsRefusal(failure))
        {
            return null;
        }
    }

    // Premium accounts have no page blobs, and a retention policy forbids rewriting them. The witness then uses its ordinary blob.
    private static bool IsRefusal(RequestFailedException failure) =>
        failure.Status is 400 or 409 && failure.ErrorCode != BlobErrorCode.ContainerBeingDeleted;

    private async Task<BlobVersion> WritePagesAsync(ReadOnlyMemory<byte> content, BlobVersion expected, CancellationToken cancellationToken)
    {
        var pages = new byte[(ContentAt + content.Length + PageLength - 1) / PageLength * PageLength];
        BinaryPrimitives.WriteInt32LittleEndian(pages, content.Length);
        content.CopyTo(pages.AsMemory(ContentAt));
        using var stream = new MemoryStream(pages, writable: false);
        var options = new PageBlobUploadPagesOptions { Conditions = new PageBlobRequestConditions { IfMatch = AzureVersion.Expected(expected) } };
        var answer = await _pages.UploadPagesAsync(stream, offset: 0, options, cancellationToken).ConfigureAwait(false);
        return AzureVersion.Of(answer.Value.ETag);
    }

    // An existing but invalid pulse is overwritten: its creation was interrupted, or the guard's lease was broken.
    private async Task<BlobVersion?> PrepareAsync(CancellationToken cancellationToken)
    {
        var pages = await ReadPagesAsync(cancellationToken).ConfigureAwait(false);
        if (pages is { } there && await CountsAsync(there, cancellationToken).ConfigureAwait(false))
            return null;

        // The write expects the version that was found invalid, because another writer may have created the pulse since.
        var invalid = pages?.Version;

        // The new lease would make a count from before a restore valid again, and so hide that restore.
        if (pages is { } stale && LengthIn(stale) != 0)
            invalid = await WritePagesAsync(ReadOnlyMemory<byte>.Empty, stale.Version, cancellationToken).ConfigureAwait(false);
        await GuardAsync(cancellationToken).ConfigureAwait(false);
        if (invalid is not null)
            return invalid;
        var options = new PageBlobCreateOptions { Conditions = new PageBlobRequestConditions { IfNoneMatch = ETag.All } };
        return AzureVersion.Of((await _pages.CreateAsync(Length, options, cancellationToken).ConfigureAwait(false)).Value.ETag);
    }

    private async Task<bool> CountsAsync(Blob pages, CancellationToken cancellationToken) =>
        LengthIn(pages) is > 0 and <= Length - ContentAt && await IsGuardedAsync(cancellationToken).ConfigureAwait(false);

    private static int LengthIn(Blob pages) => BinaryPrimitives.ReadInt32LittleEndian(pages.Content.Span);

    private async Task GuardAsync(CancellationToken cancellationToken)
    {
        if (await IsGuardedAsync(cancellationToken).ConfigureAwait(false))
            return;
        try
        {
            using var nothing = new MemoryStream();
            await _guard.UploadAsync(
                nothing, new BlobUploadOptions { Conditions = new BlobRequestConditions { IfNoneMatch = ETag.All } }, cancellationToken).ConfigureAwait(false);
        }
        catch (RequestFailedException failure) when (AzureFailure.IsLostRace(failure) || failure.ErrorCode == BlobErrorCode.LeaseIdMissing)
        {
            // The guard blob already exists. Another writer may have leased it too, since the check above.
        }

        await _guard.GetBlobLeaseClient(LeaseId).AcquireAsync(BlobLeaseClient.InfiniteLeaseDuration, cancellationToken: cancellationToken).ConfigureAwait(false);
    }

    private async Task<bool> IsGuardedAsync(CancellationToken cancellationToken)
    {
        try
        {
            var guard = await _guard.GetPropertiesAsync(cancellationToken: cancellationToken).ConfigureAwait(false);
            return guard.Value is { LeaseState: LeaseState.Leased, LeaseDuration: LeaseDurationType.Infinite };
        }
        catch (RequestFailedException failure) when (AzureFailure.IsAbsent(failure))
        {
            return false;
        }
    }

    // Pages are written in place, so a download can be older than its ETag, and a write based on it would move the pulse back. The ETag is therefore
    // read first: the content is then at least as new, and a write that would undo another one fails its condition.
    private async Task<Blob?> ReadPagesAsync(CancellationToken cancellationToken)
    {
        try
        {
            var before = await _pages.GetPropertiesAsync(cancellationToken: cancellationToken).ConfigureAwait(false);
            var pages = await new AzureBlob(container.GetBlockBlobClient(PagesName)).ReadAsync(cancellationToken).ConfigureAwait(false);
            return pages.Content.Length >= PageLength ? pages with { Version = AzureVersion.Of(before.Value.ETag) } : null;
        }
        catch (RequestFailedException failure) when (AzureFailure.IsAbsent(failure))
        {
            return null;
        }
    }
}
