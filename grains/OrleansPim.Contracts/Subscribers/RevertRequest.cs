namespace OrleansPim.Contracts.Subscribers;

/// <summary>A request to restore the data that one software version overwrote or deleted, by writing new entries.</summary>
/// <remarks>
/// Times are those of the entries, by the clocks of their writers. The version's writes outside the time range are treated like writes by any other version.
/// </remarks>
[GenerateSerializer, Immutable, Alias("pim.RevertRequest")]
public sealed record RevertRequest
{
    /// <summary>Gets the version, as in <see cref="ReleaseActivity.Release"/>.</summary>
    [Id(0)]
    public required string Release { get; init; }

    /// <summary>Gets the inclusive start of the time range, or <see langword="null"/> for no lower bound.</summary>
    [Id(1)]
    public DateTimeOffset? Since { get; init; }

    /// <summary>Gets the exclusive end of the time range, or <see langword="null"/> for no upper bound.</summary>
    [Id(2)]
    public DateTimeOffset? Until { get; init; }

    /// <inheritdoc cref="RestoreRequest.Patience"/>
    [Id(3)]
    public TimeSpan? Patience { get; init; }
}
