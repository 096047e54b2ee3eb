namespace OrleansPim.Client.Administration;

/// <summary>The affected subscribers within one page of all subscribers.</summary>
/// <param name="Checked">The number of subscribers checked.</param>
/// <param name="Affected">The affected subscribers, in ordinal order.</param>
/// <param name="After">The value to pass as <c>after</c> for the next page, or <see langword="null"/> on the last page.</param>
/// <param name="Regions">The state of the regions, which applies to all subscribers: a quarantined or incomplete region affects every one of them.</param>
public sealed record ImpactPage(int Checked, IReadOnlyList<AffectedSubscriber> Affected, string? After, RegionsReport Regions)
{
    /// <summary>The maximum page size.</summary>
    public const int MaximumLimit = 500;

    /// <summary>The default page size.</summary>
    public const int DefaultLimit = 200;
}
