using Azure;
using Azure.Core.Pipeline;
using Azure.Storage;
using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Models;
using Azure.Storage.Blobs.Specialized;
using OrleansPim.Replication.Stores;
using OrleansPim.Stores.Azure;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Silo.Vault.Stores;

/// <summary>A vault in a container of Azure Blob Storage.</summary>
/// <remarks>
/// Each file is created by one request that refuses to overwrite, so the container may have an immutability policy. Unlike a region's requests,
/// these are retried: a file's name determines its content, so a retry is harmless even if the first attempt succeeded.
/// </remarks>
internal sealed class AzureVaultStore : IPrunableVault, IDisposable
{
    private const int Retries = 3;

    /// <summary>A pack is larger than what regions hold, and may take longer than <see cref="AzureRegionStoreOptions.NetworkTimeoutMilliseconds"/> by default.</summary>
    private const int ShortestTimeoutMilliseconds = 60_000;

    private readonly HttpPipelineTransport _transport = AzureTransport.New();
    private readonly RenewedContainer _container;
    private readonly TimeProvider _time;

    /// <summary>Makes the client; sends nothing.</summary>
    /// <param name="options">Checked options.</param>
    /// <param name="time">The clock.</param>
    /// <param name="isPaced">Whether the caller repeats failed requests.</param>
    public AzureVaultStore(AzureRegionStoreOptions options, TimeProvider time, bool isPaced = false)
    {
        options.NetworkTimeoutMilliseconds = Math.Max(options.NetworkTimeoutMilliseconds, ShortestTimeoutMilliseconds);
        (_container, _time) = (new RenewedContainer(options, _transport, time, isPaced ? 0 : Retries), time);
        Place = AzureContainer.AddressOf(options);
    }

    public string Place { get; }

    public Task<IReadOnlyList<VaultFile>> ListAsync(string folder, CancellationToken cancellationToken) => TryAsync<IReadOnlyList<VaultFile>>("read", async container =>
    {
        var (files, prefix) = (new List<VaultFile>(), $"{folder}/");
        await foreach (var blob in container.GetBlobsAsync(new GetBlobsOptions { Prefix = prefix }, cancellationToken))
        {
            if (!blob.Name.AsSpan(prefix.Length).Contains('/'))
                files.Add(new VaultFile(blob.Name, blob.Properties.ContentLength ?? throw AzureFailure.Foreign()));
        }

        return [.. files.OrderBy(file => file.Name, StringComparer.Ordinal)];
    }, cancellationToken);

    public Task<VaultPage> ListPageAsync(string folder, PageStart start, CancellationToken cancellationToken) => TryAsync("read", async container =>
    {
        // The start is inclusive, and an emulator may ignore it.
        var options = new GetBlobsOptions { Prefix = $"{folder}/", StartFrom = start.Token is null ? start.After : null };
        await foreach (var page in container.GetBlobsAsync(options, cancellationToken).AsPages(start.Token))
        {
            var files = page.Values.Where(blob => !blob.Name.AsSpan(folder.Length + 1).Contains('/') && string.CompareOrdinal(blob.Name, start.After) > 0)
                .Select(blob => new VaultFile(blob.Name, blob.Properties.ContentLength ?? throw AzureFailure.Foreign())).ToList();
            var token = page.ContinuationToken;
            if (files.Count > 0)
                return new VaultPage([.. files.OrderBy(file => file.Name, StringComparer.Ordinal)], HasMore: !string.IsNullOrEmpty(token)) { Token = token };
        }

        return new VaultPage([], HasMore: false);
    }, cancellationToken);

    public Task<byte[]?> ReadAsync(string name, long offset, int length, CancellationToken cancellationToken) => TryAsync("read", async container =>
    {
        try
        {
            var range = new VaultRange(offset, length);
            var options = new BlobDownloadOptions { Range = new HttpRange(offset, range.Last - offset + 1) };
            var answer = await container.GetBlobClient(name).DownloadContentAsync(options, cancellationToken);
            return range.Take(answer.Value.Details.ContentRange, answer.GetRawResponse().Status, answer.Value.Content.ToArray())
                ?? throw AzureFailure.Foreign(VaultRange.Mismatch);
        }
        catch (RequestFailedException failure) when (failure.ErrorCode == BlobErrorCode.InvalidRange)
        {
            return [];
        }
        catch (RequestFailedException failure) when (AzureFailure.IsAbsent(failure))
        {
            return null;
        }
    }, cancellationToken);

    public Task<bool> TryCreateAsync(string name, IReadOnlyList<ReadOnlyMemory<byte>> content, CancellationToken cancellationToken) => TryAsync("written", async container =>
    {
        var options = new BlobUploadOptions
        {
            Conditions = new BlobRequestConditions { IfNoneMatch = ETag.All },
            TransferValidation = new UploadTransferValidationOptions { ChecksumAlgorithm = StorageChecksumAlgorithm.MD5 },

            // Forces a single request. A staged upload would need several, any of which could fail.
            TransferOptions = new StorageTransferOptions { InitialTransferSize = int.MaxValue, MaximumConcurrency = 1 },
        };
        try
        {
            using var stream = VaultContent.Join(content);
            await container.GetBlockBlobClient(name).UploadAsync(stream, options, cancellationToken);
            return true;
        }
        catch (RequestFailedException failure) when (IsThere(failure))
        {
            return false;
        }
    }, cancellationToken);

    public Task<bool> TryDeleteAsync(string name, CancellationToken cancellationToken) => TryAsync("pruned", async container =>
    {
        try
        {
            await container.GetBlobClient(name).DeleteAsync(cancellationToken: cancellationToken);
            return true;
        }
        catch (RequestFailedException failure) when (AzureFailure.IsAbsent(failure) || AzureFailure.IsImmutable(failure.ErrorCode))
        {
            return AzureFailure.IsAbsent(failure);
        }
    }, cancellationToken);

    public void Dispose() => (_transport as IDisposable)?.Dispose();

    // Only an existing blob can be protected. A credential that may only create blobs gets 403 for a name that is taken.
    private static bool IsThere(RequestFailedException failure) => failure.Status switch
    {
        403 => failure.ErrorCode == "UnauthorizedBlobOverwrite",
        409 or 412 => failure.ErrorCode == BlobErrorCode.BlobAlreadyExists || failure.ErrorCode == BlobErrorCode.ConditionNotMet
            || AzureFailure.IsImmutable(failure.ErrorCode),
        _ => false,
    };

    private async Task<T> TryAsync<T>(string what, Func<BlobContainerClient, Task<T>> act, CancellationToken cancellationToken)
    {
        try
        {
            return await act(_container.Client);
        }
        catch (Exception failure) when (failure is RegionUnavailableException || AzureFailure.IsOfStore(failure, cancellationToken))
        {
            var told = failure as RegionUnavailableException ?? AzureFailure.From(failure, _time.GetUtcNow());
            throw new VaultUnavailableException($"The vault {Place} cannot be {what}: {told.Message} {AdviceFor(told)}".TrimEnd(), failure)
            {
                Answer = told.Answer,
                RetryAfter = told.RetryAfter,
            };
        }
    }

    private string AdviceFor(RegionUnavailableException failure) => failure.Reason switch
    {
        RegionFailure.Missing =>
            "Create it, preferably with an immutability policy, restore it if it was deleted, or correct its name in Pim:Vault:Azure.",
        RegionFailure.Denied when _container.State.EndsAt is { } end && end <= _time.GetUtcNow() =>
            $"Its SAS token expired at {end.UtcDateTime:yyyy-MM-dd HH:mm} UTC: replace it. {_container.State.Failure}",
        RegionFailure.Denied when !failure.IsClockSkew => "Check the credential in Pim:Vault:Azure and its permissions.",
        _ => string.Empty,
    };
}
