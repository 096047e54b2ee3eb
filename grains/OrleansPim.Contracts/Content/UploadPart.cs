namespace OrleansPim.Contracts.Content;

/// <summary>A range of an upload that its sender has named, for protocols that number their pieces.</summary>
/// <param name="Name">The name: 1 to <see cref="MaximumNameLength"/> printable ASCII characters.</param>
/// <param name="Offset">The position of its first byte in the file.</param>
/// <param name="Length">How many of its bytes have arrived.</param>
[GenerateSerializer, Immutable, Alias("pim.UploadPart")]
public readonly record struct UploadPart([property: Id(0)] string Name, [property: Id(1)] long Offset, [property: Id(2)] long Length)
{
    /// <summary>The maximum length of <see cref="Name"/>, in characters.</summary>
    public const int MaximumNameLength = 40;

    /// <summary>The most parts of one upload.</summary>
    public const int MaximumCount = 10_000;

    /// <summary>Whether a part may follow another. Names are ordered by length and then ordinally, so that 10 follows 9.</summary>
    public static bool Follows(string name, string previous)
    {
        ArgumentNullException.ThrowIfNull(name);
        ArgumentNullException.ThrowIfNull(previous);
        return name.Length == previous.Length ? string.CompareOrdinal(name, previous) > 0 : name.Length > previous.Length;
    }
}
