namespace OrleansPim.Client.Administration;

/// <summary>The damage that a simulated bad version did to a drill subscriber.</summary>
/// <param name="Id">The subscriber id.</param>
/// <param name="Release">The version to which the changes are attributed.</param>
/// <param name="Items">The number of contacts that were overwritten or deleted.</param>
public sealed record DamageReport(string Id, string Release, int Items);
