using System.Globalization;
using OrleansPim.Replication.Repair.Standing;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Silo.Diagnoses;

/// <summary>Derives each region's diagnosis from its measurements. All other code only displays the result.</summary>
/// <remarks>Pure. Causes that an operator can fix take precedence: a full region is also behind, but is reported as full.</remarks>
internal static class Physician
{
    /// <summary>How long a region may lack data before it counts as behind. A single missed write is repaired within seconds.</summary>
    private static readonly TimeSpan LongLag = TimeSpan.FromSeconds(5);

    /// <summary>The latency at which a region is slow, provided that the fastest is five times as fast. Otherwise this node is the busy one.</summary>
    public static readonly TimeSpan LongAnswer = TimeSpan.FromMilliseconds(250);
    private const int SlowFactor = 5;

    /// <summary>Diagnoses all regions together, because work on one is safe only if the others are complete.</summary>
    /// <param name="regions">The measurements of all regions.</param>
    /// <param name="quorum">The quorum size.</param>
    /// <param name="now">When they were measured.</param>
    public static IReadOnlyList<RegionDiagnosis> Judge(IReadOnlyList<RegionSigns> regions, int quorum, DateTimeOffset now) => [.. regions.Select(region =>
    {
        var (kind, reason) = Examine(region, regions);
        if (kind == DiagnosisKind.Healthy && Expiry.Warn(region, regions, now) is { } warning)
            (kind, reason) = (DiagnosisKind.Expiring, warning);
        if (kind == DiagnosisKind.Healthy && region.Strays.Count > 0)
            (kind, reason) = (DiagnosisKind.Strays,
                Text($"It contains {region.Strays.Count:N0} unknown or orphaned blobs: {region.Strays}. They are harmless and are left in place."));
        return new RegionDiagnosis(region.Name, kind, now, reason, NextStep.Of(kind, region, regions, quorum));
    })];

    private static (DiagnosisKind Kind, string Reason) Examine(RegionSigns region, IReadOnlyList<RegionSigns> regions) => region switch
    {
        { IsUnlisted: true, Trouble.Failure: RegionFailure.Missing } => (DiagnosisKind.WithoutVote, RegionJudge.Unlisted),
        { Trouble: { } trouble } => (KindOf(trouble.Failure), WithDisk(trouble.Message, region)),
        { Rebuild: { } rebuild } => (DiagnosisKind.Rebuilding, Text($"{region.Reason} {rebuild.Done:N0} of {rebuild.Total:N0} blobs are rebuilt.")),
        { Answers: false } => (DiagnosisKind.Unreachable, region.Reason),
        { IsQuarantined: true } => (DiagnosisKind.Quarantined, region.Reason),
        { HasVote: false } => (DiagnosisKind.WithoutVote, region.Reason),
        { Archived.Length: > 0 } => (DiagnosisKind.Archived, $"{region.Archived} Other blobs may be archived too."),

        // Before slow: writes that hang raise the mean latency too, and the diagnosis would alternate with the number of reads.
        { Missing: > 0 } when region.Lag > LongLag => (DiagnosisKind.Behind,
            Text($"It lacks {region.Missing:N0} blobs that other regions have, the oldest for {region.Lag.TotalSeconds:N0} s. {region.Complaint}").TrimEnd()),
        _ when IsSlow(region, regions) => (DiagnosisKind.Slow,
            Text($"It answers in {region.Pace!.Value.TotalMilliseconds:N0} ms; the fastest region answers in {Fastest(regions).TotalMilliseconds:N0} ms.")),
        { Undecided.Count: > 0 } => (DiagnosisKind.Undecided,
            Text($"The content of {region.Undecided.Count:N0} of its records cannot be determined: {region.Undecided}. They are not treated as empty.")),
        { Disk: { IsNearlyFull: true } disk } => (DiagnosisKind.FillingUp, $"Only {disk}."),
        _ => (DiagnosisKind.Healthy, string.Empty),
    };

    private static DiagnosisKind KindOf(RegionFailure failure) => failure switch
    {
        RegionFailure.Corrupt => DiagnosisKind.Malformed,
        RegionFailure.Full => DiagnosisKind.Full,
        RegionFailure.ReadOnly => DiagnosisKind.ReadOnly,
        RegionFailure.Denied => DiagnosisKind.Denied,
        RegionFailure.Missing => DiagnosisKind.Missing,
        _ => DiagnosisKind.Unreachable,
    };

    private static string WithDisk(string message, RegionSigns region) =>
        region is { Trouble.Failure: RegionFailure.Full, Disk: { } disk } ? $"{message} {char.ToUpperInvariant(disk.ToString()[0])}{disk.ToString()[1..]}." : message;

    private static bool IsSlow(RegionSigns region, IReadOnlyList<RegionSigns> regions) =>
        region.Pace >= LongAnswer && region.Pace >= Fastest(regions) * SlowFactor;

    private static TimeSpan Fastest(IReadOnlyList<RegionSigns> regions) => regions.Min(region => region.Pace) ?? TimeSpan.Zero;

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
