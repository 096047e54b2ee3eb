using System.Globalization;

namespace OrleansPim.Client.Administration;

/// <summary>The state of the encryption of the regions.</summary>
/// <param name="Stage"><see cref="Off"/>, <see cref="Waiting"/>, <see cref="Converting"/> or <see cref="Encrypted"/>.</param>
/// <param name="ConvertedShare">The estimated share of the blobs that are encrypted with the active key, from 0 to 1. It is 1 only when all are.</param>
public sealed record EncryptionReport(string Stage, double ConvertedShare)
{
    /// <summary>The regions are not encrypted, because the upgrade is not finalized.</summary>
    public const string Off = "off";

    /// <summary>Encryption begins as soon as the records are sealed and all regions are healthy.</summary>
    public const string Waiting = "waiting";

    /// <summary>New data is encrypted with the active key, and older data is being rewritten.</summary>
    public const string Converting = "converting";

    /// <summary>All data is encrypted with the active key, or with an earlier one under <see cref="KeepsPhotos"/>.</summary>
    public const string Encrypted = "encrypted";

    /// <summary>Gets the id of the integrity key from which the active key is derived, or <see langword="null"/> if no key is active.</summary>
    public string? Key { get; init; }

    /// <summary>Gets whether the photos from before the last key rotation stay under earlier keys. They count as converted.</summary>
    public bool KeepsPhotos { get; init; }

    /// <summary>Gets what weakens the protection, with the next step, in one or two sentences each.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>Gets where the storage may keep replaced and deleted data, or <see langword="null"/> from versions before 0.6.0.</summary>
    public string? OldData { get; init; }

    /// <summary>Returns a human-readable description of the state and the next step, without the warnings.</summary>
    public string Describe() => Stage switch
    {
        Encrypted when KeepsPhotos => $"The regions are encrypted (key {Key}; photos from before its rotation keep their earlier key).",
        Encrypted => $"The regions are encrypted (key {Key}).",
        Converting => string.Create(
            CultureInfo.InvariantCulture, $"The regions are being encrypted with key {Key}: about {Math.Floor(ConvertedShare * 100):0} % is converted."),
        Waiting => "The regions are not encrypted yet: one region's credential can read all subscriber data. Unless all records are sealed, give a "
            + "cluster an integrity key (Pim:Replication:RecordKeys:0), and run pim region seal. Encryption then begins once all regions are healthy.",
        _ => "The regions are not encrypted: one region's credential can read all subscriber data. pim upgrade finalize encrypts them.",
    };
}
