using System.Globalization;

namespace OrleansPim.Silo.Diagnoses;

/// <summary>The free and total space of a disk.</summary>
/// <param name="FreeBytes">The bytes available to this process.</param>
/// <param name="TotalBytes">The size of the disk.</param>
internal sealed record DiskSpace(long FreeBytes, long TotalBytes)
{
    private const double Mebibyte = 1024 * 1024;

    // On a large disk, less than a tenth can still be enough for a long time.
    private const long Plenty = 20L * 1024 * 1024 * 1024;

    /// <summary>Whether less than a tenth is free, and less than 20 GiB.</summary>
    public bool IsNearlyFull => FreeBytes < TotalBytes / 10 && FreeBytes < Plenty;

    /// <inheritdoc/>
    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{FreeBytes / Mebibyte:N0} of {TotalBytes / Mebibyte:N0} MiB on its disk are free");
}
