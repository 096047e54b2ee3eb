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

    private readonly ConcurrentDictionary<string, string> _firstVersions = new(StringComparer.Ordinal);

    /// <summary>Looks for hidden files that no pruning deletes: a pruning keeps the newest pack, and at least one key file.</summary>
    /// <param name="folder">A folder of the vault.</param>
    /// <param name="visible">Its listing, in order.</param>
    /// <param name="pageSize">How many versions one request lists.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>A sentence that names them; <see langword="null"/> if there are none, or if the credential cannot find out.</returns>
    public async Task<string?> FindHiddenAsync(string folder, IReadOnlyList<VaultFile> visible, int pageSize, CancellationToken cancellationToken)
    {
        if (folder != PackName.Folder && (folder != KeySheet.Folder || visible.Count > 0))
            return null;
        try
        {
            var files = await ListAsync($"{folder}/", after: visible is [.., var newest] ? newest.Name : null, pageSize, cancellationToken);
            var hidden = files.Where(file => file.HiddenAt is not null).ToList();
            return hidden.Count == 0 ? null : string.Create(
                CultureInfo.InvariantCulture,
                $"{(hidden.Count == 1 ? $"{hidden[0].File.Name} is" : $"{hidden.Count:N0} files, up to {hidden[^1].File.Name}, are")} "
                + $"hidden behind S3 delete markers since {hidden.Min(file => file.HiddenAt):yyyy-MM-dd HH:mm} UTC.");
        }
        catch (AmazonS3Exception failure) when ((int)failure.StatusCode is 400 or 403 or 404 or 405 or 501)
        {
            // The credential lacks s3:ListBucketVersions, or the server has no versions.
            return folder == PackName.Folder && visible.Count == 0 && await IsHiddenAsync(IdentityName, cancellationToken)
                ? $"It shows no pack, and {IdentityName} is hidden behind S3 delete markers."
                : null;
        }
    }

    /// <summary>Lists the first version of each file in a folder, hidden or not. The vault changes no file, so a later version is not its own.</summary>
    public Task<IReadOnlyList<VaultFile>> ListFirstAsync(string folder, int pageSize, CancellationToken cancellationToken) =>
        RememberAsync($"{folder}/", pageSize, cancellationToken);

    /// <summary>Returns the id of a file's first version, or <see langword="null"/> if the file has none.</summary>
    public async Task<string?> FindFirstAsync(string name, int pageSize, CancellationToken cancellationToken)
    {
        if (!_firstVersions.ContainsKey(name))
            await RememberAsync(name, pageSize, cancellationToken);
        return _firstVersions.GetValueOrDefault(name);
    }

    private async Task<IReadOnlyList<VaultFile>> RememberAsync(string prefix, int pageSize, CancellationToken cancellationToken)
    {
        var files = await ListAsync(prefix, after: null, pageSize, cancellationToken);
        foreach (var file in files)
            _firstVersions[file.File.Name] = file.FirstVersion;
        return [.. files.Select(file => file.File)];
    }

    // A marker without a version under it hides nothing, and is left out.
    private async Task<List<VersionedFile>> ListAsync(string prefix, string? after, int pageSize, CancellationToken cancellationToken)
    {
        var (firsts, markers) = (new SortedDictionary<string, VersionedFile>(StringComparer.Ordinal), new Dictionary<string, DateTime>(StringComparer.Ordinal));
        var request = new ListVersionsRequest { BucketName = bucket, Prefix = prefix, Delimiter = "/", KeyMarker = after, MaxKeys = pageSize };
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

            if (next is null)
                return [.. firsts.Values.Select(file => markers.TryGetValue(file.File.Name, out var at) ? file with { HiddenAt = at } : file)];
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
