namespace OrleansPim.Client.Administration;

/// <summary>The state of the integrity keys in the regions, and of their rotation.</summary>
/// <param name="ActiveKey">The id of the active key, or <see langword="null"/> if the regions are not encrypted.</param>
/// <param name="RetiredKeys">The ids of the keys that no longer authenticate anything.</param>
/// <param name="Unfinished">Whether a rotation has begun and not finished.</param>
/// <param name="Running">Whether the responding process is sealing the records.</param>
/// <param name="Done">The number of records that it has checked.</param>
public sealed record KeysReport(string? ActiveKey, IReadOnlyList<string> RetiredKeys, bool Unfinished, bool Running, long Done)
{
    /// <summary>Gets the reason for the last interruption, or <see langword="null"/> if there was none.</summary>
    public string? Failure { get; init; }

    /// <summary>Gets whether the photos from before the last rotation stay encrypted under earlier keys.</summary>
    public bool KeepsPhotos { get; init; }

    /// <summary>Gets the cost of rewriting all blobs, or <see langword="null"/> until the regions have been counted.</summary>
    public RewriteEstimate? Rewrite { get; init; }
}
