namespace OrleansPim.Client.Administration;

/// <summary>The result of rewriting the file of one folder region.</summary>
/// <param name="Region">The region's name.</param>
/// <param name="Bytes">The size of its file afterwards, in bytes.</param>
public sealed record CompactionReport(string Region, long Bytes);
