using OrleansPim.Silo.Diagnoses;

namespace OrleansPim.Silo.StatusPage;

/// <summary>One region as the page shows it.</summary>
/// <param name="Name">Which region.</param>
/// <param name="Condition">Its diagnosis.</param>
/// <param name="Reason">The evidence for the diagnosis; may be empty.</param>
/// <param name="Missing">How many blobs it is known to lack.</param>
/// <param name="Lag">How long it has lacked the oldest of them; zero if it lacks none.</param>
/// <param name="LastScrub">When a scrub last left it complete; <see langword="null"/> if none has since the node started.</param>
/// <param name="Repaired">The blobs repaired there since the node started.</param>
/// <param name="RebuiltBlobs">How far its rebuild is; <see langword="null"/> when none is under way.</param>
/// <param name="BlobsToRebuild">The total number of blobs to rebuild, as listed so far.</param>
internal sealed record RegionView(
    string Name,
    DiagnosisKind Condition,
    string Reason,
    long Missing,
    TimeSpan Lag,
    DateTimeOffset? LastScrub,
    long Repaired,
    long? RebuiltBlobs,
    long? BlobsToRebuild)
{
    /// <summary>The next step; empty for a healthy region.</summary>
    public string Step { get; init; } = string.Empty;

    /// <summary>Whether it votes. During a rebuild, it does so before its photos have arrived.</summary>
    public bool HasVote { get; init; }

    /// <summary>Whether it answers, votes, and is known to lack nothing.</summary>
    public bool IsWhole { get; init; } = true;

    /// <inheritdoc cref="Client.Administration.RegionReport.Comparison"/>
    public string? Comparison { get; init; }
}
