using System.Globalization;

namespace OrleansPim.Client.Administration;

/// <summary>A deployment's storage usage, growth and remaining capacity.</summary>
/// <param name="Places">The regions in configuration order, and the vault if the responding process maintains it.</param>
public sealed record RoomReport(IReadOnlyList<PlaceReport> Places)
{
    /// <summary>Gets the subscriber count, or <see langword="null"/> before the first census and from a process that takes none.</summary>
    public CensusReport? Census { get; init; }

    /// <summary>The bytes of all regions together, as far as they have been counted.</summary>
    internal long RegionBytes => Places.Where(place => place.Name != "vault").Sum(place => place.Bytes ?? 0);

    /// <summary>Formats a byte count in the largest unit that fits, such as "512 B", "1.5 GiB" or "340 TiB".</summary>
    public static string Describe(double bytes)
    {
        string[] units = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"];
        var unit = 0;
        for (; Math.Abs(bytes) >= 1024 && unit < units.Length - 1; unit++)
            bytes /= 1024;
        return $"{bytes.ToString(Math.Abs(bytes) < 10 ? "0.#" : "0", CultureInfo.InvariantCulture)} {units[unit]}";
    }
}
