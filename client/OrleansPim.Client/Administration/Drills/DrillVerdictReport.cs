namespace OrleansPim.Client.Administration;

/// <summary>The result of a drill.</summary>
/// <param name="Name">The drill name.</param>
/// <param name="Verdict"><c>passed</c>, <c>failed</c> or <c>inconclusive</c>.</param>
/// <param name="EndedAt">The time the drill ended.</param>
/// <param name="Summary">A one-sentence summary of the results: at most 500 characters, naming no subscriber.</param>
public sealed record DrillVerdictReport(string Name, string Verdict, DateTimeOffset EndedAt, string Summary);
