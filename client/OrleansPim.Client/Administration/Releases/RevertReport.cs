namespace OrleansPim.Client.Administration;

/// <summary>The result of reverting a version's changes for one subscriber.</summary>
/// <param name="Id">The subscriber id.</param>
/// <param name="Release">The reverted version.</param>
/// <param name="Before">The newest entry before the revert. Restoring to this entry undoes the revert.</param>
/// <param name="Sequence">The newest entry after the revert.</param>
/// <param name="Restored">The number of items restored to their state before the version changed them.</param>
public sealed record RevertReport(string Id, string Release, long Before, long Sequence, int Restored);
