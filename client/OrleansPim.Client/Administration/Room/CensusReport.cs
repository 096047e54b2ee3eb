using System.Globalization;

namespace OrleansPim.Client.Administration;

/// <summary>A count of the subscribers, based on the regions' listings.</summary>
/// <param name="At">The time of the count.</param>
/// <param name="Seconds">The duration of the count of one region in seconds, including pauses.</param>
/// <param name="Subscribers">The number of subscribers, including deleted accounts.</param>
/// <param name="Quota">The quota per subscriber, in bytes.</param>
/// <param name="NearQuota">The number of subscribers whose photos and large items, including those retained for undo, exceed 90% of the quota.</param>
/// <param name="LargestBytes">The largest size of one subscriber's photos and large items, in bytes.</param>
public sealed record CensusReport(DateTimeOffset At, double Seconds, long Subscribers, long Quota, long NearQuota, long LargestBytes)
{
    /// <summary>Gets the first ten of the subscribers counted in <see cref="NearQuota"/>, ordered by id.</summary>
    public IReadOnlyList<string> Nearest { get; init; } = [];

    /// <summary>Returns a two-sentence summary that names no subscriber.</summary>
    public string Describe() => string.Create(
        CultureInfo.InvariantCulture,
        $"{Subscribers:N0} {(Subscribers == 1 ? "subscriber" : "subscribers")}. The largest uses {100.0 * LargestBytes / Quota:0} % of the quota of {RoomReport.Describe(Quota)}, and {NearQuota:N0} {(NearQuota == 1 ? "is" : "are")} above 90 %.");
}
