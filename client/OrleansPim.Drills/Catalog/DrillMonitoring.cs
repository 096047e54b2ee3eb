namespace OrleansPim.Drills.Catalog;

/// <summary>Documents whether a drill's fault should page. Without <paramref name="Pages"/>, the fault is worth a ticket at most.</summary>
/// <param name="Reason">Why the fault pages, or why it does not.</param>
/// <param name="Pages">The alerts that may page even if the fault does not reach phones.</param>
/// <param name="HoldSeconds">The fault's duration while alerts are checked, if the alerts need longer than the injection lasts.</param>
internal sealed record DrillMonitoring(string Reason, IReadOnlyList<string>? Pages = null, int? HoldSeconds = null);
