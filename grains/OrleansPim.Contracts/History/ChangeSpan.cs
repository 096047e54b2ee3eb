namespace OrleansPim.Contracts.History;

/// <summary>A range of ledger entries, optionally limited to one author.</summary>
/// <param name="First">The sequence number of the first entry.</param>
/// <param name="Last">The sequence number of the last entry, inclusive.</param>
/// <param name="Author">The author of the entries, or <see langword="null"/> for any author.</param>
[GenerateSerializer, Immutable, Alias("pim.ChangeSpan")]
public readonly record struct ChangeSpan([property: Id(0)] long First, [property: Id(1)] long Last, [property: Id(2)] DeviceId? Author)
{
    /// <summary>Determines whether the span includes an entry.</summary>
    public bool Contains(long sequence, DeviceId author) => sequence >= First && sequence <= Last && (Author is null || Author == author);
}
