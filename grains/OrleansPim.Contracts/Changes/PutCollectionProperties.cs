namespace OrleansPim.Contracts.Changes;

/// <summary>Sets and removes properties of one collection.</summary>
[GenerateSerializer, Immutable, Alias("pim.PutCollectionProperties")]
public sealed record PutCollectionProperties : Change
{
    /// <summary>
    /// The maximum length of a value, in characters. It fits a time zone with all its transitions since 1847, which a new calendar may include.
    /// </summary>
    public const int MaximumValueLength = 7 * 1_024;

    /// <summary>The maximum number of properties of one collection or item.</summary>
    public const int MaximumCount = 64;

    /// <summary>Gets the new values by expanded name (<c>{namespace}local</c>). A <see langword="null"/> value removes the property.</summary>
    [Id(0)]
    public required IReadOnlyDictionary<string, string?> Properties { get; init; }
}
