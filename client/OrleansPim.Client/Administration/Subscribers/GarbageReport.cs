namespace OrleansPim.Client.Administration;

/// <summary>A subscriber's blobs that nothing within the retention window references. Nothing was deleted.</summary>
/// <param name="Id">The subscriber id.</param>
/// <param name="Kinds">The blobs by kind, omitting kinds that have none.</param>
public sealed record GarbageReport(string Id, IReadOnlyList<GarbageKind> Kinds);
