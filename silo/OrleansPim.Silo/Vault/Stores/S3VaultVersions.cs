using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using Amazon.Runtime.Internal;
using Amazon.S3;
using Amazon.S3.Model;
using OrleansPim.Stores.S3;
using OrleansPim.Vault.Keys;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Storage;
using S3Bucket = OrleansPim.Stores.S3.S3Bucket;

namespace OrleansPim.Silo.Vault.Stores;

/// <summary>Finds the files of a vault that are hidden behind delete markers.</summary>
/// <remarks>
/// Thread-safe. Object Lock retains a file's version, but lets a deletion put a marker over it (Amazon, "Object Lock considerations").
/// Failures are those of the S3 client.
/// </remarks>
internal sealed class S3VaultVersions(AmazonS3Client client, string bucket)
{
    private const string IdentityName = "vault.json";
    private const int MaximumRemembered = 100_000;

    private readonly ConcurrentDictionary<string, string> _firstVersions = new(StringComparer.Ordinal);
    private long _remembered;

    /// <summary>Looks for hidden files that no pruning deletes: a pruning keeps the newest pack, and at least one key file.</summary>
    /// <param name="folder">A folder of the vault.</param>
    /// <param name="after">Where the last page of its listing begins.</param>
    /// <param name="visible">That page.</param>
    /// <param name="pageSize">How many versions one request lists.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>A sentence that names them; <see langword="null"/> if there are none, or if the credential cannot find out.</returns>
    public async Task<string?> FindHiddenAsync(string folder, string after, IReadOnlyList<VaultFile> visible, int pageSize, CancellationToken cancellationToken)
    {
        var isEmpty = visible.Count == 0 && (after == $"{folder}/" || after == PackFiles.StartOf(DateOnly.MinValue));
        if (folder != PackName.Folder && (folder != KeySheet.Folder || !isEmpty))
            return null;
        try
        {
            var (files, _) = await ListAsync($"{folder}/", visible is [.., var newest] ? newest.Name : after, pageSize, int.MaxValue, cancellationToken);
            var hidden = files.Where(file => file.HiddenAt is not null).ToList();
            return hidden.Count == 0 ? null : string.Create(
                CultureInfo.InvariantCulture,
                $"{(hidden.Count == 1 ? $"{hidden[0].File.Name} is" : $"{hidden.Count:N0} files, up to {hidden[^1].File.Name}, are")} "
                + $"hidden behind S3 delete markers since {hidden.Min(file => file.HiddenAt):yyyy-MM-dd HH:mm} UTC.");
        }
        catch (AmazonS3Exception failure) when ((int)failure.StatusCode is 400 or 403 or 404 or 405 or 501)
        {
            // The credential lacks s3:ListBucketVersions, or the server has no versions.
            return folder == PackName.Folder && isEmpty && await IsHiddenAsync(IdentityName, cancellationToken)
                ? $"It shows no pack, and {IdentityName} is hidden behind S3 delete markers."
                : null;
        }
    }

    /// <summary>Lists the first version of each file in a folder, hidden or not. The vault never overwrites, so later versions are foreign.</summary>
    public Task<VaultPage> ListFirstAsync(string folder, string after, int pageSize, CancellationToken cancellationToken) =>
        RememberAsync($"{folder}/", after, pageSize, cancellationToken);

    /// <summary>Returns the id of a file's first version, or <see langword="null"/> if the file has none.</summary>
    public async Task<string?> FindFirstAsync(string name, int pageSize, CancellationToken cancellationToken)
    {
        if (_firstVersions.TryGetValue(name, out var known))
            return known;
        var (files, _) = await ListAsync(name, after: null, pageSize, limit: 1, cancellationToken);
        return files is [var first, ..] && first.File.Name == name ? Remember(first) : null;
    }

    private async Task<VaultPage> RememberAsync(string prefix, string? after, int pageSize, CancellationToken cancellationToken)
    {
        var (files, hasMore) = await ListAsync(prefix, after, pageSize, limit: 1, cancellationToken);
        files.ForEach(file => Remember(file));
        return new VaultPage([.. files.Select(file => file.File)], hasMore);
    }

    private string Remember(VersionedFile file)
    {
        if (Interlocked.Increment(ref _remembered) % MaximumRemembered == 0)
            _firstVersions.Clear();
        return _firstVersions[file.File.Name] = file.FirstVersion;
    }

    // Reads pages until it has at least `limit` files. A delete marker without a version under it hides nothing, and is left out.
    private async Task<(List<VersionedFile> Files, bool HasMore)> ListAsync(
        string prefix, string? after, int pageSize, int limit, CancellationToken cancellationToken)
    {
        var (firsts, markers) = (new SortedDictionary<string, VersionedFile>(StringComparer.Ordinal), new Dictionary<string, DateTime>(StringComparer.Ordinal));
        var request = new ListVersionsRequest { BucketName = bucket, Prefix = prefix, Delimiter = "/", MaxKeys = pageSize };
        request.KeyMarker = after == prefix ? null : after;
        while (true)
        {
            var page = await client.ListVersionsAsync(request, cancellationToken);
            var next = S3Bucket.ContinuationOf(page.IsTruncated, page.NextKeyMarker);

            // The versions of a key are listed newest first.
            foreach (var version in page.Versions ?? [])
            {
                if (version is { IsDeleteMarker: not true, Key: { } key, Size: { } size, VersionId: { } id })
                    firsts[key] = new VersionedFile(new VaultFile(key, size), id, HiddenAt: null);
                else if (version is not { IsDeleteMarker: true, Key: not null, LastModified: { } at })
                    throw S3Failure.Foreign("An entry of its listing is incomplete.");
                else if (version.IsLatest == true)
                    markers[version.Key] = at.ToUniversalTime();
            }

            // The next page may have older versions of the last key.
            var whole = firsts.Values.SkipLast(next is null ? 0 : 1).Where(file => string.CompareOrdinal(file.File.Name, after) > 0);
            if (next is null || (firsts.Count >= limit && whole.Count() >= limit))
                return ([.. whole.Select(file => markers.TryGetValue(file.File.Name, out var at) ? file with { HiddenAt = at } : file)], next is not null);
            if (next == request.KeyMarker && page.NextVersionIdMarker == request.VersionIdMarker)
                throw S3Failure.Foreign("Its listing makes no progress.");
            (request.KeyMarker, request.VersionIdMarker) = (next, page.NextVersionIdMarker);
        }
    }

    // Only a header of the 404 tells a hidden object from an absent one.
    private async Task<bool> IsHiddenAsync(string name, CancellationToken cancellationToken)
    {
        try
        {
            using var answer = await client.GetObjectAsync(
                new GetObjectRequest { BucketName = bucket, Key = name, ByteRange = new ByteRange(0, 0) }, cancellationToken);
            return false;
        }
        catch (AmazonS3Exception failure) when (failure.StatusCode == HttpStatusCode.NotFound)
        {
            return failure.InnerException is HttpErrorResponseException { Response: { } answer } && answer.GetHeaderValue("x-amz-delete-marker") == "true";
        }
    }

    private readonly record struct VersionedFile(VaultFile File, string FirstVersion, DateTime? HiddenAt);
}
