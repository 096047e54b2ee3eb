namespace OrleansPim.Client.Administration;

/// <summary>The state of a region, as seen by the node.</summary>
/// <param name="Name">The region name.</param>
/// <param name="Available">Whether the region's store responds.</param>
/// <param name="HasVote">Whether the region's store counts towards a quorum.</param>
/// <param name="Incarnation">The store's incarnation as recorded in the configuration, or <see langword="null"/> until it has been read.</param>
/// <param name="Reason">The human-readable reason why the region has no vote or does not respond. Empty if there is no problem.</param>
/// <param name="Complete">Whether the region has been compared with the others and repaired since it last came back and since it last missed a write.</param>
/// <param name="UnderReplicated">The number of records known to be missing or stale in the region, or <see langword="null"/> if unknown.</param>
/// <param name="Rebuild">The progress of the rebuild, or <see langword="null"/> if none is in progress.</param>
public sealed record RegionReport(
    string Name, bool Available, bool HasVote, bool Complete, string? Incarnation, string Reason, long? UnderReplicated, RebuildReport? Rebuild)
{
    /// <summary>Gets whether the store responds but is not trusted until it is rebuilt.</summary>
    public bool Quarantined { get; init; }

    /// <summary>Gets whether the region has been rebuilt and verified but has no vote yet, so it can be admitted.</summary>
    public bool Verified { get; init; }

    /// <summary>Gets a sentence that says when the SAS token expires, as far as known, or <see langword="null"/> if the region has no SAS token.</summary>
    public string? Signature { get; init; }

    /// <summary>Gets warnings about the settings of the region's storage account, or <see langword="null"/> for a folder or an older node.</summary>
    public IReadOnlyList<string>? Warnings { get; init; }

    /// <summary>Gets the diagnosis and the next step, or <see langword="null"/> if the node runs an older version.</summary>
    public DiagnosisReport? Diagnosis { get; init; }

    /// <summary>Gets a sentence on the progress and the time left of the comparison that the region awaits, or <see langword="null"/>.</summary>
    public string? Comparison { get; init; }
}
