using Azure;
using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Models;
using Azure.Storage.Blobs.Specialized;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Stores.Azure;

/// <summary>Tells whether a container that is missing was deleted. Another one by its name would be the end of what can still be restored.</summary>
/// <remarks>
/// Microsoft, "Soft delete for containers": a deleted container is kept for some days, and cannot be restored once its name is taken. The account lists such
/// containers to whoever may list containers. What tells it in every account, also where nothing is kept, is an empty container beside each one
/// that was made, by its name and <see cref="Suffix"/>.
/// </remarks>
internal sealed class AzureRemains(BlobContainerClient container)
{
    /// <summary>What the trace is called after its container.</summary>
    public const string Suffix = "-formed";

    /// <summary>What is left of the container, and how to bring it back; <see langword="null"/> if nothing is known of one.</summary>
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

    /// <summary>Leaves the trace, where that is allowed.</summary>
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
            // It is there already, or whoever made the container may make no other one.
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
            // Not everybody may list containers, nor does everything that speaks for an account: the trace tells.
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
