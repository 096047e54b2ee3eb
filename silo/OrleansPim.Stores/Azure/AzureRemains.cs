using Azure;
using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Models;
using Azure.Storage.Blobs.Specialized;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Stores.Azure;

/// <summary>Detects whether a missing container was deleted. Creating another with its name would make it unrecoverable.</summary>
/// <remarks>
/// Microsoft, "Soft delete for containers": a deleted container is retained for some days, and cannot be restored once its name is reused. Listing such
/// containers needs an account-level permission. As a fallback that also works without soft delete, each created container gets an empty marker
/// container (the trace), named after it with <see cref="Suffix"/>.
/// </remarks>
internal sealed class AzureRemains(BlobContainerClient container)
{
    /// <summary>The suffix of the marker container's name.</summary>
    public const string Suffix = "-formed";

    /// <summary>Describes the deleted container and how to restore it; <see langword="null"/> if there is no sign that it existed.</summary>
    /// <exception cref="RequestFailedException">The account does not answer.</exception>
    public async Task<string?> FindAsync(CancellationToken cancellationToken)
    {
        if (await FindDeletedAsync(cancellationToken).ConfigureAwait(false) is { } deleted)
        {
            return $"Container {container.Name} was deleted, and can be restored: "
                + $"az storage container restore --account-name {container.AccountName} --name {container.Name} --deleted-version {deleted.VersionId}";
        }

        return await HasTraceAsync(cancellationToken).ConfigureAwait(false)
            ? $"Container {container.Name} existed, but is gone. If the account retains it, az storage container list --account-name {container.AccountName} "
                + "--include-deleted shows its version, and az storage container restore recovers it."
            : null;
    }

    /// <summary>Creates the marker container, if the credential allows it.</summary>
    /// <exception cref="RequestFailedException">The account does not answer.</exception>
    public async Task LeaveTraceAsync(CancellationToken cancellationToken)
    {
        try
        {
            await Trace.CreateAsync(cancellationToken: cancellationToken).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is RegionUnavailableException
            || (failure is RequestFailedException request && (AzureFailure.IsContainerThere(request) || IsRefusal(request))))
        {
            // The marker exists already, or the credential may not create other containers.
        }
    }

    private BlobContainerClient Trace => container.GetParentBlobServiceClient().GetBlobContainerClient(
        container.Name[..Math.Min(container.Name.Length, AzureLimits.LongestContainerName - Suffix.Length)].TrimEnd('-') + Suffix);

    private async Task<BlobContainerItem?> FindDeletedAsync(CancellationToken cancellationToken)
    {
        try
        {
            var pages = container.GetParentBlobServiceClient().GetBlobContainersAsync(BlobContainerTraits.None, BlobContainerStates.Deleted, container.Name, cancellationToken);
            await foreach (var found in pages.ConfigureAwait(false))
            {
                if (found.IsDeleted == true && found.Name == container.Name)
                    return found;
            }

            return null;
        }
        catch (Exception failure) when (failure is RegionUnavailableException || (failure is RequestFailedException request && IsRefusal(request)))
        {
            // The credential or the server may not support listing containers. The marker container is the fallback.
            return null;
        }
    }

    private async Task<bool> HasTraceAsync(CancellationToken cancellationToken)
    {
        try
        {
            await Trace.GetPropertiesAsync(cancellationToken: cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (RequestFailedException failure) when (failure.Status == 404 || IsRefusal(failure))
        {
            return false;
        }
    }

    private static bool IsRefusal(RequestFailedException failure) => failure.Status is 400 or 401 or 403;
}
