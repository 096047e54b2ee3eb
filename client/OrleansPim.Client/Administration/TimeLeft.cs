using System.Globalization;

namespace OrleansPim.Client.Administration;

/// <summary>Estimates the rest of some work from its pace so far.</summary>
internal static class TimeLeft
{
    /// <summary>Returns a text such as "12,500 of about 1,000,000; about 5 min left", without the parts that are unknown.</summary>
    /// <param name="done">The amount done.</param>
    /// <param name="total">An estimate of the whole amount. It is ignored once the work has reached it.</param>
    /// <param name="perSecond">The pace; 0 if it is unknown.</param>
    public static string Describe(long done, long? total, double perSecond)
    {
        if (total is not { } whole || whole <= done)
            return string.Create(CultureInfo.InvariantCulture, $"{done:N0}");
        var share = string.Create(CultureInfo.InvariantCulture, $"{done:N0} of about {whole:N0}");
        if (perSecond <= 0)
            return share;
        return $"{share}; {DescribeRest(whole - done, perSecond)}";
    }

    /// <summary>The same, for work that has taken some time so far.</summary>
    public static string Describe(long done, long? total, TimeSpan elapsed) => Describe(done, total, PaceOf(done, elapsed));

    /// <summary>Returns a text such as "about 5 min left", for the amount that is left and a pace above 0.</summary>
    public static string DescribeRest(long rest, double perSecond) => $"about {RestoreProgress.Describe(Of(rest, perSecond))} left";

    /// <summary>Returns the time left; <see langword="null"/> if the total or the pace is unknown.</summary>
    public static TimeSpan? Estimate(long done, long? total, double perSecond) => total > done && perSecond > 0 ? Of(total.Value - done, perSecond) : null;

    private static double PaceOf(long done, TimeSpan elapsed) => elapsed > TimeSpan.Zero ? done / elapsed.TotalSeconds : 0;

    private static TimeSpan Of(long rest, double perSecond) => TimeSpan.FromSeconds(Math.Min(rest / perSecond, TimeSpan.FromDays(1_000).TotalSeconds));
}
