using OrleansPim.Drills.Reports;
using OrleansPim.Drills.Workload.Phones;

namespace OrleansPim.Drills.Running;

/// <summary>Judges the times of cold requests while the regions are delayed. A measurement that proves nothing fails.</summary>
/// <remarks>Pure.</remarks>
internal static class DistanceJudge
{
    /// <summary>A timer may fire slightly early.</summary>
    private const double TimerAccuracy = 0.9;

    /// <summary>The round trips to a quorum that a cold request needs at least, and those that it may take besides one to the slowest region.</summary>
    /// <remarks>A cold PUT reads, acquires and commits. In memory it only commits, so its time also shows whether the subscribers were deactivated.</remarks>
    private static readonly (string Method, int Needed, int Allowed)[] RoundTrips = [("PROPFIND", 1, 1), ("GET", 1, 4), ("PUT", 3, 4)];

    /// <summary>Returns the checks of one pulse.</summary>
    /// <param name="delays">The three delays in milliseconds, in ascending order.</param>
    /// <param name="measured">The times with these delays.</param>
    /// <param name="local">The times without delays.</param>
    /// <param name="undelayed">The regions whose delay had ended on any silo after the measurement.</param>
    public static IEnumerable<DrillCheck> Judge(
        IReadOnlyList<int> delays, IReadOnlyList<ColdLatency> measured, IReadOnlyList<ColdLatency> local, IReadOnlyList<string> undelayed)
    {
        var pulse = $"with regions at {string.Join('/', delays)} ms";
        yield return new DrillCheck(
            $"{pulse}, the delays last until all requests are timed",
            undelayed.Count == 0,
            undelayed.Count == 0 ? "on all silos" : $"no delay in {string.Join(", ", undelayed)}");
        foreach (var (method, needed, allowed) in RoundTrips)
        {
            var criterion = $"{pulse}, a cold {method} waits for the slowest region at most once";
            var (cold, without) = (measured.FirstOrDefault(one => one.Method == method), local.FirstOrDefault(one => one.Method == method));
            if (cold is not { Failure: null } || without is not { Failure: null })
            {
                yield return new DrillCheck(criterion, false, cold?.Failure ?? without?.Failure ?? "no request was timed");
                continue;
            }

            // Local work counts twice, because the workload runs beside it.
            var (floor, limit) = (TimerAccuracy * needed * delays[1], delays[^1] + (allowed * delays[1]) + (2 * without.Median));
            yield return cold.Fastest < floor
                ? new DrillCheck(criterion, false, FormattableString.Invariant(
                    $"fastest {cold.Fastest:0} ms, but a cold one takes at least {floor:0} ms: the subscriber was in memory, or the delays had no effect"))
                : new DrillCheck(
                    criterion,
                    cold.Fastest <= limit,
                    FormattableString.Invariant(
                        $"median {cold.Median:0} ms; fastest {cold.Fastest:0} ms, limit {limit:0} ms; median {without.Median:0} ms without delays"),
                    FailureKind.MissedDeadline);
        }
    }
}
