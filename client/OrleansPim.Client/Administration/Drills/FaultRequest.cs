namespace OrleansPim.Client.Administration;

/// <summary>A fault to inject into one region.</summary>
/// <param name="Kind">latency, blackhole, errors, full, denied, corruption, wipe or rollback.</param>
/// <param name="DurationSeconds">The number of seconds after which the fault clears, unless it is cleared earlier.</param>
/// <param name="LatencyMilliseconds">For latency, the delay added to every request, in milliseconds.</param>
/// <param name="Blobs">For corruption, the number of blobs to damage.</param>
/// <param name="AgeSeconds">For rollback, the age of the copy, in seconds.</param>
public sealed record FaultRequest(string Kind, int DurationSeconds, int? LatencyMilliseconds = null, int? Blobs = null, int? AgeSeconds = null);
