using OrleansPim.Replication.Stores;
using OrleansPim.Stores.Azure;
using OrleansPim.Stores.Cloud;

namespace OrleansPim.Stores.S3;

/// <summary>A region store in one bucket of Amazon S3 or of a compatible server.</summary>
/// <remarks>
/// Thread-safe. A write is a single <c>PUT</c> with <c>If-Match</c> or <c>If-None-Match: *</c>, and is never retried. If the response is lost, the write fails
/// as unavailable, and the caller reads the blob to learn the outcome.
/// <para>
/// Before its first write, the store probes the server; see <see cref="ProbeAsync"/>. Reads do not start the probe, so they work with a read-only credential.
/// </para>
/// <para>
/// Version tokens are ETags. An ETag is a hash of the body, so each body starts with 16 random bytes that callers never see. A token therefore recurs only if
/// an old version is copied over an object, or a delete marker is removed. Never do either: it rolls the store back.
/// </para>
/// </remarks>
public sealed class S3RegionStore : IRegionStore, ICloudRegionStore, IDisposable
{
    private const int Racers = 8;

    private readonly S3Connections _connections;
    private readonly S3Bucket _bucket;
    private readonly S3Admission _admission;
    private readonly bool _mayCreate;

    /// <summary>Creates the store without sending a request.</summary>
    /// <param name="options">The location of the data. The constructor does not validate it; see <see cref="S3RegionStoreOptionsValidator"/>.</param>
    /// <exception cref="ArgumentException">The options name no credential.</exception>
    public S3RegionStore(S3RegionStoreOptions options)
        : this(options, transport: null, TimeProvider.System)
    {
    }

    internal S3RegionStore(S3RegionStoreOptions options, HttpMessageHandler? transport, TimeProvider time, int racers = Racers)
    {
        _connections = S3Connections.ForRegion(options, transport, time);
        _bucket = new S3Bucket(_connections, options.Bucket, options.Owner);
        _admission = new S3Admission(new S3Probe(_bucket, racers, time));
        _mayCreate = options.MayCreateBucket;
    }

    /// <summary>Gets a value indicating whether a bucket may be created in place of a deleted one. The default is false.</summary>
    public bool MayReplaceDeleted { get; init; }

    /// <summary>Gets one warning for each condition seen so far that weakens the guarantees, such as a server that does not sync to disk.</summary>
    public IReadOnlyList<string> Warnings => [.. _connections.Findings.Warnings.Append(_admission.Warning).OfType<string>()];

    AzureCredentialState ICloudRegionStore.Credential => new(HasSignature: false, EndsAt: null, _connections.CredentialFailure);

    /// <summary>Whether the last write created a version.</summary>
    internal bool HasVersioning => _connections.Findings.HasVersioning;

    /// <summary>Whether the probe found that the server needs ETags without quotes.</summary>
    internal bool SendsBareETags => _bucket.SendsBareETags;

    /// <summary>Tests that the server honours conditions and lists in order, unless that is already known.</summary>
    /// <remarks>
    /// The first write does this too, but the probe can take a few seconds, so call this method at startup. A store that fails is refused: all its operations
    /// then throw. The probe leaves some small objects in the bucket, which listings omit.
    /// </remarks>
    /// <param name="cancellationToken">Cancels the wait, but not the probe.</param>
    /// <exception cref="RegionUnavailableException">The store is refused, or could not be probed. The message names the step.</exception>
    public Task ProbeAsync(CancellationToken cancellationToken) => _admission.AdmitAsync(cancellationToken).AsTask();

    /// <inheritdoc/>
    /// <exception cref="ArgumentException">The key is empty.</exception>
    public async ValueTask<Blob?> ReadAsync(BlobKey key, CancellationToken cancellationToken)
    {
        var name = NameOf(key);
        _admission.ThrowIfRefused();
        return await WatchAsync(_bucket.ReadAsync(name, cancellationToken)).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    /// <exception cref="ArgumentException">The content is too long, or the key is empty.</exception>
    public async ValueTask<BlobVersion?> TryWriteAsync(BlobKey key, ReadOnlyMemory<byte> content, BlobVersion? expected, CancellationToken cancellationToken)
    {
        var name = NameOf(key);
        if (content.Length > IRegionStore.MaximumContentLength)
            throw new ArgumentException($"The content has {content.Length} bytes; the limit is 4 MiB.", nameof(content));
        await _admission.AdmitAsync(cancellationToken).ConfigureAwait(false);
        return await WatchAsync(_bucket.TryWriteAsync(name, content, expected, cancellationToken)).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    /// <exception cref="ArgumentException">The key is empty.</exception>
    public async ValueTask<bool> TryDeleteAsync(BlobKey key, BlobVersion expected, CancellationToken cancellationToken)
    {
        var name = NameOf(key);
        await _admission.AdmitDeletionAsync(cancellationToken).ConfigureAwait(false);
        return await WatchAsync(_bucket.TryDeleteAsync(name, expected, cancellationToken)).ConfigureAwait(false);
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
        _admission.ThrowIfRefused();
        return await WatchAsync(S3Listing.ReadAsync(_bucket, prefix, after, limit, cursor, cancellationToken)).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    /// <remarks>It also probes the store.</remarks>
    public async ValueTask CreateAsync(CancellationToken cancellationToken)
    {
        await new S3Creation(_bucket).RunAsync(_mayCreate, MayReplaceDeleted, cancellationToken).ConfigureAwait(false);
        try
        {
            await _admission.AdmitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (RegionUnavailableException failure) when (failure.Reason == RegionFailure.Missing)
        {
            // That probe may have started before the bucket was created.
            await _admission.AdmitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Closes the connections.</summary>
    public void Dispose() => _connections.Dispose();

    /// <summary>Adapts the size of a race to the server, which is known after the probe.</summary>
    internal RaceSize Adapt(RaceSize size) => _connections.Findings.Adapt(size);

    async Task<bool> ICloudRegionStore.IsEmptyAsync(CancellationToken cancellationToken) => await S3Listing.ReadAllAsync(_bucket, "", cancellationToken)
        .AllAsync(line => line.Name.StartsWith(S3Probe.Prefix, StringComparison.Ordinal), cancellationToken).ConfigureAwait(false);

    async Task ICloudRegionStore.RemoveScratchAsync(string prefix, CancellationToken cancellationToken)
    {
        foreach (var start in (string[])[S3ObjectName.Of(prefix), S3Probe.Prefix])
        {
            await foreach (var line in S3Listing.ReadAllAsync(_bucket, start, cancellationToken).ConfigureAwait(false))
                await _bucket.TryDeleteAsync(line.Name, line.Version, cancellationToken).ConfigureAwait(false);
        }
    }

    private static string NameOf(BlobKey key) =>
        key.Value.Length > 0 ? S3ObjectName.Of(key.Value) : throw new ArgumentException("The key is empty.", nameof(key));

    private async Task<T> WatchAsync<T>(Task<T> request)
    {
        try
        {
            return await request.ConfigureAwait(false);
        }
        catch (RegionUnavailableException failure) when (failure.Reason == RegionFailure.Missing)
        {
            _admission.Forget();
            throw;
        }
    }
}
