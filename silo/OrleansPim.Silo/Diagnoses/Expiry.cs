using System.Globalization;

namespace OrleansPim.Silo.Diagnoses;

/// <summary>Warns weeks before a SAS token expires. It lists all regions' expiry dates, because tokens created together expire together.</summary>
internal static class Expiry
{
    /// <summary>How long before the expiry the warning starts.</summary>
    public static readonly TimeSpan Notice = TimeSpan.FromDays(21);

    /// <summary>The warning about one region.</summary>
    /// <param name="region">The region's measurements.</param>
    /// <param name="regions">Those of all regions.</param>
    /// <param name="now">When they were measured.</param>
    /// <returns><see langword="null"/> if the credential needs no warning.</returns>
    public static string? Warn(RegionSigns region, IReadOnlyList<RegionSigns> regions, DateTimeOffset now)
    {
        if (region.Credential?.Failure is { } failure)
            return $"Its new credential is not in use. {failure}";
        if (region.Credential?.EndsAt is not { } end || end - now > Notice)
            return null;
        var order = regions.Where(other => other.Credential?.EndsAt is not null).OrderBy(other => other.Credential!.EndsAt).ToList();
        var when = end > now
            ? Text($"expires on {end.UtcDateTime:yyyy-MM-dd HH:mm} UTC, in {(end - now).TotalDays:0.#} days")
            : Text($"expired on {end.UtcDateTime:yyyy-MM-dd HH:mm} UTC");
        return order.Count == 1
            ? $"Its SAS token {when}."
            : $"Its SAS token {when}. The tokens expire in this order: "
                + $"{string.Join(", ", order.Select(other => Text($"{other.Name} ({other.Credential!.EndsAt!.Value.UtcDateTime:yyyy-MM-dd})")))}.";
    }

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
