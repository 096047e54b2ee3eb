namespace OrleansPim.Client.Administration;

/// <summary>The result of a restore.</summary>
/// <param name="Id">The subscriber id.</param>
/// <param name="To">The entry to which the data was restored.</param>
/// <param name="Before">The newest entry before the restore. Restoring to this entry undoes the restore.</param>
/// <param name="Sequence">The newest entry after the restore.</param>
/// <param name="Restored">The number of items restored.</param>
/// <param name="Removed">The number of items deleted because they did not exist at the restore point.</param>
public sealed record RestoreReport(string Id, long To, long Before, long Sequence, int Restored, int Removed)
{
    /// <summary>Gets whether the same restore had already completed, so this request changed nothing.</summary>
    public bool Repeated { get; init; }

    /// <summary>Gets sentences about backed-up changes that a restore from the vault left out, or <see langword="null"/> if there are none.</summary>
    public string? LeftOut { get; init; }

    /// <summary>Gets whether requested items may still be missing, because the vault has a gap or damage. <see cref="LeftOut"/> describes it.</summary>
    public bool Incomplete { get; init; }

    /// <inheritdoc cref="RestoreResult.Kept"/>
    public int Kept { get; init; }

    /// <summary>Gets the first 1,000 items that <see cref="Kept"/> counts, as collection, slash and name, or <see langword="null"/> for none.</summary>
    public IReadOnlyList<string>? KeptNames { get; init; }

    /// <inheritdoc cref="RestoreResult.Numbered"/>
    public int Numbered { get; init; }

    /// <inheritdoc cref="RestoreResult.Expired"/>
    public ExpiredItems? Expired { get; init; }

    /// <summary>Builds the report of a restore to the given sequence.</summary>
    internal static RestoreReport Of(string id, long to, RestoreResult result) => new(id, to, result.Before, result.Sequence, result.Restored, result.Removed)
    {
        Repeated = result.IsRepeated,
        Kept = result.Kept,
        KeptNames = result.KeptItems?.Select(item => item.ToString()).ToList(),
        Numbered = result.Numbered,
        Expired = result.Expired,
    };
}
