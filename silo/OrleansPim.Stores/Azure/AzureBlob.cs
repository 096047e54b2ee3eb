using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using Azure;
using Azure.Storage;
using Azure.Storage.Blobs.Models;
using Azure.Storage.Blobs.Specialized;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Stores.Azure;

/// <summary>Reads, writes and deletes one block blob. Each call is one request, except that a read with a wrong checksum is repeated.</summary>
/// <param name="blob">Its client.</param>
/// <remarks>
/// Content is sent with its MD5, which Azure verifies, stores and returns with each read, where it is verified again. This detects
/// accidental corruption in transit. The upper layers have their own hashes.
/// </remarks>
internal sealed class AzureBlob(BlockBlobClient blob)
{
    /// <summary>Reads it.</summary>
    /// <exception cref="RequestFailedException">It is absent, or could not be read.</exception>
    /// <exception cref="RegionUnavailableException">The blob is too large, or two reads failed the checksum and differed from each other.</exception>
    public async Task<Blob> ReadAsync(CancellationToken cancellationToken)
    {
        var (found, isWhole) = await ReadOnceAsync(cancellationToken).ConfigureAwait(false);
        if (isWhole)
            return found;

        // Two identical reads show that the stored blob is damaged. It is returned anyway: the upper layers detect the damage by their own hashes,
        // and need its version to replace it. An exception would prevent that repair, and block the scrub of the other blobs.
        var (again, isWholeNow) = await ReadOnceAsync(cancellationToken).ConfigureAwait(false);
        return isWholeNow || (again.Version == found.Version && again.Content.Span.SequenceEqual(found.Content.Span))
            ? again
            : throw new RegionUnavailableException(RegionFailure.Corrupt, "A blob does not match its stored checksum.") { IsBrokenRead = true };
    }

    private async Task<(Blob Blob, bool IsWhole)> ReadOnceAsync(CancellationToken cancellationToken)
    {
        var answer = await blob.DownloadStreamingAsync(new BlobDownloadOptions(), cancellationToken).ConfigureAwait(false);
        using var download = answer.Value;
        var version = AzureVersion.Of(download.Details.ETag);
        if (download.Details.ContentLength is < 0 or > IRegionStore.MaximumContentLength)
            throw new RegionUnavailableException(RegionFailure.Corrupt, "A blob exceeds the maximum size that this store writes.") { IsBrokenRead = true };
        var content = new byte[download.Details.ContentLength];
        await download.Content.ReadExactlyAsync(content, cancellationToken).ConfigureAwait(false);
        // A blob without a checksum was written by another tool. The upper layers validate it.
        var isWhole = download.Details.ContentHash is not { Length: > 0 } stored || ChecksumOf(content).AsSpan().SequenceEqual(stored);
        return (new Blob(content, version), isWhole);
    }

    /// <summary>Writes the blob, always conditionally.</summary>
    /// <exception cref="RequestFailedException">The write failed, or its outcome is unknown.</exception>
    /// <returns>The new token, and whether the account has versioning enabled.</returns>
    public async Task<(BlobVersion Version, bool IsVersioned)> WriteAsync(
        ReadOnlyMemory<byte> content, BlobVersion? expected, CancellationToken cancellationToken)
    {
        var options = new BlobUploadOptions
        {
            Conditions = expected is { } version
                ? new BlobRequestConditions { IfMatch = AzureVersion.Expected(version) }
                : new BlobRequestConditions { IfNoneMatch = ETag.All },
            TransferValidation = new UploadTransferValidationOptions { ChecksumAlgorithm = StorageChecksumAlgorithm.MD5 },
            // Forces a single request instead of a staged upload.
            TransferOptions = new StorageTransferOptions { InitialTransferSize = IRegionStore.MaximumContentLength, MaximumConcurrency = 1 },
        };
        using var stream = BinaryData.FromBytes(content).ToStream();
        var answer = await blob.UploadAsync(stream, options, cancellationToken).ConfigureAwait(false);
        return (AzureVersion.Of(answer.Value.ETag), !string.IsNullOrEmpty(answer.Value.VersionId));
    }

    /// <summary>Deletes the blob if it has the expected version.</summary>
    /// <exception cref="RequestFailedException">The deletion failed, or its outcome is unknown.</exception>
    public Task DeleteAsync(BlobVersion expected, CancellationToken cancellationToken) => blob.DeleteAsync(
        DeleteSnapshotsOption.None, new BlobRequestConditions { IfMatch = AzureVersion.Expected(expected) }, cancellationToken);

    private static byte[] ChecksumOf(ReadOnlySpan<byte> content)
    {
#pragma warning disable CA5351 // The only checksum that Azure stores; it is to find accidents, not forgeries.
        return MD5.HashData(content);
#pragma warning restore CA5351
    }
}

/// <summary>Translates keys into names of blobs and back.</summary>
/// <remarks>
/// Dots need escaping: URLs lose the segments <c>.</c> and <c>..</c>, and Azure advises against segments that end with a dot, as a
/// subscriber id may. So an underscore follows every dot. Because all dots are treated alike, names preserve the order and the prefixes
/// of their keys. The longest key of only dots then has 1,024 characters, which is Azure's limit.
/// Source: Microsoft, "Naming and referencing containers, blobs, and metadata".
/// </remarks>
internal static class AzureBlobName
{
    private const string Dot = ".";
    private const string WrittenDot = "._";

    /// <summary>The name of a key, or the prefix of the names of all keys with this prefix.</summary>
    public static string Of(string text) => text.Replace(Dot, WrittenDot, StringComparison.Ordinal);

    /// <summary>Converts a blob name to its key.</summary>
    /// <param name="name">The name from a listing.</param>
    /// <param name="key">Its key.</param>
    /// <returns><see langword="false"/> if no key maps to this name.</returns>
    public static bool TryRead([NotNullWhen(true)] string? name, out BlobKey key)
    {
        key = default;
        var text = name?.Replace(WrittenDot, Dot, StringComparison.Ordinal);
        if (!BlobKey.IsValid(text) || Of(text!) != name)
            return false;
        key = new BlobKey(text!);
        return true;
    }
}

/// <summary>Translates ETags into version tokens and back.</summary>
internal static class AzureVersion
{
    /// <summary>Azure's ETags are hexadecimal, so this one never matches.</summary>
    private static readonly ETag NeverIssued = new("\"0xnone\"");

    /// <summary>Converts a response's ETag to a version.</summary>
    /// <exception cref="RegionUnavailableException">The ETag is missing or invalid, so the response is not from Azure.</exception>
    public static BlobVersion Of(ETag? etag)
    {
        // A header has quotes, a listing has none.
        var token = etag?.ToString("G").Trim('"');
        return IsToken(token) ? new BlobVersion(token!) : throw AzureFailure.Foreign();
    }

    /// <summary>The ETag that a conditional request expects.</summary>
    /// <returns>Never a wildcard and never empty, because either would overwrite unconditionally.</returns>
    public static ETag Expected(BlobVersion version) => IsToken(version.Token) ? new ETag($"\"{version.Token}\"") : NeverIssued;

    private static bool IsToken(string? token) =>
        token is { Length: > 0 and <= AzureLimits.LongestToken } && token.All(char.IsAsciiLetterOrDigit);
}
