using System.Security.Cryptography;
using Amazon.S3.Model;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Stores.S3;

/// <summary>Tests an empty scratch bucket for the traits that a vault needs, with requests of the form that the vault sends.</summary>
/// <remarks>Each step returns its defect, or <see langword="null"/>. A request that fails throws <see cref="RegionUnavailableException"/>.</remarks>
internal sealed class S3VaultTraits(S3RegionStoreOptions options, HttpMessageHandler? transport, TimeProvider time) : IDisposable
{
    private const string Name = "check/file";

    private static readonly byte[] Content = "A file of pim region check."u8.ToArray();

    private readonly S3Connections _connections = S3Connections.ForRegion(options, transport, time);

    private S3Bucket Bucket => new(_connections, options.Bucket, options.Owner);

    /// <summary>Tells whether the bucket has no object.</summary>
    public async Task<bool> IsEmptyAsync(CancellationToken cancellationToken) =>
        !await S3Listing.ReadAllAsync(Bucket, "", cancellationToken).AnyAsync(cancellationToken).ConfigureAwait(false);

    /// <summary>Tests that the bucket has Object Lock.</summary>
    public async Task<string?> ObjectLockAsync(CancellationToken cancellationToken) => await Bucket.HasObjectLockAsync(cancellationToken).ConfigureAwait(false)
        ? null
        : "The bucket has no Object Lock, or the credential lacks s3:GetBucketObjectLockConfiguration. Without the lock, backups can be destroyed.";

    /// <summary>Tests that a file is created once, and never overwritten.</summary>
    public async Task<string?> CreateAsync(CancellationToken cancellationToken)
    {
        if (!await TryCreateAsync(cancellationToken).ConfigureAwait(false))
            return "A write with If-None-Match: * was refused for a new file.";
        return await TryCreateAsync(cancellationToken).ConfigureAwait(false) ? "A write with If-None-Match: * replaced an existing file." : null;
    }

    /// <summary>Tests that a part of the file can be read.</summary>
    public Task<string?> RangeAsync(CancellationToken cancellationToken) => Bucket.SendAsync(
        "s3:GetObject",
        async client =>
        {
            var request = new GetObjectRequest { BucketName = options.Bucket, Key = Name, ByteRange = new ByteRange(2, 5) };
            using var answer = await client.GetObjectAsync(request, cancellationToken).ConfigureAwait(false);
            using var part = new MemoryStream();
            await answer.ResponseStream.CopyToAsync(part, cancellationToken).ConfigureAwait(false);
            return part.ToArray().AsSpan().SequenceEqual(Content.AsSpan(2, 4)) ? null : "A read of a range did not return that range.";
        },
        _ => false,
        cancellationToken);

    /// <summary>Deletes the file, and tests that the listing of versions shows the delete marker that hides it.</summary>
    public async Task<string?> DeleteMarkerAsync(CancellationToken cancellationToken)
    {
        await Bucket.SendAsync("s3:DeleteObject", client => client.DeleteObjectAsync(options.Bucket, Name, cancellationToken), _ => false, cancellationToken)
            .ConfigureAwait(false);
        var request = new ListVersionsRequest { BucketName = options.Bucket, Prefix = Name };
        var listed = await Bucket.SendAsync(
            "s3:ListBucketVersions", client => client.ListVersionsAsync(request, cancellationToken), _ => false, cancellationToken).ConfigureAwait(false);
        return listed?.Versions is { } versions && versions.Exists(one => one.IsDeleteMarker == true) && versions.Exists(one => one.IsDeleteMarker != true)
            ? null
            : "After a deletion, the listing of versions does not show the file behind a delete marker, so a deleted backup could not be recovered.";
    }

    /// <summary>Closes the connections.</summary>
    public void Dispose() => _connections.Dispose();

    private Task<bool> TryCreateAsync(CancellationToken cancellationToken) => Bucket.SendAsync(
        "s3:PutObject",
        async client =>
        {
            var request = new PutObjectRequest
            {
                BucketName = options.Bucket,
                Key = Name,
                InputStream = new MemoryStream(Content, writable: false),
                IfNoneMatch = "*",
                UseChunkEncoding = false,
#pragma warning disable CA5351 // Object Lock requires this checksum.
                MD5Digest = Convert.ToBase64String(MD5.HashData(Content)),
#pragma warning restore CA5351
                DisableDefaultChecksumValidation = true,
            };
            await client.PutObjectAsync(request, cancellationToken).ConfigureAwait(false);
            return true;
        },
        refusal => refusal.Status == 412,
        cancellationToken);
}
