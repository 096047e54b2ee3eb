namespace OrleansPim.Client.Administration;

/// <summary>The result of a garbage collection for one subscriber. Unrelated to collections of items.</summary>
/// <param name="Id">The subscriber id.</param>
/// <param name="Condemned">The number of blobs condemned. A later call deletes them unless they are referenced by then.</param>
/// <param name="Copies">The number of copies deleted across all regions.</param>
/// <param name="Bytes">The total size of the deleted copies, in bytes.</param>
/// <param name="Waiting">The number of condemned blobs that remain.</param>
/// <param name="Failures">The regions in which a deletion failed, with the reason.</param>
public sealed record CollectionReport(
    string Id, long Condemned, long Copies, long Bytes, long Waiting, IReadOnlyList<string> Failures)
{
    /// <summary>The maximum grace period between condemning and deleting a blob, in seconds: 30 days.</summary>
    public const double MaximumGrace = 30 * 24 * 60 * 60;
}
