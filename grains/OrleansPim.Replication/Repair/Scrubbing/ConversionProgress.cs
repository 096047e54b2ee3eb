using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Progress;
using OrleansPim.Replication.Repair.Wire;
using OrleansPim.Replication.Seals.Encryption;

namespace OrleansPim.Replication.Repair.Scrubbing;

/// <summary>Tells which ranges the verification has converted to the active data key.</summary>
/// <remarks>One call of <see cref="Observe"/> at a time; the other members may be used from any thread.</remarks>
internal sealed class ConversionProgress(RegionSet regions, ReplicaClock clock, SharedProgress progress, SupervisorOptions options)
{
    /// <summary>The share that is shown while anything is left, because the counts are estimates.</summary>
    private const double HighestUnfinished = 0.99;

    private (ulong Stamp, long At)? _seen;
    private volatile KeyRing? _target;

    /// <summary>The ring to which blobs are being converted; <see langword="null"/> if no conversion is running.</summary>
    public KeyRing? Target => _target;

    /// <summary>Whether every range of every region is converted to <see cref="Target"/>.</summary>
    public bool IsFinished => _target is { } ring && Results().All(result => IsConverted(result, ring));

    // Until every process has inspected the regions, one may write plaintext behind the pass. A process that is paused for longer is left to the next cycle.
    private TimeSpan Settling => (3 * options.InspectionInterval) + clock.ReplicaTimeout;

    /// <summary>Starts a conversion once the active key has been known long enough, and ends one that is complete.</summary>
    public void Observe()
    {
        var ring = regions.Seals.DataKeys.Ring is { Active: not null, IsConverted: false } converting ? converting : null;
        if (ring?.Stamp != _seen?.Stamp)
            _seen = ring is null ? null : (ring.Stamp, clock.Timestamp);
        _target = _seen is { } seen && clock.ElapsedSince(seen.At) >= Settling ? ring : null;
    }

    /// <summary>Whether a range must be verified for the conversion's sake.</summary>
    public bool IsDue(RangeResult? result) => _target is { } ring && result?.Stamp != ring.Stamp;

    /// <summary>Estimates the share of the blobs that are under the active key, from 0 to 1.</summary>
    /// <param name="blobs">The estimated number of blobs in a store.</param>
    public double ShareOf(long blobs)
    {
        if (regions.Seals.DataKeys.Ring is not { Active: not null } ring)
            return 0;
        var converted = Results().Where(result => result?.Stamp == ring.Stamp).Sum(result => Math.Clamp(result!.Blobs, 0, int.MaxValue));
        return ring.IsConverted ? 1 : blobs == 0 ? 0 : Math.Min(HighestUnfinished, (double)converted / blobs / regions.Widest.Regions.Count);
    }

    private static bool IsConverted(RangeResult? result, KeyRing ring) => result is { HasFailures: false } && result.Stamp == ring.Stamp;

    private IEnumerable<RangeResult?> Results() => progress.State.Verification.SelectMany(
        range => regions.Widest.Regions.Select(region => range.Results.TryGetValue(region.Name.Value, out var result) ? result : null));
}
