using OrleansPim.Client.Administration;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Seals.Encryption;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Monitoring;

/// <summary>Describes the encryption of the regions for operators.</summary>
internal static class EncryptionReporter
{
    private const string OpenVault =
        "The vault is less protected than the regions: without a recovery key, anyone who can read it can decrypt the backups. Run pim vault key.";

    private const string Rotating = "A key rotation is unfinished. Keep the former integrity key. Unless the rotation is running, run pim region rotate-key.";

    private const string SecondKey =
        "This process has an integrity key that is neither active nor retired, and so could authenticate forged records. Run pim region rotate-key.";

    /// <summary>Describes a configuration's key ring.</summary>
    /// <param name="configuration">The configuration.</param>
    /// <param name="share">The share of the blobs that are converted.</param>
    /// <param name="hasSecondKey">Whether the process has more than one integrity key that is not retired.</param>
    public static EncryptionReport Describe(ClusterConfiguration configuration, double share, bool hasSecondKey)
    {
        if (configuration.KeyRing is not { Active: { } key } ring)
            return new EncryptionReport(configuration.KeyRing is null ? EncryptionReport.Off : EncryptionReport.Waiting, 0);
        var unwrapped = RegionPair.Of(configuration.Voters.Select(name => name.Value)).Where(pair => !ring.Wraps.Any(wrap => wrap.Pair == pair));
        return new EncryptionReport(ring.IsConverted ? EncryptionReport.Encrypted : EncryptionReport.Converting, ring.IsConverted ? 1 : share)
        {
            Key = key.ToString(),
            KeepsPhotos = ring.KeepsPhotos,
            Warnings =
            [
                .. unwrapped.Select(pair => $"Regions {pair.First} and {pair.Second} alone could not recover from a lost integrity key. "
                    + "This is corrected as soon as both are healthy."),
                .. ring.IsRotating ? [Rotating] : hasSecondKey ? [SecondKey] : (string[])[],
            ],
        };
    }

    /// <summary>Adds where the storage may keep data that was replaced or deleted, because "encrypted" and "erased" do not cover it.</summary>
    /// <param name="report">The report about the regions.</param>
    /// <param name="node">The regions' settings.</param>
    /// <param name="plaintext">The folder regions that may have plaintext from before the encryption.</param>
    public static EncryptionReport? WithOldData(EncryptionReport? report, NodeOptions node, IReadOnlyList<string> plaintext)
    {
        string?[] places =
        [
            node.Regions.Any(region => region.IsFolder) ? "Folder regions may keep deleted data in their files until you run pim region compact." : null,
            node.Regions.All(region => region.IsFolder) ? null
                : "Cloud regions may keep old versions of deleted data, and of plaintext from before the encryption, until their lifecycle rules delete them.",
        ];
        var remains = $"However, plaintext may remain in the files of {string.Join(", ", plaintext)} until you run pim region compact.";
        return report is null ? null : report with
        {
            OldData = string.Join(' ', places.OfType<string>()),
            Warnings = plaintext.Count == 0 ? report.Warnings : [remains, .. report.Warnings],
        };
    }

    /// <summary>Adds the warning about a vault without a recovery key.</summary>
    /// <param name="report">The report about the regions.</param>
    /// <param name="isLocked">Whether the vault has a recovery key; <see langword="null"/> if that is unknown.</param>
    public static EncryptionReport? WithVault(EncryptionReport? report, bool? isLocked) =>
        report is { Key: not null } && isLocked == false ? report with { Warnings = [.. report.Warnings, OpenVault] } : report;
}
