namespace OrleansPim.Client.Administration;

/// <summary>The result of garbage collection for one page of subscribers.</summary>
/// <param name="Subscribers">The number of subscribers in the page.</param>
/// <param name="Examined">The number of subscribers that were due, and whose whole history was read.</param>
/// <param name="Condemned">The number of blobs condemned. A later run deletes them unless they are referenced by then.</param>
/// <param name="Copies">The number of copies deleted across all regions.</param>
/// <param name="Bytes">The total size of the deleted copies, in bytes.</param>
/// <param name="Waiting">The number of condemned blobs that remain.</param>
/// <param name="Failures">The subscribers and regions for which the collection failed, with the reason.</param>
/// <param name="ResumedAfter">The id at which an interrupted run had stopped, if this page resumed that run.</param>
/// <param name="After">The value to pass as <c>after</c> for the next page, or <see langword="null"/> on the last page.</param>
public sealed record GarbagePage(
    int Subscribers, int Examined, long Condemned, long Copies, long Bytes, long Waiting, IReadOnlyList<string> Failures, string? ResumedAfter, string? After)
{
    /// <summary>The default page size.</summary>
    public const int DefaultLimit = 250;
}
