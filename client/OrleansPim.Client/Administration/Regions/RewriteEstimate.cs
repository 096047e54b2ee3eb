using System.Globalization;

namespace OrleansPim.Client.Administration;

/// <summary>The estimated cost of rewriting every blob in every region, as the first encryption does, and a key rotation that includes the photos.</summary>
/// <param name="Bytes">The bytes of all regions together.</param>
/// <param name="Seconds">The duration with the present silos and settings.</param>
/// <param name="Dollars">The price of the requests and the traffic, at assumed list prices.</param>
/// <param name="OldVersionDollars">The price of keeping the replaced versions for the advised time.</param>
public sealed record RewriteEstimate(long Bytes, double Seconds, double Dollars, double OldVersionDollars)
{
    /// <summary>Returns a human-readable description of the time and the price.</summary>
    public string Describe()
    {
        var time = TimeSpan.FromSeconds(Seconds) switch
        {
            { TotalDays: >= 2 } span => Text($"about {span.TotalDays:N0} days"),
            { TotalHours: >= 2 } span => Text($"about {span.TotalHours:N0} hours"),
            { TotalMinutes: >= 2 } span => Text($"about {span.TotalMinutes:N0} minutes"),
            _ => "about a minute",
        };
        var price = (Dollars + OldVersionDollars) switch
        {
            0 => "It costs no fees.",
            < 1 => "It costs less than $1.",
            _ => Text($"At list prices it costs about ${Dollars:N0}, and ${OldVersionDollars:N0} for the old versions (docs/reference/bill.md)."),
        };
        return $"Rewriting all {RoomReport.Describe(Bytes)} in the regions takes {time}, in the background. {price}";
    }

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
