namespace OrleansPim.Client.Administration;

/// <summary>An active injected fault.</summary>
/// <param name="Region">The region name.</param>
/// <param name="Kind">The kind of fault; see <see cref="FaultRequest.Kind"/>.</param>
/// <param name="StartedAt">The time the fault started.</param>
/// <param name="EndsAt">The time the fault clears automatically.</param>
/// <param name="DamagedBlobs">For corruption, the number of blobs damaged.</param>
/// <param name="RemainingBlobs">The number of those blobs that are still damaged.</param>
public sealed record FaultReport(
    string Region, string Kind, DateTimeOffset StartedAt, DateTimeOffset EndsAt, long DamagedBlobs, long RemainingBlobs);
