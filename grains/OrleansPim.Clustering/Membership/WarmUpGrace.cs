using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace OrleansPim.Clustering.Membership;

/// <summary>Withholds this silo's votes to declare another silo dead while that one is still joining or warming up.</summary>
/// <remarks>
/// A new silo compiles code while it answers its first probes and requests. With little CPU, that takes longer than the probes allow, and Orleans has no
/// option for new silos. A joining silo hosts no grains, so waiting for it delays no request. An active silo gets extra time only if its slow start has
/// shown that it has little CPU. No two machines' clocks are compared. Thread-safe.
/// </remarks>
/// <param name="options">Gives the silence that the probes allow anyway.</param>
/// <param name="time">Measures the silence.</param>
/// <param name="logger">Reports withheld votes.</param>
internal sealed partial class WarmUpGrace(IOptions<PimMembershipOptions> options, TimeProvider time, ILogger<WarmUpGrace> logger)
{
    /// <summary>How long a silo warms up after it has become active.</summary>
    public static readonly TimeSpan WarmUp = TimeSpan.FromMinutes(5);

    /// <summary>The longest time for which votes are withheld without a new heartbeat.</summary>
    public static readonly TimeSpan LongestGrace = TimeSpan.FromSeconds(30);

    /// <summary>The time that a silo needed to start, divided by this number, is the silence that its warm-up may cause.</summary>
    /// <remarks>A smaller number delays the failover on machines that are merely busy, where a start can take half a minute.</remarks>
    private const int StartPerSilence = 10;

    private readonly Lock _gate = new();
    private readonly Dictionary<SiloAddress, (DateTime Heartbeat, long FirstVote)> _suspects = [];

    /// <summary>Whether a vote against a silo must wait. Orleans repeats the vote after every further missed probe.</summary>
    /// <param name="suspect">The silo's entry, with its newest heartbeat.</param>
    /// <param name="table">The current table.</param>
    public bool Protects(MembershipEntry suspect, MembershipTable table)
    {
        var grace = GraceOf(suspect, table);
        if (grace <= TimeSpan.Zero || MeasureSilence(suspect, table) >= grace)
            return false;
        LogWithheld(suspect.SiloAddress, grace);
        return true;
    }

    private TimeSpan GraceOf(MembershipEntry suspect, MembershipTable table)
    {
        if (StatusOf(suspect.SiloAddress, table) is SiloStatus.Created or SiloStatus.Joining)
            return LongestGrace;
        if (table.ActiveSince(suspect.SiloAddress) is not { } activeAt || suspect.IAmAliveTime - activeAt >= WarmUp)
            return TimeSpan.Zero;
        var extra = ((activeAt - suspect.StartTime) / StartPerSilence) - (options.Value.MaximumProbeTimeout * options.Value.MissedProbes);
        return extra < LongestGrace ? extra : LongestGrace;
    }

    private static SiloStatus StatusOf(SiloAddress silo, MembershipTable table) => table.Find(silo)?.Entry.Status ?? SiloStatus.Dead;

    // Returns the time since the first vote that found the suspect's current heartbeat.
    private TimeSpan MeasureSilence(MembershipEntry suspect, MembershipTable table)
    {
        lock (_gate)
        {
            foreach (var gone in _suspects.Keys.Where(silo => StatusOf(silo, table) == SiloStatus.Dead).ToList())
                _suspects.Remove(gone);
            if (!_suspects.TryGetValue(suspect.SiloAddress, out var seen) || seen.Heartbeat != suspect.IAmAliveTime)
                _suspects[suspect.SiloAddress] = seen = (suspect.IAmAliveTime, time.GetTimestamp());
            return time.GetElapsedTime(seen.FirstVote);
        }
    }

    [LoggerMessage(7012, LogLevel.Warning, "Silo {Silo} misses probes while it warms up. It is suspected only after {Grace} without a heartbeat.")]
    private partial void LogWithheld(SiloAddress silo, TimeSpan grace);
}
