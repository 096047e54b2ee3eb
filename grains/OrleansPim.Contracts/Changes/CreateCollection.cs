namespace OrleansPim.Contracts.Changes;

/// <summary>Creates an empty collection.</summary>
[GenerateSerializer, Immutable, Alias("pim.CreateCollection")]
public sealed record CreateCollection : Change
{
    /// <summary>Gets the components that a calendar accepts. Empty means <c>VEVENT</c> and <c>VTODO</c>. They cannot be changed later.</summary>
    [Id(0)]
    public IReadOnlyList<string> Components { get; init; } = [];

    /// <summary>Gets the initial properties, by expanded name (<c>{namespace}local</c>).</summary>
    [Id(1)]
    public IReadOnlyDictionary<string, string> Properties { get; init; } = new Dictionary<string, string>();
}
