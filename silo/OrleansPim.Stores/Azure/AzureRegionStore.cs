using Azure;
using Azure.Core.Pipeline;
using Azure.Storage.Blobs.Specialized;
using OrleansPim.Replication.Stores;
using OrleansPim.Stores.Cloud;

namespace OrleansPim.Stores.Azure;

/// <summary>A region store in one container of Azure Blob Storage.</summary>
/// <remarks>
/// Thread-safe. A write is a single <c>Put Blob</c> request with <c>If-Match</c> or <c>If-None-Match: *</c>, and is never retried. If the response is lost, the
/// write fails as unavailable, and the caller reads the blob to learn the outcome. The store works with versioning, soft delete and version-level immutability.
/// Container-wide retention is not supported, because it prevents overwrites.
/// <para>
/// Version tokens are ETags. Azure derives each from the time of the write, in units of 100 ns, and serializes writes to a blob, but documents only that the
/// ETag changes whenever the blob does. A token therefore recurs only if a blob is undeleted, restored to a point in time, or failed over to a lagging copy.
/// Such a store was rolled back, and has no vote until it is rebuilt. Copying an old version over a blob is an ordinary write, and gets a new ETag.
/// </para>
/// </remarks>
public sealed class AzureRegionStore : IRegionStore, ICloudRegionStore, IDisposable
{
    private readonly HttpPipelineTransport _transport;
    private readonly RenewedContainer _container;
    private readonly TimeProvider _time;
    private readonly bool _mayCreate;

    /// <summary>Creates the store without sending a request.</summary>
    /// <param name="options">The location of the data. The constructor does not validate it; see <see cref="AzureRegionStoreOptionsValidator"/>.</param>
    public AzureRegionStore(AzureRegionStoreOptions options)
        : this(options, AzureTransport.New(), TimeProvider.System)
    {
    }

    internal AzureRegionStore(AzureRegionStoreOptions options, HttpPipelineTransport transport, TimeProvider time)
    {
        (_transport, _time) = (transport, time);
        _container = new RenewedContainer(options, transport, time);
        _mayCreate = options.MayCreateContainer;
    }

    /// <inheritdoc/>
    /// <remarks>Always true, because versioning can be enabled at any time.</remarks>
    public bool KeepsVersions => true;

    /// <summary>Gets the expiry state of the credential.</summary>
    public AzureCredentialState Credential => _container.State;

    /// <summary>
    /// Gets a value indicating whether a container may be created in place of a deleted one, which then can never be restored. The default is false.
    /// </summary>
    public bool MayReplaceDeleted { get; init; }

    /// <summary>What is known about the account's settings.</summary>
    internal AzureAccountFindings Account { get; } = new();

    IReadOnlyList<string> IProbedRegionStore.Warnings => [.. Account.Warnings];

    // Every Azure account honours conditions.
    Task IProbedRegionStore.ProbeAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public async ValueTask<Blob?> ReadAsync(BlobKey key, CancellationToken cancellationToken)
    {
        var blob = BlobOf(key);
        try
        {
            return key == IRegionStore.Pulse
                ? await new AzurePulse(_container.Client).ReadAsync(cancellationToken).ConfigureAwait(false)
                : await blob.ReadAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (RequestFailedException failure) when (AzureFailure.IsAbsent(failure))
        {
            return null;
        }
        catch (Exception failure) when (AzureFailure.IsOfStore(failure, cancellationToken))
        {
            var told = Describe(failure);
            throw told.Reason == RegionFailure.Archived
                ? new RegionUnavailableException(told.Reason, $"Blob {key} is in the archive tier, and cannot be read until it is rehydrated.")
                : told;
        }
    }

    /// <inheritdoc/>
    /// <exception cref="ArgumentException">The content is too long, or the key is empty.</exception>
    public async ValueTask<BlobVersion?> TryWriteAsync(
        BlobKey key, ReadOnlyMemory<byte> content, BlobVersion? expected, CancellationToken cancellationToken)
    {
        var blob = BlobOf(key);
        if (content.Length > IRegionStore.MaximumContentLength)
            throw new ArgumentException($"The content has {content.Length} bytes; the limit is 4 MiB.", nameof(content));
        try
        {
            if (key == IRegionStore.Pulse)
                return await new AzurePulse(_container.Client).TryWriteAsync(content, expected, cancellationToken).ConfigureAwait(false);
            var (version, isVersioned) = await blob.WriteAsync(content, expected, cancellationToken).ConfigureAwait(false);
            Account.SeeWrite(isVersioned);
            return version;
        }
        catch (RequestFailedException failure) when (AzureFailure.IsLostRace(failure))
        {
            return null;
        }
        catch (Exception failure) when (AzureFailure.IsOfStore(failure, cancellationToken))
        {
            throw Describe(failure);
        }
    }

    /// <inheritdoc/>
    public async ValueTask<bool> TryDeleteAsync(BlobKey key, BlobVersion expected, CancellationToken cancellationToken)
    {
        var blob = BlobOf(key);
        try
        {
            await blob.DeleteAsync(expected, cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (RequestFailedException failure) when (AzureFailure.IsLostRace(failure))
        {
            return false;
        }
        catch (RequestFailedException failure) when (failure.ErrorCode == "AuthorizationPermissionMismatch")
        {
            var told = Describe(failure);
            throw new RegionUnavailableException(told.Reason, $"{told.Message} The credential may not delete blobs.", told);
        }
        catch (Exception failure) when (AzureFailure.IsOfStore(failure, cancellationToken))
        {
            throw Describe(failure);
        }
    }

    /// <inheritdoc/>
    /// <exception cref="ArgumentOutOfRangeException">The limit is outside its range.</exception>
    public ValueTask<BlobPage> ListAsync(string prefix, BlobKey? after, int limit, CancellationToken cancellationToken) =>
        ListAsync(prefix, after, limit, new ListingCursor(), cancellationToken);

    /// <inheritdoc/>
    /// <exception cref="ArgumentOutOfRangeException">The limit is outside its range.</exception>
    public async ValueTask<BlobPage> ListAsync(string prefix, BlobKey? after, int limit, ListingCursor cursor, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(prefix);
        ArgumentNullException.ThrowIfNull(cursor);
        ArgumentOutOfRangeException.ThrowIfLessThan(limit, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(limit, IRegionStore.MaximumPageSize);
        try
        {
            return await new AzureListing(_container.Client).ReadAsync(prefix, after, limit, cursor, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception failure) when (AzureFailure.IsOfStore(failure, cancellationToken))
        {
            throw Describe(failure);
        }
    }

    /// <inheritdoc/>
    public async ValueTask CreateAsync(CancellationToken cancellationToken)
    {
        var exists = await ExistsAsync(cancellationToken).ConfigureAwait(false);
        if (!_mayCreate)
        {
            if (exists)
                return;
            throw new RegionUnavailableException(
                RegionFailure.Missing, "The container is missing, and this node may not create it. Restore it if it was deleted; otherwise create it.");
        }

        try
        {
            if (!exists)
                await MakeAsync(cancellationToken).ConfigureAwait(false);
            await new AzureRemains(_container.Client).LeaveTraceAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception failure) when (AzureFailure.IsOfStore(failure, cancellationToken))
        {
            throw Describe(failure);
        }
    }

    /// <summary>Closes the connections.</summary>
    public void Dispose() => (_transport as IDisposable)?.Dispose();

    async Task<bool> ICloudRegionStore.IsEmptyAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await new AzureListing(_container.Client).IsEmptyAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception failure) when (AzureFailure.IsOfStore(failure, cancellationToken))
        {
            throw Describe(failure);
        }
    }

    async Task ICloudRegionStore.RemoveScratchAsync(string prefix, CancellationToken cancellationToken)
    {
        await foreach (var blob in this.ListAllAsync(prefix, IRegionStore.MaximumPageSize, cancellationToken).ConfigureAwait(false))
            await TryDeleteAsync(blob.Key, blob.Version, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Reads the account's redundancy into <see cref="Account"/>, with one request.</summary>
    /// <exception cref="RegionUnavailableException">The account did not report it.</exception>
    internal async Task InspectAccountAsync(CancellationToken cancellationToken)
    {
        try
        {
            Account.SeeSku((await _container.Client.GetAccountInfoAsync(cancellationToken).ConfigureAwait(false)).Value.SkuName);
        }
        catch (Exception failure) when (failure is ArgumentOutOfRangeException || AzureFailure.IsOfStore(failure, cancellationToken))
        {
            // The client throws ArgumentOutOfRangeException for a SKU that it does not know.
            throw Describe(failure);
        }
    }

    /// <summary>Checks by a listing, which the silo may do anyway. A container's SAS token cannot permit reading the container's properties.</summary>
    private async Task<bool> ExistsAsync(CancellationToken cancellationToken)
    {
        try
        {
            await new AzureListing(_container.Client).ProbeAsync(cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (Exception failure) when (AzureFailure.IsOfStore(failure, cancellationToken))
        {
            var told = Describe(failure);
            return told.Reason == RegionFailure.Missing ? false : throw told;
        }
    }

    private RegionUnavailableException Describe(Exception failure)
    {
        var told = AzureFailure.From(failure, _time.GetUtcNow());
        if (told.Reason != RegionFailure.Denied || _container.State is not { EndsAt: { } end } state || end > _time.GetUtcNow())
            return told;
        return new RegionUnavailableException(
            RegionFailure.Denied, $"The region's SAS token expired at {end.UtcDateTime:yyyy-MM-dd HH:mm} UTC. Replace it. {state.Failure}".TrimEnd(), told);
    }

    private async Task MakeAsync(CancellationToken cancellationToken)
    {
        if (!MayReplaceDeleted && await new AzureRemains(_container.Client).FindAsync(cancellationToken).ConfigureAwait(false) is { } remains)
        {
            // What looks like the trace of a deleted container may come from another process that is creating it right now.
            if (await ExistsAsync(cancellationToken).ConfigureAwait(false))
                return;
            throw new RegionUnavailableException(
                RegionFailure.Missing,
                $"{remains} Only if it is permanently lost, create a new one with `pim region init --recreate REGION` or `pim vault restore --all`.");
        }

        try
        {
            await _container.Client.CreateAsync(cancellationToken: cancellationToken).ConfigureAwait(false);
        }
        catch (RequestFailedException failure) when (AzureFailure.IsContainerThere(failure))
        {
            // Another process created the container first, which counts as success.
        }
    }

    private AzureBlob BlobOf(BlobKey key) => key.Value.Length > 0
        ? new AzureBlob(_container.Client.GetBlockBlobClient(AzureBlobName.Of(key.Value)))
        : throw new ArgumentException("The key is empty.", nameof(key));
}
