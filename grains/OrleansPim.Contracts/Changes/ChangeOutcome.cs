using System.Text.Json.Serialization;

namespace OrleansPim.Contracts.Changes;

/// <summary>The outcome of one committed change.</summary>
/// <param name="Created">Whether the target did not exist before.</param>
/// <param name="ETag">The ETag of the stored item, or <see langword="null"/> if the change stores no item.</param>
[GenerateSerializer, Immutable, Alias("pim.ChangeOutcome")]
public readonly record struct ChangeOutcome([property: Id(0)] bool Created, [property: Id(1)] ETag? ETag)
{
    /// <summary>Gets the <see cref="ItemInfo.ResyncStamp"/> of the stored item.</summary>
    [Id(2), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long ResyncStamp { get; init; }

    /// <summary>Returns the <see cref="ItemInfo.FormatETag"/> of the stored item, or <see langword="null"/> if the change stores no item.</summary>
    public string? FormatETag() => ETag?.Format(ResyncStamp);
}
