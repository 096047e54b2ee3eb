namespace OrleansPim.Stores.Faults;

/// <summary>One fault to inject.</summary>
/// <param name="Kind">The kind of fault.</param>
/// <param name="Latency">For <see cref="FaultKind.Latency"/>, the delay added to every request: 1 ms to <see cref="MaximumLatency"/>.</param>
/// <param name="Blobs">
/// For <see cref="FaultKind.Corruption"/> and <see cref="FaultKind.Forgery"/>, the number of blobs: 1 to <see cref="MaximumBlobs"/>.
/// </param>
/// <param name="Age">For <see cref="FaultKind.Rollback"/>, the age of the copy: 1 s to <see cref="MaximumAge"/>.</param>
public sealed record Fault(FaultKind Kind, TimeSpan Latency = default, int Blobs = 0, TimeSpan Age = default)
{
    /// <summary>The maximum number of blobs that one fault damages.</summary>
    public const int MaximumBlobs = 10_000;

    /// <summary>The maximum delay of one request.</summary>
    public static readonly TimeSpan MaximumLatency = TimeSpan.FromSeconds(30);

    /// <summary>The maximum age of the copy for a rollback.</summary>
    public static readonly TimeSpan MaximumAge = TimeSpan.FromSeconds(20);

    /// <summary>Gets a value indicating whether the fault really destroys data, which only a rebuild of the region restores.</summary>
    public bool IsDestructive => Kind is FaultKind.Wipe or FaultKind.Rollback or FaultKind.Loss;

    /// <summary>Returns a validation error, or <see langword="null"/> if the fault is valid.</summary>
    public string? Mistake() => Kind switch
    {
        FaultKind.Latency when Latency < TimeSpan.FromMilliseconds(1) || Latency > MaximumLatency =>
            $"The latency must be 1 to {MaximumLatency.TotalMilliseconds:0} ms.",
        FaultKind.Corruption or FaultKind.Forgery when Blobs is < 1 or > MaximumBlobs => $"The number of blobs must be 1 to {MaximumBlobs}.",
        FaultKind.Rollback when Age < TimeSpan.FromSeconds(1) || Age > MaximumAge => $"The age of the copy must be 1 to {MaximumAge.TotalSeconds:0} s.",
        _ => null,
    };
}
