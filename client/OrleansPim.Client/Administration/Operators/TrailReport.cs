namespace OrleansPim.Client.Administration;

/// <summary>The result of verifying the audit log.</summary>
/// <param name="IsIntact">Whether the log was neither altered nor truncated.</param>
/// <param name="Orders">The number of logged actions.</param>
/// <param name="Mark">The newest entry and its hash. Store it elsewhere to prove later that no earlier entry was altered.</param>
/// <param name="Problems">The alterations and truncations found.</param>
public sealed record TrailReport(bool IsIntact, long Orders, string Mark, IReadOnlyList<string> Problems);
