using System.Net;
using System.Security.Cryptography;
using Amazon.S3;
using Amazon.S3.Model;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication.Stores;
using OrleansPim.Silo.Settings;
using OrleansPim.Stores.S3;
using OrleansPim.Vault.Storage;

using S3Bucket = OrleansPim.Stores.S3.S3Bucket;

namespace OrleansPim.Silo.Vault.Stores;

/// <summary>A vault in a bucket of S3.</summary>
/// <remarks>
/// Each file is created by one request that never overwrites (<c>If-None-Match: *</c>). So the bucket can have Object Lock, and a policy that denies all
/// other writes. The client retries requests, which is harmless because a file's name determines its content.
/// </remarks>
internal sealed partial class S3VaultStore : IPrunableVault, IDisposable
{
    /// <summary>The most retries of a write that conflicts with a concurrent write of the same file.</summary>
    private const int MaximumConflicts = 5;

    private const string ProbeName = "probe.txt";
    private const string HiddenSetting = "Pim:Vault:S3:HiddenFiles";

    private static readonly TimeSpan ConflictPause = TimeSpan.FromMilliseconds(200);

    private readonly S3Connections _connections;
    private readonly AmazonS3Client _client;
    private readonly string _bucket;
    private readonly TimeProvider _time;
    private readonly HiddenFiles _hidden;
    private readonly S3VaultVersions _versions;
    private volatile bool _isProbed;
    private volatile bool _isIgnored;

    /// <summary>Creates the client without sending a request.</summary>
    /// <param name="options">Checked options.</param>
    /// <param name="time">The clock.</param>
    /// <param name="isPaced">Whether the caller repeats throttled requests.</param>
    public S3VaultStore(S3VaultOptions options, TimeProvider time, bool isPaced = false)
    {
        (_bucket, _time) = (options.Bucket, time);
        Place = $"s3://{_bucket}";
        _connections = S3Connections.ForVault(options.ToStoreOptions(), time, isPaced);
        _client = _connections.Client;
        (_hidden, _versions) = (options.HiddenFiles, new S3VaultVersions(_client, _bucket));
    }

    public string Place { get; }

    public ILogger Logger { get; init; } = NullLogger.Instance;

    /// <summary>How many files one request lists; 1,000 at most, which is the default.</summary>
    public int PageSize { get; init; } = 1_000;

    public async Task<IReadOnlyList<VaultFile>> ListAsync(string folder, CancellationToken cancellationToken) =>
        await this.ListAfterAsync(folder, $"{folder}/", cancellationToken).ToListAsync(cancellationToken);

    public Task<VaultPage> ListPageAsync(string folder, PageStart start, CancellationToken cancellationToken) => TryAsync(
        "read", _hidden == HiddenFiles.Read ? "s3:ListBucketVersions" : "s3:ListBucket", async () =>
    {
        if (_hidden == HiddenFiles.Read)
            return await _versions.ListFirstAsync(folder, start.After, PageSize, cancellationToken);
        var page = await ListVisibleAsync(folder, start.After, cancellationToken);
        if (_hidden == HiddenFiles.Report && !page.HasMore
            && await _versions.FindHiddenAsync(folder, start.After, page.Files, PageSize, cancellationToken) is { } hidden)
        {
            throw new VaultUnavailableException(
                $"The vault {Place} is incomplete. {hidden} The data stays in the bucket until a lifecycle rule expires it, so disable that rule now. "
                + $"Then remove the markers, or restore with {HiddenSetting} set to Read "
                + "(docs/reference/vault-storage.md, \"Recover files behind delete markers\").");
        }

        return page;
    }, cancellationToken);

    public Task<byte[]?> ReadAsync(string name, long offset, int length, CancellationToken cancellationToken) => TryAsync(
        "read", _hidden == HiddenFiles.Read ? "s3:GetObjectVersion or s3:ListBucketVersions" : "s3:GetObject", async () =>
    {
        var version = _hidden == HiddenFiles.Read ? await _versions.FindFirstAsync(name, PageSize, cancellationToken) : null;
        try
        {
            var range = new VaultRange(offset, length);
            var request = new GetObjectRequest { BucketName = _bucket, Key = name, VersionId = version, ByteRange = new ByteRange(offset, range.Last) };
            using var answer = await _client.GetObjectAsync(request, cancellationToken);
            using var content = new MemoryStream((int)Math.Clamp(answer.ContentLength, 0, length));
            await answer.ResponseStream.CopyToAsync(content, cancellationToken);
            var body = content.Length == content.Capacity ? content.GetBuffer() : content.ToArray();

            // A response without a request id comes from a proxy, so its status is replaced by 0.
            var status = string.IsNullOrEmpty(answer.ResponseMetadata?.RequestId) ? 0 : (int)answer.HttpStatusCode;
            return range.Take(answer.ContentRange, status, body) ?? throw S3Failure.Foreign(VaultRange.Mismatch);
        }
        catch (AmazonS3Exception failure) when (failure.StatusCode == HttpStatusCode.RequestedRangeNotSatisfiable)
        {
            return [];
        }
        catch (AmazonS3Exception failure) when (failure.ErrorCode is "NoSuchKey" or "NoSuchVersion")
        {
            return null;
        }
    }, cancellationToken);

    public Task<bool> TryCreateAsync(string name, IReadOnlyList<ReadOnlyMemory<byte>> content, CancellationToken cancellationToken) => TryAsync(
        "written", "s3:PutObject", async () =>
    {
        RefuseIfReadingHidden();
        if (!_isProbed)
            await ProbeAsync(cancellationToken);

        // If the server ignores If-None-Match, the file is read first. Only two processes that create it at once can then overwrite it.
        return !(_isIgnored && await ReadAsync(name, 0, 1, cancellationToken) is not null) && await TryPutAsync(name, content, cancellationToken);
    }, cancellationToken);

    /// <inheritdoc/>
    /// <remarks>With Object Lock, the bytes stay until their retention ends. A lifecycle rule for noncurrent versions must delete them then.</remarks>
    public Task<bool> TryDeleteAsync(string name, CancellationToken cancellationToken) => TryAsync("pruned", "s3:DeleteObject", async () =>
    {
        RefuseIfReadingHidden();
        await _client.DeleteObjectAsync(_bucket, name, cancellationToken);
        return true;
    }, cancellationToken);

    public void Dispose() => _connections.Dispose();

    private async Task<VaultPage> ListVisibleAsync(string folder, string after, CancellationToken cancellationToken)
    {
        var request = new ListObjectsV2Request { BucketName = _bucket, Prefix = $"{folder}/", Delimiter = "/", MaxKeys = PageSize };
        request.StartAfter = after == request.Prefix ? null : after;
        while (true)
        {
            var page = S3Bucket.PageOf(await _client.ListObjectsV2Async(request, cancellationToken));
            var lines = page.Lines.Select(line => new VaultFile(line.Name, line.Length));
            var files = VaultPage.Of(lines.OrderBy(file => file.Name, StringComparer.Ordinal), after);
            if (page.Continuation is null || files.Files.Count > 0)
                return files with { HasMore = page.Continuation is not null };
            if (page.Continuation == request.ContinuationToken)
                throw S3Failure.Foreign("Its listing makes no progress.");
            (request.ContinuationToken, request.StartAfter) = (page.Continuation, null);
        }
    }

    // New backups that depend on files behind delete markers would look intact until the lifecycle rule destroys those files.
    private void RefuseIfReadingHidden()
    {
        if (_hidden == HiddenFiles.Read)
        {
            throw new VaultUnavailableException(
                $"The vault {Place} is read-only while {HiddenSetting} is Read. Remove the delete markers, and then that setting.");
        }
    }

    // Tests that a second write of a file fails, which concurrent probes cannot disturb. The file stays, because the vault process may not delete.
    private async Task ProbeAsync(CancellationToken cancellationToken)
    {
        ReadOnlyMemory<byte>[] content = ["This file checks that the server refuses to overwrite it.\n"u8.ToArray()];
        try
        {
            if (!await TryPutAsync(ProbeName, content, cancellationToken))
            {
                if (await ReadAsync(ProbeName, 0, 1, cancellationToken) is null)
                    throw Unfit("even for a new file");
            }
            else if (await TryPutAsync(ProbeName, content, cancellationToken))
            {
                // Backups on such a server are better than none.
                _isIgnored = true;
                LogIgnored(Logger, Place);
            }
        }
        catch (AmazonS3Exception failure) when (failure.StatusCode == HttpStatusCode.NotImplemented || failure.ErrorCode == "NotImplemented")
        {
            throw Unfit("as not implemented");
        }

        _isProbed = true;
    }

    private VaultUnavailableException Unfit(string detail) => new(
        $"The vault {Place} cannot be written. Its server refuses the condition 'If-None-Match: *' ({detail}). "
        + "Check that no proxy changes that header, or move the vault to a provider that supports it (docs/reference/providers.md).");

    private async Task<bool> TryPutAsync(string name, IReadOnlyList<ReadOnlyMemory<byte>> content, CancellationToken cancellationToken)
    {
        for (var conflicts = 0; ; conflicts++)
        {
            try
            {
                await PutAsync(name, content, cancellationToken);
                return true;
            }
            catch (AmazonS3Exception failure) when (failure.StatusCode == HttpStatusCode.PreconditionFailed)
            {
                return false;
            }
            catch (AmazonS3Exception failure) when (failure.ErrorCode == "ConditionalRequestConflict" && conflicts < MaximumConflicts)
            {
                // Another request is creating the same file. The retry gets 412 if that one succeeds.
                await Task.Delay(ConflictPause, _time, cancellationToken);
            }
        }
    }

    private async Task PutAsync(string name, IReadOnlyList<ReadOnlyMemory<byte>> content, CancellationToken cancellationToken)
    {
        using var stream = VaultContent.Join(content);
        var request = new PutObjectRequest
        {
            BucketName = _bucket,
            Key = name,
            InputStream = stream,
            IfNoneMatch = "*",
            UseChunkEncoding = false,
            MD5Digest = ChecksumOf(stream),

            // The server checks that digest. The SDK would also require the ETag to equal it.
            DisableDefaultChecksumValidation = true,
        };
        if (string.IsNullOrEmpty((await _client.PutObjectAsync(request, cancellationToken)).ETag))
            throw S3Failure.Foreign("It has no ETag, so it does not confirm the write.");
    }

    // A bucket with Object Lock requires a checksum, and every server supports MD5.
    private static string ChecksumOf(MemoryStream content)
    {
#pragma warning disable CA5351 // It is to find accidents, not forgeries.
        var checksum = MD5.HashData(content);
#pragma warning restore CA5351
        content.Position = 0;
        return Convert.ToBase64String(checksum);
    }

    private async Task<T> TryAsync<T>(string what, string permission, Func<Task<T>> act, CancellationToken cancellationToken)
    {
        try
        {
            await _connections.WaitForCredentialAsync(cancellationToken);
            return await act();
        }
        catch (Exception failure) when (failure is RegionUnavailableException || S3Failure.IsOfStore(failure, cancellationToken))
        {
            var told = failure as RegionUnavailableException ?? S3Failure.From(failure, permission, owner: null, _connections.Findings);
            throw new VaultUnavailableException($"The vault {Place} cannot be {what}. {told.Message}{AdviceFor(told)}", failure)
            {
                Answer = told.Answer,
                RetryAfter = told.RetryAfter,
            };
        }
    }

    [LoggerMessage(5340, LogLevel.Warning, "The server of the vault {Place} ignores the condition 'If-None-Match: *', so it does not protect backups from being "
        + "overwritten. Backups continue. Check that no proxy removes that header, or move the vault to a provider that supports it (docs/deploy/s3.md).")]
    private static partial void LogIgnored(ILogger logger, string place);

    private static string AdviceFor(RegionUnavailableException failure) => failure.Reason switch
    {
        RegionFailure.Missing => " Create it with Object Lock enabled, or correct Pim:Vault:S3:Bucket.",
        RegionFailure.Denied when !failure.IsClockSkew => " Check the settings and the credential in Pim:Vault:S3.",
        _ => string.Empty,
    };
}
