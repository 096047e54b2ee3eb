namespace OrleansPim.Contracts.Changes;

/// <summary>Marks the requests of one user action, such as an import. The history shows them as one event, separate from all other changes.</summary>
/// <param name="Id">The same for all requests of the action.</param>
/// <param name="FileName">The file that is imported, or <see langword="null"/>. Cut at <see cref="MaximumFileNameLength"/>.</param>
[GenerateSerializer, Immutable, Alias("pim.ChangeBatch")]
public sealed record ChangeBatch([property: Id(0)] RequestId Id, [property: Id(1)] string? FileName)
{
    /// <summary>The longest stored file name, in characters.</summary>
    public const int MaximumFileNameLength = 100;
}
