using OrleansPim.Replication.Stores;

namespace OrleansPim.Stores.S3;

/// <summary>Creates a region's bucket, but not in place of a deleted one: if all were deleted, new ones would look like a first start.</summary>
/// <remarks>As in Azure, an empty bucket beside it, with the suffix <see cref="Suffix"/>, records that the bucket has existed.</remarks>
internal sealed class S3Creation(S3Bucket bucket)
{
    /// <summary>The suffix of the name of the trace.</summary>
    public const string Suffix = "-formed";

    private readonly S3Bucket? _trace = bucket.Name.Length + Suffix.Length <= S3Limits.LongestBucketName ? bucket.Beside(bucket.Name + Suffix) : null;

    /// <summary>Makes sure that the bucket exists.</summary>
    /// <exception cref="RegionUnavailableException">It does not exist and may not be created, or a request failed.</exception>
    public async Task RunAsync(bool mayCreate, bool mayReplaceDeleted, CancellationToken cancellationToken)
    {
        if (!await bucket.ExistsAsync(cancellationToken).ConfigureAwait(false))
        {
            if (!mayCreate)
                throw new RegionUnavailableException(RegionFailure.Missing, $"Bucket {bucket.Name} does not exist, and this node may not create it.");
            if (mayReplaceDeleted || !await AskTraceAsync(trace => trace.ExistsAsync(cancellationToken)).ConfigureAwait(false))
            {
                // If another account has the name, the probe is denied and says so.
                await bucket.TryCreateAsync(cancellationToken).ConfigureAwait(false);
            }
            else if (!await bucket.ExistsAsync(cancellationToken).ConfigureAwait(false))
            {
                // The second request allows for a process that has just created both.
                throw new RegionUnavailableException(
                    RegionFailure.Missing,
                    $"Bucket {bucket.Name} existed, but is gone. "
                    + "Only if it is permanently lost, create a new one with `pim region init --recreate REGION` or `pim vault restore --all`.");
            }
        }

        if (mayCreate)
            await AskTraceAsync(trace => trace.TryCreateAsync(cancellationToken)).ConfigureAwait(false);
    }

    private async Task<bool> AskTraceAsync(Func<S3Bucket, Task<bool>> ask)
    {
        try
        {
            return _trace is not null && await ask(_trace).ConfigureAwait(false);
        }
        catch (RegionUnavailableException failure) when (failure.InnerException is S3RefusalException { Status: < 500 and not 429 })
        {
            // The credential is limited to one bucket, the account may have no more buckets, or the name belongs to another account.
            return false;
        }
    }
}
