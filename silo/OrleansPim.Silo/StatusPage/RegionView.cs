using OrleansPim.Silo.Diagnoses;

namespace OrleansPim.Silo.StatusPage;

/// <summary>One region as the page shows it.</summary>
/// <param name="Name">Which region.</param>
/// <param name="Condition">What ails it.</param>
/// <param name="Reason">Why it is thought so; may be empty.</param>
/// <param name="Missing">How many blobs it is known to lack.</param>
/// <param name="Lag">How long it has lacked the oldest of them; zero if it lacks none.</param>
/// <param name="LastScrub">When the last comparison left nothing missing there; <see langword="null"/> if none did since the node began.</param>
/// <param name="Repaired">Blobs that were brought there since the node began.</param>
/// <param name="RebuiltBlobs">How far its rebuild is; <see langword="null"/> when none is under way.</param>
/// <param name="BlobsToRebuild">How many blobs the rebuild has to bring, as far as they were listed.</param>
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
    /// <summary>What to do next; empty of a healthy one.</summary>
    public string Step { get; init; } = string.Empty;

    /// <summary>Whether it votes. During a rebuild, it does so before its photos have arrived.</summary>
    public bool HasVote { get; init; }

    /// <summary>Whether it answers, votes, and is known to lack nothing.</summary>
    public bool IsWhole { get; init; } = true;
}
