using System.Globalization;

namespace OrleansPim.Stores.Cloud;

/// <summary>Describes a difference between this machine's clock and a provider's. Providers deny signed requests that are 15 minutes off.</summary>
internal static class ClockSkew
{
    /// <summary>Returns the difference and the remedy.</summary>
    /// <param name="ahead">How far this machine's clock is ahead; negative if it is behind.</param>
    /// <param name="other">The owner of the other clock, such as "account".</param>
    public static string Describe(TimeSpan ahead, string other) => string.Create(
        CultureInfo.InvariantCulture,
        $"This machine's clock is {ahead.Duration().TotalMinutes:N0} minutes {(ahead < TimeSpan.Zero ? "behind" : "ahead of")} the {other}'s. "
        + $"Correct the clock before you replace any credential.");
}
