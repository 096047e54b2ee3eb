namespace OrleansPim.Client.Administration;

/// <summary>A request to skew a node's clock.</summary>
/// <param name="OffsetSeconds">The offset in seconds, at most seven days in either direction.</param>
/// <param name="DurationSeconds">The number of seconds after which the clock resets, unless it is reset earlier.</param>
public sealed record ClockRequest(double OffsetSeconds, int DurationSeconds);
