using System.ComponentModel;

namespace OrleansPim.Contracts.Access;

/// <summary>A past change of who can get into an account, of where its data goes, or of whose it seems to be.</summary>
/// <param name="At">Its time.</param>
/// <param name="Kind">What changed.</param>
/// <param name="Before">The former value; empty for none.</param>
/// <param name="After">The new value, or the name of the device or the person; empty for none.</param>
[GenerateSerializer, Immutable, Alias("pim.AccessChange")]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record AccessChange(
    [property: Id(0)] DateTimeOffset At, [property: Id(1)] AccessChangeKind Kind, [property: Id(2)] string Before, [property: Id(3)] string After)
{
    /// <summary>The most changes of each kind that one read returns, so that many of one kind hide none of another. The oldest is among them.</summary>
    public const int MaximumOfKind = 20;

    /// <summary>How many days back a read looks.</summary>
    public const int Days = 90;
}
