namespace OrleansPim.Client.Administration;

/// <summary>The result of checking some subscribers, or lifting their holds, during a forced recovery.</summary>
/// <param name="Checked">The number of subscribers checked.</param>
/// <param name="Served">The number of subscribers that are served, including those whose hold this call lifted.</param>
/// <param name="Released">The number of holds that this call lifted.</param>
/// <param name="Waiting">The number of subscribers that are on hold only because the hold has not been lifted yet.</param>
/// <param name="Affected">The subscribers that lack changes, are unreadable, or could not be checked.</param>
/// <param name="After">The value to pass as <see cref="RecoveryRequest.After"/> for the next page, or <see langword="null"/> on the last page.</param>
public sealed record RecoveryPage(int Checked, int Served, int Released, int Waiting, IReadOnlyList<AffectedSubscriber> Affected, string? After);
