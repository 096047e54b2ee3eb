namespace OrleansPim.Client.Administration;

/// <summary>The progress of a region replacement.</summary>
/// <param name="Old">The region to replace.</param>
/// <param name="New">The region that replaces it.</param>
/// <param name="Stage">
/// <c>comparing</c>, <c>retiring</c>, <c>relabelling</c>, <c>filling</c>, <c>admitting</c>, <c>copying</c>, <c>done</c>; or <see cref="Elsewhere"/>.
/// </param>
/// <param name="Running">Whether this process is running the replacement.</param>
public sealed record ReplacementReport(string Old, string New, string Stage, bool Running)
{
    /// <summary>The stage of a replacement that another process started.</summary>
    public const string Elsewhere = "elsewhere";

    /// <summary>The stage of a finished replacement: the new region votes.</summary>
    public const string Finished = "done";

    /// <summary>Gets the number of records relabelled or blobs filled in so far.</summary>
    public long Done { get; init; }

    /// <summary>Gets the total number of records or blobs, as far as known.</summary>
    public long Total { get; init; }

    /// <summary>Gets the reason for the last interruption, or <see langword="null"/> if there was none. A running replacement retries automatically.</summary>
    public string? Failure { get; init; }
}
