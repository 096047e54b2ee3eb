using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using Azure;
using Azure.Storage;
using Azure.Storage.Blobs.Models;
using Azure.Storage.Blobs.Specialized;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Stores.Azure;

/// <summary>One block blob: each call is one request.</summary>
/// <param name="blob">Its client.</param>
/// <remarks>
/// Contents travel with their MD5. Azure compares it before it stores anything, keeps it, and sends it with each read, where it is compared
/// again: so what is read is what lies there. It guards against accidents on the way; the layers above have hashes of their own.
/// </remarks>
internal sealed class AzureBlob(BlockBlobClient blob)
{
    /// <summary>Reads it.</summary>
    /// <exception cref="RequestFailedException">It is absent, or could not be read.</exception>
    /// <exception cref="RegionUnavailableException">It came with another checksum, and then otherwise.</exception>
    public async Task<Blob> ReadAsync(CancellationToken cancellationToken)
    {
        var (found, isWhole) = await ReadOnceAsync(cancellationToken).ConfigureAwait(false);
        if (isWhole)
            return found;

        // What comes twice lies there like that. The layers above tell damage by their own hashes, and replace it under its version: withheld, it could
        // never be replaced, and all that lies beside it could not be compared any more.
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
        // Without one it was put there by other means, and the layers above judge it.
        var isWhole = download.Details.ContentHash is not { Length: > 0 } stored || ChecksumOf(content).AsSpan().SequenceEqual(stored);
        return (new Blob(content, version), isWhole);
    }

    /// <summary>Writes it under a condition, which is never left out.</summary>
    /// <exception cref="RequestFailedException">It was not written, or nobody knows.</exception>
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
            // Blocks that are put together would be several requests.
            TransferOptions = new StorageTransferOptions { InitialTransferSize = IRegionStore.MaximumContentLength, MaximumConcurrency = 1 },
        };
        using var stream = BinaryData.FromBytes(content).ToStream();
        var answer = await blob.UploadAsync(stream, options, cancellationToken).ConfigureAwait(false);
        return (AzureVersion.Of(answer.Value.ETag), !string.IsNullOrEmpty(answer.Value.VersionId));
    }

    /// <summary>Deletes it under a condition.</summary>
    /// <exception cref="RequestFailedException">It was not deleted, or nobody knows.</exception>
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
/// Azure takes every key but one kind: URLs lose the segments <c>.</c> and <c>..</c>, and Azure warns of segments that end with a dot, as a
/// subscriber's id may. So every dot is followed by an underscore. As this is done to all dots alike, names are in the order of
/// their keys, and have a prefix when their keys have it. A key of nothing but dots has 1,024 characters then, which is Azure's limit.
/// Source: Microsoft, "Naming and referencing containers, blobs, and metadata".
/// </remarks>
internal static class AzureBlobName
{
    private const string Dot = ".";
    private const string WrittenDot = "._";

    /// <summary>The name of a key, or the prefix of the names of all keys with this prefix.</summary>
    public static string Of(string text) => text.Replace(Dot, WrittenDot, StringComparison.Ordinal);

    /// <summary>Reads a name.</summary>
    /// <param name="name">What a listing tells.</param>
    /// <param name="key">Its key.</param>
    /// <returns><see langword="false"/> if no key has this name: somebody else's blob.</returns>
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
    /// <summary>Azure issues hexadecimal ETags, so this one never.</summary>
    private static readonly ETag NeverIssued = new("\"0xnone\"");

    /// <summary>The version that an answer tells.</summary>
    /// <exception cref="RegionUnavailableException">It tells none: it is not Azure who answers.</exception>
    public static BlobVersion Of(ETag? etag)
    {
        // A header has quotes, a listing has none.
        var token = etag?.ToString("G").Trim('"');
        return IsToken(token) ? new BlobVersion(token!) : throw AzureFailure.Foreign();
    }

    /// <summary>The ETag that a conditional request expects.</summary>
    /// <returns>Never one that stands for any version, and never none: either would overwrite unconditionally.</returns>
    public static ETag Expected(BlobVersion version) => IsToken(version.Token) ? new ETag($"\"{version.Token}\"") : NeverIssued;

    private static bool IsToken(string? token) =>
        token is { Length: > 0 and <= AzureLimits.LongestToken } && token.All(char.IsAsciiLetterOrDigit);
}
