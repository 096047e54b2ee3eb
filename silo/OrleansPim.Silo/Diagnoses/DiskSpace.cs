using System.Globalization;

namespace OrleansPim.Silo.Diagnoses;

/// <summary>How much room a disk has.</summary>
/// <param name="FreeBytes">What a process may still write.</param>
/// <param name="TotalBytes">How large it is.</param>
internal sealed record DiskSpace(long FreeBytes, long TotalBytes)
{
    private const double Mebibyte = 1024 * 1024;

    // A tenth of a large disk lasts for long.
    private const long Plenty = 20L * 1024 * 1024 * 1024;

    /// <summary>Whether less than a tenth is free, and less than 20 GiB.</summary>
    public bool IsNearlyFull => FreeBytes < TotalBytes / 10 && FreeBytes < Plenty;

    /// <inheritdoc/>
    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{FreeBytes / Mebibyte:N0} of {TotalBytes / Mebibyte:N0} MiB on its disk are free");
}
