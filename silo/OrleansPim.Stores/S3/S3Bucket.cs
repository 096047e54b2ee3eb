using System.Security.Cryptography;
using Amazon.S3;
using Amazon.S3.Model;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Stores.S3;

/// <summary>The requests of a region store to its bucket, by object name. Each call sends exactly one request.</summary>
/// <remarks>Thread-safe. Every failure is a <see cref="RegionUnavailableException"/>.</remarks>
internal sealed class S3Bucket(S3Connections connections, string name, string? owner)
{
    /// <summary>A version that no server issues.</summary>
    public static readonly BlobVersion NeverIssued = new(new string('0', 32));

    private readonly string? _owner = string.IsNullOrEmpty(owner) ? null : owner;
    private volatile bool _sendsBareETags;

    /// <summary>Whether <c>If-Match</c> has no quotes, which some providers require. The probe sets it before the first write.</summary>
    public bool SendsBareETags { get => _sendsBareETags; set => _sendsBareETags = value; }

    /// <summary>The name of the bucket.</summary>
    public string Name => name;

    /// <summary>What the server's responses have revealed.</summary>
    public S3Findings Findings => connections.Findings;

    /// <summary>Returns another bucket of the same account.</summary>
    public S3Bucket Beside(string other) => new(connections, other, _owner);

    /// <summary>Reads an object, or returns <see langword="null"/> if the bucket exists and has no such object.</summary>
    public Task<Blob?> ReadAsync(string key, CancellationToken cancellationToken) => SendAsync<Blob?>(
        "s3:GetObject or s3:ListBucket",
        async client =>
        {
            var request = new GetObjectRequest { BucketName = name, Key = key, ExpectedBucketOwner = _owner };
            using var answer = await client.GetObjectAsync(request, cancellationToken).ConfigureAwait(false);
            var version = VersionOf(answer.Metadata[OneAttemptHandler.MovedETag]);
            using var body = new MemoryStream((int)Math.Clamp(answer.ContentLength, 0, S3Limits.LongestResponse));
            await answer.ResponseStream.CopyToAsync(body, cancellationToken).ConfigureAwait(false);
            var length = (int)ContentLengthOf(body.Length);
            return new Blob(body.GetBuffer().AsMemory((int)body.Length - length, length), version);
        },
        refusal => refusal.IsAbsent,
        cancellationToken);

    /// <summary>Writes an object, or returns <see langword="null"/> if its version is not the expected one.</summary>
    public Task<BlobVersion?> TryWriteAsync(string key, ReadOnlyMemory<byte> content, BlobVersion? expected, CancellationToken cancellationToken) =>
        SendAsync<BlobVersion?>(
            "s3:PutObject",
            async client =>
            {
                // An ETag is a hash of the body. Without the random bytes, an old content would bring its old version back.
                var body = new byte[S3Limits.NonceLength + content.Length];
                RandomNumberGenerator.Fill(body.AsSpan(0, S3Limits.NonceLength));
                content.CopyTo(body.AsMemory(S3Limits.NonceLength));
                var request = new PutObjectRequest
                {
                    BucketName = name,
                    Key = key,
                    ExpectedBucketOwner = _owner,
                    InputStream = new MemoryStream(body, writable: false),
                    ContentType = "application/octet-stream",

                    // The signature then covers the SHA-256 of the whole body, which the server checks.
                    UseChunkEncoding = false,

                    // Otherwise the SDK requires the new ETag to be the MD5 of the body.
                    DisableDefaultChecksumValidation = true,
                    IfMatch = expected is { } version ? ConditionOf(version) : null,
                    IfNoneMatch = expected is null ? "*" : null,
                };
                return VersionOf((await client.PutObjectAsync(request, cancellationToken).ConfigureAwait(false)).ETag);
            },
            refusal => refusal.IsLostRace,
            cancellationToken);

    /// <summary>Deletes an object, or returns <see langword="false"/> if its version is not the expected one.</summary>
    public Task<bool> TryDeleteAsync(string key, BlobVersion expected, CancellationToken cancellationToken) => SendAsync(
        "s3:DeleteObject",
        async client =>
        {
            var request = new DeleteObjectRequest { BucketName = name, Key = key, ExpectedBucketOwner = _owner, IfMatch = ConditionOf(expected) };
            await client.DeleteObjectAsync(request, cancellationToken).ConfigureAwait(false);
            return true;
        },
        refusal => refusal.IsLostRace,
        cancellationToken);

    /// <summary>Reads one page of a listing, as the server returns it.</summary>
    public async Task<S3Page> ListAsync(string prefix, string? after, string? continuation, int count, CancellationToken cancellationToken) => (await SendAsync(
        "s3:ListBucket",
        async client =>
        {
            var request = new ListObjectsV2Request
            {
                BucketName = name,
                ExpectedBucketOwner = _owner,
                Prefix = prefix,
                StartAfter = continuation is null ? after : null,
                ContinuationToken = continuation,
                MaxKeys = count,
            };
            return WithoutNonces(PageOf(await client.ListObjectsV2Async(request, cancellationToken).ConfigureAwait(false)));
        },
        _ => false,
        cancellationToken).ConfigureAwait(false))!;

    /// <summary>Tells whether the bucket exists. It lists, because the 404 of a HEAD request has no error code.</summary>
    public async Task<bool> ExistsAsync(CancellationToken cancellationToken)
    {
        try
        {
            await ListAsync(S3Probe.Prefix, after: null, continuation: null, count: 1, cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (RegionUnavailableException failure) when (failure.Reason == RegionFailure.Missing)
        {
            return false;
        }
    }

    /// <summary>Creates the bucket, or returns <see langword="false"/> if the name is taken, by this account or by another.</summary>
    public Task<bool> TryCreateAsync(CancellationToken cancellationToken) => SendAsync(
        "s3:CreateBucket",
        async client =>
        {
            await client.PutBucketAsync(new PutBucketRequest { BucketName = name, UseClientRegion = true }, cancellationToken).ConfigureAwait(false);
            return true;
        },
        refusal => refusal.Code is "BucketAlreadyOwnedByYou" or "BucketAlreadyExists",
        cancellationToken);

    /// <summary>Tells whether the bucket is known to have Object Lock. A credential need not have the permission to ask.</summary>
    public Task<bool> HasObjectLockAsync(CancellationToken cancellationToken) => SendAsync(
        "s3:GetBucketObjectLockConfiguration",
        async client =>
        {
            var request = new GetObjectLockConfigurationRequest { BucketName = name, ExpectedBucketOwner = _owner };
            var answer = await client.GetObjectLockConfigurationAsync(request, cancellationToken).ConfigureAwait(false);
            return answer.ObjectLockConfiguration?.ObjectLockEnabled?.Value == ObjectLockEnabled.Enabled.Value;
        },
        refusal => refusal is { Status: 400 or 403 or 404 or 405 or 501, Code: not "NoSuchBucket" },
        cancellationToken);

    /// <summary>Checks one page of a listing, for a region or the vault. The lengths are those of the whole objects.</summary>
    /// <exception cref="RegionUnavailableException">The response is not such a page.</exception>
    public static S3Page PageOf(ListObjectsV2Response answer)
    {
        var continuation = ContinuationOf(answer.IsTruncated, answer.NextContinuationToken);
        return new S3Page(
            [.. (answer.S3Objects ?? []).Select(line => line is { Key: { } key, Size: { } size }
                ? new S3Line(key, line.ETag, size) { ModifiedAt = line.LastModified?.ToUniversalTime() }
                : throw S3Failure.Foreign("An entry of its listing has no name or no size."))],
            continuation);
    }

    /// <summary>Returns where a listing continues, or <see langword="null"/> after its last page.</summary>
    /// <exception cref="RegionUnavailableException">The response says neither. The SDK reads any XML, such as a proxy's page, as an empty listing.</exception>
    public static string? ContinuationOf(bool? isTruncated, string? next) => isTruncated switch
    {
        false => null,
        true when !string.IsNullOrEmpty(next) => next,
        _ => throw S3Failure.Foreign("It is not a complete page of a listing."),
    };

    // An object that is too short for the random bytes is damaged. It is passed on whole, so that the caller's checksum fails and a repair overwrites it.
    private static long ContentLengthOf(long size) => size < S3Limits.NonceLength ? size : size - S3Limits.NonceLength;

    private static BlobVersion VersionOf(string? etag) =>
        etag?.Trim('"') is var token && S3Failure.IsWord(token) ? new BlobVersion(token) : throw S3Failure.Foreign("It has no valid ETag.");

    private static S3Page WithoutNonces(S3Page page) =>
        page with { Lines = [.. page.Lines.Select(line => line with { Length = ContentLengthOf(line.Length) })] };

    private string ConditionOf(BlobVersion version)
    {
        // A malformed token is replaced by one that never matches, because "*" would match every version.
        var token = (S3Failure.IsWord(version.Token) ? version : NeverIssued).Token;
        return SendsBareETags ? token : $"\"{token}\"";
    }

    /// <summary>Sends one request, and returns the default value if the server's refusal is an expected outcome.</summary>
    public async Task<T?> SendAsync<T>(
        string permission, Func<AmazonS3Client, Task<T>> send, Func<S3RefusalException, bool> isExpected, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        try
        {
            await connections.WaitForCredentialAsync(cancellationToken).ConfigureAwait(false);
            return await send(connections.Client).ConfigureAwait(false);
        }
        catch (S3RefusalException refusal) when (isExpected(refusal))
        {
            return default;
        }
        catch (Exception failure) when (S3Failure.IsOfStore(failure, cancellationToken))
        {
            throw S3Failure.From(failure, permission, _owner, connections.Findings);
        }
    }

    /// <summary>One entry of a listing.</summary>
    internal readonly record struct S3Line(string Name, string? ETag, long Length)
    {
        /// <summary>The version. It is checked only on use, because the ETags of other programs' objects do not matter.</summary>
        public BlobVersion Version => VersionOf(ETag);

        /// <summary>When the object was written; <see langword="null"/> if the listing does not say.</summary>
        public DateTimeOffset? ModifiedAt { get; init; }
    }

    /// <summary>One page of a listing. <paramref name="Continuation"/> is <see langword="null"/> on the last page.</summary>
    internal sealed record S3Page(IReadOnlyList<S3Line> Lines, string? Continuation);
}
