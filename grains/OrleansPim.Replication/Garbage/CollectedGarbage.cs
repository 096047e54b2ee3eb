using OrleansPim.Replication.Regions;

namespace OrleansPim.Replication.Garbage;

/// <summary>The totals of one ledger's garbage collection.</summary>
internal sealed class CollectedGarbage
{
    /// <summary>The number of blobs that were added to the condemned list.</summary>
    public long Condemned { get; set; }

    /// <summary>The number of deleted copies, and their total length.</summary>
    public (long Copies, long Bytes) Deleted { get; set; }

    /// <summary>The number of condemned blobs that still await deletion.</summary>
    public long Waiting { get; set; }

    /// <summary>Whether the history is due for truncation, which must wait until no blob is condemned.</summary>
    public bool IsTruncationPending { get; set; }

    /// <summary>Whether the history is close to its limit.</summary>
    public bool IsNearLimit { get; set; }

    /// <summary>The reasons why the collection is incomplete, keyed by the region or ledger that caused each.</summary>
    public SortedDictionary<string, string> Failures { get; } = new(StringComparer.Ordinal);

    /// <summary>Adds the outcomes of one region's deletes, each with the length of the deleted copy.</summary>
    public void AddDeletions(RegionName region, IEnumerable<(long Length, DeletionOutcome Outcome)> deletions)
    {
        foreach (var (length, outcome) in deletions)
        {
            if (outcome.IsDeleted)
                Deleted = (Deleted.Copies + 1, Deleted.Bytes + length);
            else if (outcome.Failure is { } failure)
                Failures.TryAdd(region.Value, failure);
        }
    }
}

/// <summary>The outcome of the delete of one copy.</summary>
/// <param name="IsDeleted">Whether this delete removed the copy. If not, the copy had changed or was absent, or the outcome is unknown.</param>
/// <param name="Failure">Why the outcome is unknown; <see langword="null"/> if the store responded.</param>
internal readonly record struct DeletionOutcome(bool IsDeleted, string? Failure);
