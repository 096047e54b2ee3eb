using System.Diagnostics.Metrics;
using OrleansPim.Replication.Repair;
using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.Monitoring.Metrics;

/// <summary>Reports the ledgers that reference lost blobs, and how far the stored data is verified and encrypted.</summary>
internal sealed class LossGauges
{
    public LossGauges(IMeterFactory meters, RegionScrubber scrubber)
    {
        var meter = meters.Create(SiloMeter.Name);
        meter.CreateObservableGauge(
            "pim.incomplete_ledgers",
            () => (long)(scrubber.Losses?.Incomplete ?? 0),
            description: "Ledgers that need blobs that are missing from all regions.");

        // A process without ledgers verifies nothing, and would report a growing age.
        if (scrubber.Losses is null)
            return;
        meter.CreateObservableGauge(
            "pim.scrub_oldest_unverified_age", () => scrubber.OldestUnverifiedAge.TotalSeconds, "s", "Time since any silo verified the oldest key range.");
        meter.CreateObservableGauge(
            "pim.scrub_verification_interval", () => scrubber.VerificationInterval.TotalSeconds, "s", "Time within which every blob should be verified.");
        meter.CreateObservableGauge(
            "pim.encrypted_share", () => scrubber.EncryptedShare, description: "Estimated share of the blobs that are encrypted with the active key, 0 to 1.");
    }
}
